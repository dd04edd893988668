import type { ChildProcess } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { run } from "../../lab/process";
import { labNetwork } from "../../lab/topology";
import { succeeds } from "./cluster/hardened";
import { type ClusterLab, untilPrinted } from "./clusterLab";

export const REGISTRY = `${labNetwork.gateway}:5000`;
export const LOGIN = { username: "puller", password: 'p@ss:w"ord$1' };

/** Install them before the lab is created: its network has no route to a package repository. */
export const REGISTRY_PROGRAMS = ["docker-registry", "htpasswd", "skopeo"] as const;

/** Debian's container registry in a lab's network. With `https` it also asks for a password. */
export class LabRegistry {
    private server: ChildProcess | undefined;

    constructor(
        private readonly lab: ClusterLab,
        private readonly scheme: "http" | "https",
    ) {}

    get ca(): string {
        return readFileSync(this.at("ca.crt"), "utf8");
    }

    /** Variables with which skopeo trusts the registry and is logged in. */
    get environment(): string[] {
        return [`SSL_CERT_FILE=${this.at("ca.crt")}`, `REGISTRY_AUTH_FILE=${this.at("auth.json")}`];
    }

    /** A home directory with the login in its `.netrc`. */
    get home(): string {
        return this.at();
    }

    async start(): Promise<void> {
        mkdirSync(this.at(), { recursive: true });
        const isSecure = this.scheme === "https";
        const config = {
            version: "0.1",
            storage: { filesystem: { rootdirectory: this.at("storage") } },
            ...(isSecure ? await this.secureSettings() : { http: { addr: REGISTRY } }),
        };
        writeFileSync(this.at("config.json"), JSON.stringify(config));
        this.server = this.lab.startProgram("docker-registry", "serve", this.at("config.json"));
        for (const stream of [this.server.stdout!, this.server.stderr!]) stream.resume();
        const trust = isSecure ? ["--cacert", this.at("ca.crt")] : [];
        const sendRequest = () => this.lab.program("curl", "-s", ...trust, `${this.scheme}://${REGISTRY}/v2/`);
        await untilPrinted("the registry to answer", 60_000, sendRequest, isSecure ? /UNAUTHORIZED/ : /\{\}/);
    }

    /** @returns the image's digest */
    async push(source: string, name: string): Promise<string> {
        const options = ["--quiet", "--digestfile", this.at("digest")];
        const skopeo =
            this.scheme === "https"
                ? [...this.environment, "skopeo", "copy"]
                : ["skopeo", "copy", "--dest-tls-verify=false"];
        await succeeds(this.lab.program(...skopeo, ...options, source, `docker://${REGISTRY}/${name}`));
        return readFileSync(this.at("digest"), "utf8").trim();
    }

    stop(): void {
        this.server?.kill();
    }

    private at(...names: string[]): string {
        return path.join(this.lab.state, "registry", ...names);
    }

    /** Creates the certificate and the password files. */
    private async secureSettings(): Promise<object> {
        const tls = { certificate: this.at("ca.crt"), key: this.at("tls.key") };
        const key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-keyout", tls.key];
        const subject = ["-subj", "/CN=registry", "-addext", `subjectAltName=IP:${labNetwork.gateway}`];
        await run("openssl", ["req", "-x509", "-days", "1", ...key, ...subject, "-out", tls.certificate]);
        await run("htpasswd", ["-Bic", this.at("htpasswd"), LOGIN.username], { input: LOGIN.password });
        const auth = Buffer.from(`${LOGIN.username}:${LOGIN.password}`).toString("base64");
        writeFileSync(this.at("auth.json"), JSON.stringify({ auths: { [REGISTRY]: { auth } } }));
        writeFileSync(
            this.at(".netrc"),
            `machine ${labNetwork.gateway} login ${LOGIN.username} password ${LOGIN.password}\n`,
        );
        return { http: { addr: REGISTRY, tls }, auth: { htpasswd: { realm: "site", path: this.at("htpasswd") } } };
    }
}
