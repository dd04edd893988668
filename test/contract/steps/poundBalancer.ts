import { type ChildProcess, spawn } from "node:child_process";
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import http from "node:http";
import https from "node:https";
import { tmpdir } from "node:os";
import path from "node:path";
import type { TLSSocket } from "node:tls";
import { until } from "../../../lab/wait";
import type { Remote } from "../../../maintenance/adapters/ssh/remote";
import { CERTIFICATE_FILES, CERTIFICATE_USER, SEAL_HEADER } from "../../../steps/loadBalancer/behindPound";
import { END_SESSIONS, endSessionsFile } from "../../../steps/loadBalancer/endSessions";
import { CHROOT, renderHaproxyConfig } from "../../../steps/loadBalancer/haproxyConfig";
import { renderPoundConfig } from "../../../steps/loadBalancer/poundConfig";
import { clusterInventory } from "../../../steps/cluster/inventory";
import { loadScript } from "../../../steps/hostScript";
import { BashHost } from "../../unit/steps/bashHost";
import { configWith } from "../../unit/model/sampleConfig";
import type { BalancerPrograms } from "./balancerPrograms";
import { killAndWait } from "./killAndWait";
import { onLoopback } from "./onLoopback";
import { type Certificate, UserCertificates } from "./userCertificates";
import { openBalancerControl } from "../../fakes/endpoint";

/** The sample cluster's network on loopback. */
const NETWORK = "127.89.0.";
export const BALANCER = `${NETWORK}10`;
export const INGRESS_PORT = 8080;
const SEAL = "5ea1";
const START_MS = 20_000;

/** A request as an API server received it. */
export interface ReceivedRequest {
    readonly server: string;
    /** Common name of the certificate that came with the connection. */
    readonly certificate: string | undefined;
    readonly user: string | undefined;
    readonly groups: readonly string[];
    readonly headers: http.IncomingHttpHeaders;
}

interface Response {
    readonly status: number | undefined;
    readonly text: string;
    readonly connection: string | undefined;
}

/**
 * Pound and HAProxy as the steps set them up on one host, in front of API and ingress servers that echo each request.
 */
export class PoundBalancer {
    private readonly folder = mkdtempSync(path.join(tmpdir(), "pound-"));
    private readonly processes: ChildProcess[] = [];
    private readonly servers: http.Server[] = [];
    private readonly config = configWith((input) => {
        input.endpoint.kind = "pound";
        // The API servers are this process, whose TLS handshakes can take seconds on a busy machine.
        input.endpoint.connectTimeout = "20s";
        input.endpoint.ingress = [
            { name: "web", port: INGRESS_PORT, protocol: "http" },
            { name: "secure", port: 8443 },
        ];
    });
    private readonly certificates = new UserCertificates(this.folder);
    readonly authority = this.certificates.authority("ca", "kubernetes").cert;
    private readonly client = this.certificates.sign("first", "ca", "/CN=first", "clientAuth");
    /** The API servers whose readiness check fails. */
    readonly leaving = new Set<string>();

    private constructor(private readonly programs: BalancerPrograms) {
        this.certificates.authority("front-proxy-ca", "front-proxy-ca");
    }

    /** @param sign makes the test's certificates. Later, openssl would block this process, and its API servers would fail their checks */
    static async start(
        programs: BalancerPrograms,
        sign: (certificates: UserCertificates) => void,
    ): Promise<PoundBalancer> {
        const balancer = new PoundBalancer(programs);
        sign(balancer.certificates);
        balancer.writeFiles();
        await balancer.serve();
        balancer.run("haproxy", "-db", "-f", balancer.at("/etc/haproxy/haproxy.cfg"));
        balancer.run("pound", "-F", "-e", "-p", balancer.at("/run/pound.pid"), "-f", balancer.at("/etc/pound.cfg"));
        await balancer.answers();
        return balancer;
    }

    async stop(): Promise<void> {
        await Promise.all(this.processes.map((child) => killAndWait(child)));
        for (const server of this.servers) {
            server.closeAllConnections();
            server.close();
        }
        rmSync(this.folder, { recursive: true, force: true });
    }

    /** What a reload does: the previous process stops gracefully, and a new one gets new connections. */
    async reloadHaproxy(): Promise<void> {
        const [previous] = this.processes;
        previous?.kill("SIGUSR1");
        await until({
            what: "HAProxy to stop listening",
            deadlineMs: START_MS,
            intervalMs: 20,
            observe: () => this.request({}).then(({ status }) => status),
            satisfied: (status) => status !== 200,
            describe: String,
        });
        this.run("haproxy", "-db", "-f", this.at("/etc/haproxy/haproxy.cfg"));
        await this.answers();
    }

    /** The location of a host's path on this machine. */
    at(hostPath: string): string {
        return path.join(this.folder, hostPath);
    }

    /**
     * Sends a request through the endpoint, and returns it as the API server received it.
     * @throws unless the status is 200
     */
    async ask(headers: http.OutgoingHttpHeaders = {}, client?: Certificate): Promise<ReceivedRequest> {
        const { status, text } = await this.request({ headers, ...client });
        if (status !== 200) throw new Error(`${status} ${text}`);
        return JSON.parse(text) as ReceivedRequest;
    }

    request(options: https.RequestOptions): Promise<Response> {
        const where = {
            host: BALANCER,
            port: 6443,
            servername: "localhost",
            ca: this.authority,
            agent: false as const,
        };
        return new Promise((resolve, reject) => {
            const request = https.request({ ...where, path: "/api", ...options }, (response) => {
                let text = "";
                response.setEncoding("utf8").on("data", (part: string) => (text += part));
                response.on("end", () =>
                    resolve({ status: response.statusCode, text, connection: response.headers.connection }),
                );
            });
            request.on("error", reject).end();
        });
    }

    /** The real load balancer control, for this host only. */
    control() {
        const inventory = clusterInventory(this.config, "");
        const [first] = inventory.loadBalancers;
        if (first === undefined) throw new Error("the sample has no load balancer");
        return openBalancerControl(this.remote(), { ...inventory, loadBalancers: [first] });
    }

    private remote(): Remote {
        const host = new BashHost();
        for (const name of ["poundctl", "socat"] as const) host.fake(name, `${this.programs[name].join(" ")} "$@"`);
        const moved = (text: string) => this.adapted(text);
        const back = (text: string) => text.replaceAll(NETWORK, "10.89.0.");
        return {
            exec: (_, command, { stdin = "" } = {}) => {
                const { code, stdout, stderr } = host.run(moved(command), stdin);
                return Promise.resolve({ code: code ?? 255, stdout: back(stdout), stderr });
            },
            close: () => host.remove(),
        };
    }

    private writeFiles(): void {
        const { certificates } = this;
        const pem = ({ cert, key }: Certificate) => cert + key;
        const files: Readonly<Record<string, string>> = {
            [CERTIFICATE_FILES.authority]: this.authority,
            [CERTIFICATE_FILES.endpoint]: pem(certificates.sign("endpoint", "ca", "/CN=kube-apiserver", "serverAuth")),
            [CERTIFICATE_FILES.frontProxyClient]: pem(
                certificates.sign("proxy", "front-proxy-ca", "/CN=front-proxy-client", "clientAuth"),
            ),
            [CERTIFICATE_FILES.seal]: `${SEAL}\n`,
            [CERTIFICATE_FILES.sealForPound]: `SetHeader "${SEAL_HEADER}: ${SEAL}"\n`,
            [CERTIFICATE_USER]: loadScript(path.join(__dirname, "../../../steps/loadBalancer"), "certificateUser.lua"),
            [END_SESSIONS]: endSessionsFile(END_SESSIONS).content,
            "/etc/haproxy/haproxy.cfg": this.adapted(renderHaproxyConfig(this.config)),
            "/etc/pound.cfg": this.adapted(renderPoundConfig(this.config)),
            "/run/haproxy/.keep": "",
            [`${CHROOT}/.keep`]: "",
        };
        for (const [name, text] of Object.entries(files)) {
            mkdirSync(path.dirname(this.at(name)), { recursive: true });
            writeFileSync(this.at(name), text);
        }
        chmodSync(this.folder, 0o755);
    }

    private adapted(text: string): string {
        return onLoopback(text, { folder: this.folder, network: NETWORK });
    }

    private async serve(): Promise<void> {
        const own = this.certificates.sign("apiserver", "ca", "/CN=kube-apiserver", "serverAuth");
        for (const [index, name] of ["cp1", "cp2", "cp3"].entries()) {
            const address = `${NETWORK}${21 + index}`;
            const tls = { ...own, requestCert: true, rejectUnauthorized: false };
            const api = https.createServer(tls, (request, response) => {
                if (request.url === "/readyz") response.statusCode = this.leaving.has(name) ? 500 : 200;
                response.end(JSON.stringify(describeRequest(name, request)));
            });
            const ingress = http.createServer(({ headers }, response) =>
                response.setHeader("Forwarded-For", String(headers["x-forwarded-for"])).end(name),
            );
            ingress.on("upgrade", (_, socket) => {
                socket.write("HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n");
                socket.pipe(socket).on("error", () => undefined);
            });
            await listen(api, address, 6443);
            await listen(ingress, address, INGRESS_PORT);
            this.servers.push(api, ingress);
        }
    }

    private run(name: keyof BalancerPrograms, ...args: string[]): void {
        const [program, ...first] = this.programs[name];
        const log = this.at(`/${name}.log`);
        const child = spawn("sh", ["-c", `exec "$@" >${log} 2>&1`, "sh", program, ...first, ...args]);
        this.processes.push(child);
    }

    private async answers(): Promise<void> {
        const deadline = Date.now() + START_MS;
        for (;;) {
            const failed = await this.ask({}, this.client).then(
                () => undefined,
                (error: unknown) => String(error),
            );
            if (failed === undefined) return;
            if (Date.now() > deadline) {
                const logs = ["haproxy", "pound"].map((name) => readFileSync(this.at(`/${name}.log`), "utf8"));
                throw new Error([failed, ...logs].join("\n"));
            }
            await new Promise((resolve) => setTimeout(resolve, 100));
        }
    }
}

function describeRequest(server: string, request: http.IncomingMessage): ReceivedRequest {
    const { rawHeaders, headers } = request;
    // Node.js decodes header bytes as Latin-1.
    const values = (name: string) =>
        rawHeaders.filter((_, index) => rawHeaders[index - 1]?.toLowerCase() === name && index % 2 === 1);
    const text = (value: string) => Buffer.from(value, "latin1").toString();
    const certificate = (request.socket as TLSSocket).getPeerCertificate().subject as { CN?: string } | undefined;
    return {
        server,
        certificate: certificate?.CN,
        user: values("x-remote-user").map(text)[0],
        groups: values("x-remote-group").map(text),
        headers,
    };
}

function listen(server: http.Server, address: string, port: number): Promise<void> {
    return new Promise((resolve, reject) => server.once("error", reject).listen(port, address, resolve));
}
