import assert from "node:assert/strict";
import { execFile, execFileSync } from "node:child_process";
import { generateKeyPairSync, sign } from "node:crypto";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:https";
import { tmpdir } from "node:os";
import path from "node:path";
import { promisify } from "node:util";
import { parse } from "yaml";
import { ensureArtifact } from "../../lab/artifacts/artifact";
import { clusterArtifacts } from "../../lab/artifacts/catalogue";
import { Progress } from "../../lab/progress";
import { until } from "../../lab/wait";
import { settingsFiles } from "../../steps/controlPlane/settingsFiles";
import { KubeApiServer } from "../contract/maintenance/kubeApiServer";
import { etcdTools } from "../contract/steps/etcdTools";
import { freePort } from "../contract/steps/freePort";
import { testCa } from "../fakes/testCertificates";
import { configWith } from "../unit/model/sampleConfig";

const DEFAULT = "https://kubernetes.default.svc.cluster.local";
const ISSUER = "https://oidc.example.org/prod";
const FLAGS = /^--(service-account-issuer|api-audiences|allow-privileged|(authentication|admission-control)-config)/;
const claimsOf = (token) => JSON.parse(Buffer.from(token.split(".")[1], "base64url").toString());

describe("a real API server, with the flags that kubeadm renders from quorate's files", function () {
    this.timeout(10 * 60_000);
    const { publicKey, privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
    let directory, programs, server, provider, providerUrl;

    function flagsOf(settings): string[] {
        const config = configWith((input) => Object.assign(input, settings));
        const localized = (text) => text.replaceAll("/etc/kubernetes/", `${directory}/`);
        for (const file of settingsFiles(config, config.hosts[2])) {
            mkdirSync(path.dirname(localized(file.path)), { recursive: true });
            writeFileSync(localized(file.path), localized(file.content));
        }
        const phase = ["init", "phase", "control-plane", "apiserver", "--dry-run"];
        execFileSync(path.join(programs, "kubeadm"), [...phase, "--config", `${directory}/quorate/cluster.yaml`], {
            env: { ...process.env, KUBEADM_INIT_DRYRUN_DIR: directory },
            stdio: "pipe",
        });
        const { command, args = [] } = parse(readFileSync(`${directory}/kube-apiserver.yaml`, "utf8")).spec
            .containers[0];
        return [...command, ...args].filter((flag) => FLAGS.test(flag));
    }

    async function kubectl(...args): Promise<string> {
        const options = ["--kubeconfig", server.kubeconfig, "--cache-dir", `${directory}/cache`];
        return (await promisify(execFile)(path.join(programs, "kubectl"), [...options, ...args])).stdout.trim();
    }

    /** The token's user; undefined if the token is rejected. */
    const userOf = (token) =>
        kubectl("--token", token, "auth", "whoami", "-o", "json").then(
            (text) => JSON.parse(text).status.userInfo,
            (error) => void assert.match(error.stderr, /Unauthorized|must be logged in/),
        );

    function idToken(claims): string {
        const encode = (value) => Buffer.from(JSON.stringify(value)).toString("base64url");
        const standard = { iss: providerUrl, aud: "kubectl", sub: "ann", exp: Math.floor(Date.now() / 1000) + 3600 };
        const text = `${encode({ alg: "RS256", kid: "1" })}.${encode({ ...standard, ...claims })}`;
        return `${text}.${sign("sha256", Buffer.from(text), privateKey).toString("base64url")}`;
    }

    before(async () => {
        directory = mkdtempSync(path.join(tmpdir(), "quorate-settings-"));
        const kubernetes = clusterArtifacts.find(({ name }) => name === "kubernetes");
        programs = await ensureArtifact(kubernetes, new Progress());
        const [ca, port] = [testCa(), await freePort()];
        providerUrl = `https://127.0.0.1:${port}`;
        const documents = {
            "/.well-known/openid-configuration": { issuer: providerUrl, jwks_uri: `${providerUrl}/keys` },
            "/keys": { keys: [{ ...publicKey.export({ format: "jwk" }), kid: "1", use: "sig", alg: "RS256" }] },
        };
        provider = createServer(ca.issue("127.0.0.1", new Date(Date.now() + 86_400_000)), ({ url }, response) =>
            response.setHeader("content-type", "application/json").end(JSON.stringify(documents[url])),
        );
        await once(provider.listen(port, "127.0.0.1"), "listening");
        const oidc = {
            issuer: providerUrl,
            audiences: ["kubectl"],
            ca: ca.pem,
            groupsClaim: "resource_access.my-client.roles",
            requiredClaims: { email_verified: true },
        };
        server = await KubeApiServer.start(
            { etcd: (await etcdTools()).get("etcd"), apiServer: path.join(programs, "kube-apiserver") },
            flagsOf({ apiServer: { oidc: [oidc] }, security: { privilegedNamespaces: ["storage"] } }),
        );
    });
    after(async () => {
        await server?.stop();
        provider?.close();
        if (directory !== undefined) rmSync(directory, { recursive: true });
    });

    it("reads a nested groups claim, and requires a boolean claim", async () => {
        const roles = { resource_access: { "my-client": { roles: ["ops", "dev"] } } };
        const { username, groups } = await until({
            what: "the API server to have the provider's keys",
            deadlineMs: 60_000,
            observe: () => userOf(idToken({ ...roles, email_verified: true })),
            satisfied: (user) => user !== undefined,
            describe: () => "the token is rejected",
        });
        assert.deepEqual([username, ...groups], ["oidc:ann", "oidc:ops", "oidc:dev", "system:authenticated"]);
        assert.deepEqual((await userOf(idToken({ email_verified: "true" })))?.groups, ["system:authenticated"]);
        for (const email_verified of [false, "false", undefined])
            assert.equal(await userOf(idToken({ ...roles, email_verified })), undefined, String(email_verified));
    });

    it("admits a privileged pod only in a listed namespace, which it creates later", async () => {
        const start = (namespace) => kubectl("--namespace", namespace, "run", "driver", "--image=none", "--privileged");
        await kubectl("create", "namespace", "storage");
        assert.equal(await start("storage"), "pod/driver created");
        await assert.rejects(start("default"), /violates PodSecurity "baseline:latest"/);
    });

    it("accepts the tokens of the previous and the next step of an issuer change, but not of the step after", async () => {
        const runWith = (apiServer) => server.restart(flagsOf({ apiServer }));
        const mint = (...args) => kubectl("create", "token", "robot", ...args);
        const accepts = async (token) => (await userOf(token)) !== undefined;
        await kubectl("create", "serviceaccount", "robot");
        const original = await mint();

        await runWith({ serviceAccountIssuer: ISSUER, apiAudiences: ["vault"] });
        const second = await mint();
        assert.deepEqual([claimsOf(second).iss, claimsOf(second).aud], [ISSUER, [DEFAULT, "vault"]]);
        assert.ok(await accepts(original));
        assert.ok(await accepts(await mint("--audience=vault")));
        assert.ok(!(await accepts(await mint("--audience=other"))));

        // Also the state after the issuer is removed again.
        await runWith({ acceptedIssuers: [ISSUER], apiAudiences: ["other"] });
        const first = await mint();
        assert.equal(claimsOf(first).iss, DEFAULT);
        assert.deepEqual([await accepts(original), await accepts(second)], [true, true]);

        await runWith({});
        assert.deepEqual([await accepts(first), await accepts(second)], [true, false]);
    });
});
