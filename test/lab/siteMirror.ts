import assert from "node:assert/strict";
import type { ChildProcess } from "node:child_process";
import { createHash } from "node:crypto";
import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { sha256OfFile } from "../../lab/artifacts/imageArchive";
import { ensureDebianFiles } from "../../lab/artifacts/debian";
import { imageRecipes } from "../../lab/artifacts/imageCatalogue";
import { architecture } from "../../lab/artifacts/versions";
import { prepareLab } from "../../lab/prepare";
import { run } from "../../lab/process";
import { ensurePrograms } from "../../lab/programs";
import { Progress } from "../../lab/progress";
import { versionsSchema } from "../../model/cluster/programs";
import { addonImages, images } from "../../steps/artifacts/catalogue";
import { downloads, fileOf, upstreamFiles } from "../../steps/artifacts/downloads";
import { type ClusterLab, untilPrinted } from "./clusterLab";

/** The machine's address in the lab's network. */
const ADDRESS = "10.89.0.1";
export const REGISTRY = `${ADDRESS}:5000`;
export const LOGIN = { username: "puller", password: 'p@ss:w"ord$1' };

/** The lab's binaries are not upstream's, so they get versions for which the catalogue has no checksums. */
export const VERSIONS = {
    kubernetes: "v1.36.99",
    etcd: "3.6.99",
    containerd: "2.3.99",
    runc: "1.4.99",
    cniPlugins: "1.9.99",
};

/** Downloads what a {@link SiteMirror} needs. The lab's network has no route to a repository. */
export const ensureMirrorPrograms = () =>
    ensurePrograms(["docker-registry", "htpasswd", "skopeo", "python3"], new Progress());

/** A file server, and Debian's registry with TLS and a password, in a lab's network. They hold the lab's binaries and images. */
export class SiteMirror {
    private readonly directory: string;
    private readonly servers: ChildProcess[] = [];

    constructor(private readonly lab: ClusterLab) {
        this.directory = path.join(path.dirname(lab.state), "mirror");
    }

    get ca(): string {
        return readFileSync(this.at("ca.crt"), "utf8");
    }

    /** Variables with which skopeo trusts the registry and is logged in. */
    get environment(): string[] {
        return [`SSL_CERT_FILE=${this.at("ca.crt")}`, `REGISTRY_AUTH_FILE=${this.at("auth.json")}`];
    }

    /** @returns the value of `artifacts` */
    async start() {
        const { bundle } = await prepareLab(new Progress());
        const runc = path.join(await ensureDebianFiles("runc", ["runc"], new Progress()), "usr/sbin/runc");
        mkdirSync(this.at("files"), { recursive: true });
        const checksums = await this.publishFiles(bundle.directory, runc);
        await this.startRegistry();
        this.servers.push(
            this.lab.startProgram("python3", "-m", "http.server", "-b", ADDRESS, "-d", this.at("files"), "8080"),
        );
        for (const server of this.servers) server.stderr!.resume();
        for (const server of this.servers) server.stdout!.resume();
        const status = () => this.lab.program("curl", "-s", "--cacert", this.at("ca.crt"), `https://${REGISTRY}/v2/`);
        await untilPrinted("the registry to ask for a password", 60_000, status, /UNAUTHORIZED/);
        const versions = versionsSchema.parse(VERSIONS);
        const own = [...images(versions, "control-plane"), ...addonImages(versions)];
        const digests = {};
        for (const recipe of imageRecipes) {
            const { reference } = own.find(({ name }) => name === recipe.name) ?? recipe;
            const archive = path.join(bundle.directory, "images", `${recipe.name}.tar`);
            const digest = await this.push(`docker-archive:${archive}`, reference.replace(/^[^/]*/, "k8s"));
            if (own.some(({ name }) => name === recipe.name)) digests[reference] = digest;
        }
        return {
            source: "mirror",
            url: `http://${ADDRESS}:8080`,
            imageRegistry: `${REGISTRY}/k8s`,
            checksums,
            digests,
        } as const;
    }

    /** @returns the image's digest */
    async push(source: string, name: string): Promise<string> {
        const copy = [
            "skopeo",
            "copy",
            "--quiet",
            "--digestfile",
            this.at("digest"),
            source,
            `docker://${REGISTRY}/${name}`,
        ];
        const { status, stderr } = await this.lab.program(...this.environment, ...copy);
        assert.equal(status, 0, stderr);
        return readFileSync(this.at("digest"), "utf8").trim();
    }

    stop(): void {
        for (const server of this.servers) server.kill();
    }

    private at(...names: string[]): string {
        return path.join(this.directory, ...names);
    }

    /** In the layout and the archives of the upstream sites. */
    private async publishFiles(bundle: string, runc: string): Promise<Record<string, string>> {
        const versions = versionsSchema.parse(VERSIONS);
        // The other architecture's files are never downloaded.
        const checksums = Object.fromEntries(
            upstreamFiles(versions).map(({ url }) => [url, createHash("sha256").update(url).digest("hex")]),
        );
        for (const download of downloads(versions)) {
            const { url } = fileOf(download, architecture);
            const file = this.at("files", url.replace("https://", ""));
            const binary = (name) =>
                name === "runc" ? runc : path.join(bundle, download.name === "cni-plugins" ? "cni" : "bin", name);
            const members = Object.entries(download.members).map(([name, member]) => [
                name,
                member.replaceAll("$arch", architecture),
            ]);
            mkdirSync(path.dirname(file), { recursive: true });
            for (const [name, member] of members) cpSync(binary(name), this.at("members", member));
            if (members.length === 0) cpSync(binary(download.name), file, { dereference: true });
            else
                await run("tar", [
                    "-I",
                    "gzip -1",
                    "-cf",
                    file,
                    "-C",
                    this.at("members"),
                    ...members.map(([, member]) => member),
                ]);
            checksums[url] = await sha256OfFile(file);
        }
        return checksums;
    }

    private async startRegistry(): Promise<void> {
        const key = [
            "-newkey",
            "ec",
            "-pkeyopt",
            "ec_paramgen_curve:prime256v1",
            "-nodes",
            "-keyout",
            this.at("tls.key"),
        ];
        const subject = ["-subj", "/CN=registry", "-addext", `subjectAltName=IP:${ADDRESS}`];
        await run("openssl", ["req", "-x509", "-days", "1", ...key, ...subject, "-out", this.at("ca.crt")]);
        await run("htpasswd", ["-Bic", this.at("htpasswd"), LOGIN.username], { input: LOGIN.password });
        const auth = Buffer.from(`${LOGIN.username}:${LOGIN.password}`).toString("base64");
        writeFileSync(this.at("auth.json"), JSON.stringify({ auths: { [REGISTRY]: { auth } } }));
        const config = {
            version: "0.1",
            storage: { filesystem: { rootdirectory: this.at("registry") } },
            http: { addr: REGISTRY, tls: { certificate: this.at("ca.crt"), key: this.at("tls.key") } },
            auth: { htpasswd: { realm: "site", path: this.at("htpasswd") } },
        };
        writeFileSync(this.at("registry.yml"), JSON.stringify(config));
        this.servers.push(this.lab.startProgram("docker-registry", "serve", this.at("registry.yml")));
    }
}
