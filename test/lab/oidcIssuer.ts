import { generateKeyPairSync, sign } from "node:crypto";
import { writeFileSync } from "node:fs";
import path from "node:path";
import { testCa } from "../fakes/testCertificates";
import { BackgroundProcess } from "./cluster/backgroundProcess";
import type { ClusterLab } from "./clusterLab";

/** The machine's address in the lab's network. */
const ADDRESS = "10.89.0.1";
const PORT = 9443;

const SERVER = `
const { tls, documents } = require(process.argv[1]);
require("node:https")
    .createServer(tls, (request, response) => response.setHeader("content-type", "application/json").end(JSON.stringify(documents[request.url])))
    .listen(${PORT}, "${ADDRESS}", () => console.log("listening"));
`;

/** An OpenID Connect issuer with a private CA, in a lab's network. */
export async function startIssuer(lab: ClusterLab) {
    const url = `https://${ADDRESS}:${PORT}`;
    const ca = testCa();
    const { publicKey, privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
    const documents = {
        "/.well-known/openid-configuration": { issuer: url, jwks_uri: `${url}/keys` },
        "/keys": { keys: [{ ...publicKey.export({ format: "jwk" }), kid: "1", use: "sig", alg: "RS256" }] },
    };
    const file = path.join(lab.state, "issuer.json");
    const tls = ca.issue(ADDRESS, new Date(Date.now() + 86_400_000));
    writeFileSync(file, JSON.stringify({ tls, documents }), { mode: 0o600 });
    const server = new BackgroundProcess(lab.startProgram("node", "-e", SERVER, file));
    await server.untilOutput(/listening/);
    const encode = (value: object) => Buffer.from(JSON.stringify(value)).toString("base64url");
    return {
        url,
        ca: ca.pem,
        token(claims: object): string {
            const text = `${encode({ alg: "RS256", kid: "1" })}.${encode({ iss: url, exp: Math.floor(Date.now() / 1000) + 3600, ...claims })}`;
            return `${text}.${sign("sha256", Buffer.from(text), privateKey).toString("base64url")}`;
        },
        stop: () => server.signal("SIGTERM"),
    };
}
