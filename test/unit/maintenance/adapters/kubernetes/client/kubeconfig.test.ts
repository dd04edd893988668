import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TLSSocket } from "node:tls";
import { openApiCaller } from "../../../../../../maintenance/adapters/kubernetes/client/apiCaller";
import { readBody } from "../../../../../../maintenance/adapters/kubernetes/client/apiRequests";
import { readKubeconfig } from "../../../../../../maintenance/adapters/kubernetes/client/kubeconfig";
import { Duration } from "../../../../../../model/duration";
import { kubeconfigOf } from "../../../../../fakes/apiServer";
import { testCa } from "../../../../../fakes/testCertificates";

const base64 = (text: string) => Buffer.from(text).toString("base64");

describe("the credentials of a kubeconfig", () => {
    let directory: string;
    let server: Server;
    let ca: string;
    let identity: { cert: string; key: string };

    before(async () => {
        const authority = testCa();
        ca = authority.pem;
        identity = authority.issue("127.0.0.1,DNS:kubernetes", new Date(Date.now() + 3_600_000));
        directory = mkdtempSync(join(tmpdir(), "quorate-kubeconfig-"));
        for (const [name, text] of Object.entries({ ca, ...identity })) writeFileSync(join(directory, name), text);
        const options = { ...identity, ca, requestCert: true, rejectUnauthorized: false };
        server = createServer(options, ({ socket, headers }, response) => {
            const { authorized, servername } = socket as TLSSocket;
            const seen = {
                authorized,
                servername,
                authorization: headers.authorization,
                as: headers["impersonate-user"],
            };
            response.end(JSON.stringify(seen, (_, value) => value || undefined));
        });
        await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    });

    after(() => {
        server.close();
        rmSync(directory, { recursive: true });
    });

    const seenByServer = (user: object, settings: object = {}) => {
        const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
        const text = JSON.stringify({
            clusters: [{ name: "c", cluster: { server: url, "certificate-authority-data": base64(ca), ...settings } }],
            users: [{ name: "u", user }],
            contexts: [{ name: "x", context: { cluster: "c", user: "u" } }],
            "current-context": "x",
        });
        const access = readKubeconfig({ subject: "test", text, directory });
        return readBody(openApiCaller(access, [url], Duration.seconds(20)), { path: "/" })
            .then(String)
            .then(JSON.parse);
    };

    it("may be an embedded certificate", async () => {
        const user = { "client-certificate-data": base64(identity.cert), "client-key-data": base64(identity.key) };
        assert.deepEqual(await seenByServer(user), { authorized: true });
    });

    it("may be files next to it", async () => {
        const user = { "client-certificate": "cert", "client-key": "key" };
        const cluster = { "certificate-authority-data": undefined, "certificate-authority": "ca" };
        assert.deepEqual(await seenByServer(user, cluster), { authorized: true });
    });

    it("may come from a credential plugin", async () => {
        const exec = { command: "echo", args: [JSON.stringify({ status: { token: "fresh" } })] };
        assert.deepEqual(await seenByServer({ exec }), { authorization: "Bearer fresh" });
    });

    it("are refused, as by kubectl, if YAML reads them as a number", () => {
        const read = (token) => {
            const text = kubeconfigOf("https://127.0.0.1:1", ca).replace('"t"', token);
            return readKubeconfig({ subject: "test", text });
        };
        for (const token of ["0123456789", "123456789e3", "0x123456789"])
            assert.throws(
                () => read(token),
                ({ message }) => /users\.u\.token.*quote/.test(message) && !message.includes("123456789"),
            );
        assert.doesNotThrow(() => read('"0123456789"'));
    });

    it("may impersonate a user", async () => {
        assert.deepEqual(await seenByServer({ token: "t", as: "ann" }), { authorization: "Bearer t", as: "ann" });
    });

    it("are sent only to a server whose certificate has the tls-server-name", async () => {
        assert.deepEqual(await seenByServer({ token: "t" }, { "tls-server-name": "kubernetes" }), {
            servername: "kubernetes",
            authorization: "Bearer t",
        });
        await assert.rejects(seenByServer({ token: "t" }, { "tls-server-name": "other" }), /does not match/);
    });
});
