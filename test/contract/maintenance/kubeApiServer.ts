import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { openApiCaller, type ApiCaller } from "../../../maintenance/adapters/kubernetes/client/apiCaller";
import { readBody } from "../../../maintenance/adapters/kubernetes/client/apiRequests";
import { readKubeconfig } from "../../../maintenance/adapters/kubernetes/client/kubeconfig";
import { systemClock } from "../../../maintenance/base/clock";
import { errorLine } from "../../../maintenance/base/errors";
import { until } from "../../../maintenance/base/until";
import { Duration } from "../../../model/duration";
import { testCa } from "../../fakes/testCertificates";
import { freePort } from "../steps/freePort";
import { killAndWait } from "../steps/killAndWait";
import { loopbackKubeconfig } from "./probeCluster";

const START = Duration.seconds(300);
/** The admin user in the static token file, with the token of `loopbackKubeconfig`. */
const ADMINISTRATOR = "t0ken,admin,admin,system:masters\n";
const ISSUER = "--service-account-issuer=https://kubernetes.default.svc";

/** A real kube-apiserver and etcd on loopback, without controllers, scheduler or nodes. */
export class KubeApiServer {
    private constructor(
        readonly api: ApiCaller,
        /** The path of the admin kubeconfig. */
        readonly kubeconfig: string,
        readonly etcdUrl: string,
        private readonly folder: string,
        private readonly children: ChildProcess[],
        private readonly startWith: (flags: readonly string[]) => ChildProcess,
    ) {}

    /**
     * @param programs the paths of etcd and kube-apiserver
     * @param flags API server flags, which must include a service account issuer
     */
    static async start(
        programs: { readonly etcd: string; readonly apiServer: string },
        flags: readonly string[] = [ISSUER],
    ): Promise<KubeApiServer> {
        const directory = mkdtempSync(path.join(tmpdir(), "quorate-api-"));
        const pathOf = (name: string) => path.join(directory, name);
        const [client, peer, port] = await Promise.all([freePort(), freePort(), freePort()]);
        const ca = testCa();
        const { cert, key } = ca.issue("127.0.0.1", new Date(Date.now() + 86_400_000));
        const signing = execFileSync("openssl", ["genrsa", "2048"], { encoding: "utf8", stdio: "pipe" });
        for (const [name, text] of Object.entries({ cert, key, signing, tokens: ADMINISTRATOR }))
            writeFileSync(pathOf(name), text, { mode: 0o600 });
        const kubeconfig = pathOf("kubeconfig");
        const text = loopbackKubeconfig(`https://127.0.0.1:${port}`, ca);
        writeFileSync(kubeconfig, text, { mode: 0o600 });
        const etcd = `http://127.0.0.1:${client}`;
        const start = (program: string, options: Readonly<Record<string, string>>, more: readonly string[] = []) =>
            spawn(program, [...Object.entries(options).map(([name, value]) => `--${name}=${value}`), ...more], {
                stdio: "ignore",
            });
        const children = [
            start(programs.etcd, {
                "data-dir": pathOf("etcd"),
                "listen-client-urls": etcd,
                "advertise-client-urls": etcd,
                "listen-peer-urls": `http://127.0.0.1:${peer}`,
                "unsafe-no-fsync": "true",
            }),
        ];
        const startWith = (more: readonly string[]) =>
            start(
                programs.apiServer,
                {
                    "etcd-servers": etcd,
                    "bind-address": "127.0.0.1",
                    "secure-port": `${port}`,
                    "tls-cert-file": pathOf("cert"),
                    "tls-private-key-file": pathOf("key"),
                    "token-auth-file": pathOf("tokens"),
                    "authorization-mode": "RBAC",
                    "service-account-key-file": pathOf("signing"),
                    "service-account-signing-key-file": pathOf("signing"),
                    "service-cluster-ip-range": "10.96.0.0/16",
                    // No controller creates ServiceAccounts for pods.
                    "disable-admission-plugins": "ServiceAccount",
                },
                more,
            );
        children.push(startWith(flags));
        const access = readKubeconfig({ subject: "test", text: readFileSync(kubeconfig, "utf8") });
        const api = openApiCaller(access, [access.server], Duration.seconds(30));
        const server = new KubeApiServer(api, kubeconfig, etcd, directory, children, startWith);
        await server.ready().catch(async (error: unknown) => {
            await server.stop();
            throw error;
        });
        return server;
    }

    /** Restarts the API server with other flags, as for `start`. Its data and keys stay. */
    async restart(flags: readonly string[]): Promise<void> {
        await killAndWait(this.children.pop());
        this.children.push(this.startWith(flags));
        await this.ready();
    }

    async stop(): Promise<void> {
        await Promise.all(this.children.map(killAndWait));
        rmSync(this.folder, { recursive: true, force: true });
    }

    /** Waits until the API server is ready and has created its bootstrap objects. */
    private async ready(): Promise<void> {
        await until({
            what: "the API server to be ready",
            deadline: START,
            clock: systemClock,
            observe: () => readBody(this.api, { path: "/readyz" }).then(String, errorLine),
            satisfied: (answer) => answer === "ok",
            describe: (answer) => answer,
        });
    }
}
