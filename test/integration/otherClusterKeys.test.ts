import assert from "node:assert/strict";
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import path from "node:path";
import { stringify } from "yaml";
import { ensureArtifact } from "../../lab/artifacts/artifact";
import { clusterArtifacts } from "../../lab/artifacts/catalogue";
import { Progress } from "../../lab/progress";
import { until } from "../../lab/wait";
import { renewSecretsScript, WAIT_FOR_TOKENS } from "../../steps/restore/otherClusterScripts";
import { sampleInventory } from "../fakes/sampleCluster";
import { bashHost } from "../unit/steps/bashHost";
import { freePort } from "../contract/steps/freePort";
import { killAndWait } from "../contract/steps/killAndWait";
import { snapshotHost } from "../contract/steps/snapshotHost";

const PKI = "/etc/kubernetes/pki";
const KEYS = "/etc/kubernetes/quorate/encryption.yaml";
const [THEN, NOW] = ["t", "n"].map((letter) => Buffer.alloc(32, letter).toString("base64"));

describe("Secrets that another cluster's API servers have written", function () {
    this.timeout(20 * 60_000);
    const host = bashHost();
    const member = snapshotHost(host);
    let programs: string;
    let port: number;
    let server: ChildProcess | undefined;

    before(async function () {
        const kubernetes = clusterArtifacts.find(({ name }) => name === "kubernetes");
        assert.ok(kubernetes);
        programs = await ensureArtifact(kubernetes, new Progress());
    });
    beforeEach(async () => {
        port = await freePort();
        host().fake("kubectl", `exec ${path.join(programs, "kubectl")} --cache-dir ${host().at("/cache")} "$@"`);
        host().write("/etc/kubernetes/admin.conf", administrator());
    });
    afterEach(() => killAndWait(server));

    const pathOf = (name: string) => host().at(`${PKI}/${name}`);
    const kubectl = (...args: readonly string[]) =>
        execFileSync(host().at("/fakes/kubectl"), ["--kubeconfig", host().at("/etc/kubernetes/admin.conf"), ...args], {
            encoding: "utf8",
            stdio: "pipe",
        });

    function administrator(): string {
        const data = (name: string) => Buffer.from(host().read(`${PKI}/${name}`)).toString("base64");
        const cluster = { server: `https://127.0.0.1:${port}`, "certificate-authority-data": data("etcd/ca.crt") };
        const user = {
            "client-certificate-data": data("etcd/healthcheck-client.crt"),
            "client-key-data": data("etcd/healthcheck-client.key"),
        };
        return stringify({
            apiVersion: "v1",
            kind: "Config",
            "current-context": "test",
            clusters: [{ name: "test", cluster }],
            users: [{ name: "test", user }],
            contexts: [{ name: "test", context: { cluster: "test", user: "test" } }],
        });
    }

    /** Restarts the API server with these encryption keys, which all have the name that quorate uses. */
    async function serveWith(...secrets: readonly (string | undefined)[]): Promise<void> {
        await killAndWait(server);
        const keys = secrets.map((secret) => ({ name: "founding", secret }));
        const resources = [{ resources: ["secrets"], providers: [{ secretbox: { keys } }, { identity: {} }] }];
        const configuration = { apiVersion: "apiserver.config.k8s.io/v1", kind: "EncryptionConfiguration", resources };
        host().write(KEYS, stringify(configuration));
        const flags = {
            "etcd-servers": member().url,
            "etcd-cafile": pathOf("etcd/ca.crt"),
            "etcd-certfile": pathOf("etcd/healthcheck-client.crt"),
            "etcd-keyfile": pathOf("etcd/healthcheck-client.key"),
            "bind-address": "127.0.0.1",
            "secure-port": port,
            "advertise-address": "192.0.2.1",
            "tls-cert-file": pathOf("etcd/healthcheck-client.crt"),
            "tls-private-key-file": pathOf("etcd/healthcheck-client.key"),
            "client-ca-file": pathOf("etcd/ca.crt"),
            "authorization-mode": "AlwaysAllow",
            "service-cluster-ip-range": "10.96.0.0/16",
            "service-account-issuer": "https://test",
            "service-account-key-file": pathOf("ca.key"),
            "service-account-signing-key-file": pathOf("ca.key"),
            "encryption-provider-config": host().at(KEYS),
        };
        const args = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
        server = spawn(path.join(programs, "kube-apiserver"), args, { stdio: "ignore" });
        await until({
            what: "the API server to serve",
            deadlineMs: 5 * 60_000,
            intervalMs: 1000,
            observe: () => {
                try {
                    return Promise.resolve(kubectl("get", "--raw", "/readyz"));
                } catch (error) {
                    return Promise.resolve((error as Error).message);
                }
            },
            satisfied: (output) => output === "ok",
            describe: (output) => output,
        });
    }

    it("are re-encrypted so that the other key can be removed, and lose the tokens that it signed", async () => {
        await serveWith(THEN);
        kubectl("create", "namespace", "team");
        kubectl("-n", "team", "create", "secret", "generic", "kept", "--from-literal=word=of-then");
        kubectl("-n", "team", "create", "serviceaccount", "robot");
        const token = {
            apiVersion: "v1",
            kind: "Secret",
            type: "kubernetes.io/service-account-token",
            metadata: { name: "robot", annotations: { "kubernetes.io/service-account.name": "robot" } },
            data: { token: Buffer.from("signed by then").toString("base64") },
        };
        host().write("/token.yaml", stringify(token));
        kubectl("-n", "team", "create", "-f", host().at("/token.yaml"));
        const status = member().etcdctl("endpoint", "status", "-w", "json");
        const revision = Number(/"revision":(\d+)/.exec(status)?.[1]);

        await serveWith(NOW, THEN);
        const run = (script: string) =>
            member().maintain(
                script.replaceAll(
                    "https://127.0.0.1:6443 --tls-server-name kubernetes",
                    () => `https://127.0.0.1:${port}`,
                ),
            );
        const withoutToken = () => run(WAIT_FOR_TOKENS.replace("seconds=120", "seconds=0")).stdout;
        assert.equal(withoutToken(), "");
        const { code, stderr } = run(renewSecretsScript(sampleInventory(), revision));
        assert.equal(code, 0, stderr);

        await serveWith(NOW);
        const data = (name: string) => kubectl("-n", "team", "get", "secret", name, "-o", "jsonpath={.data}");
        assert.deepEqual(JSON.parse(data("kept")), { word: Buffer.from("of-then").toString("base64") });
        assert.equal(data("robot"), "");
        assert.equal(withoutToken(), "team/robot ");
    });
});
