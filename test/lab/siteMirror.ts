import type { ChildProcess } from "node:child_process";
import { createHash } from "node:crypto";
import { appendFileSync, cpSync, mkdirSync, rmSync } from "node:fs";
import path from "node:path";
import { ensureBundle } from "../../lab/artifacts/bundle";
import { sha256OfFile } from "../../lab/artifacts/imageArchive";
import { ensureDebianFiles } from "../../lab/artifacts/debian";
import { releaseImages } from "../../lab/artifacts/imageCatalogue";
import type { ReleaseName } from "../../lab/artifacts/labReleases";
import { architecture } from "../../lab/artifacts/versions";
import { run } from "../../lab/process";
import { ensurePrograms } from "../../lab/programs";
import { Progress } from "../../lab/progress";
import { labNetwork } from "../../lab/topology";
import { versionsSchema } from "../../model/cluster/programs";
import { addonImages, artifactsOf, images } from "../../steps/artifacts/catalogue";
import { type Component, downloads, fileOf, type UpstreamFile, upstreamFiles } from "../../steps/artifacts/downloads";
import type { ClusterLab } from "./clusterLab";
import { LabRegistry, REGISTRY, REGISTRY_PROGRAMS } from "./labRegistry";

/** The lab's binaries are not upstream's, so they get versions for which the catalogue has no checksums. */
export const VERSIONS = {
    kubernetes: "v1.36.99",
    etcd: "3.6.99",
    containerd: "2.3.99",
    runc: "1.4.99",
    cniPlugins: "1.9.99",
};

export const MIRROR_URL = `http://${labNetwork.gateway}:8080`;

/** The checksum of a file that is never downloaded. */
const placeholder = (url: string): string => createHash("sha256").update(url).digest("hex");

/** Downloads what a {@link SiteMirror} needs. The lab's network has no route to a repository. */
export const ensureMirrorPrograms = () => ensurePrograms([...REGISTRY_PROGRAMS, "python3"], new Progress());

/** A file server, and a registry with TLS and a password, in a lab's network. They hold the lab's binaries and images. */
export class SiteMirror {
    readonly registry: LabRegistry;
    private fileServer: ChildProcess | undefined;

    constructor(private readonly lab: ClusterLab) {
        this.registry = new LabRegistry(lab, "https");
    }

    /** @param declared the versions under which the release is published @returns the value of `artifacts` */
    async start(release: ReleaseName = "current", declared = VERSIONS) {
        const bundle = await ensureBundle(new Progress(), release);
        const versions = versionsSchema.parse(declared);
        const runc = path.join(await ensureDebianFiles("runc", ["runc"], new Progress()), "usr/sbin/runc");
        rmSync(this.at(), { recursive: true, force: true });
        const checksums = await this.publishFiles(bundle.directory, runc, versions);
        for (const file of upstreamFiles(versions)) this.publishChecksum(file, checksums[file.url]);
        const serve = ["http.server", "-b", labNetwork.gateway, "-d", this.at("files"), "8080"];
        this.fileServer = this.lab.startProgram("python3", "-m", ...serve);
        for (const stream of [this.fileServer.stdout!, this.fileServer.stderr!]) stream.resume();
        await this.registry.start();
        const own = [...images(versions, "control-plane"), ...addonImages(versions)];
        const digests = {};
        for (const recipe of releaseImages(release)) {
            const { reference } = own.find(({ name }) => name === recipe.name) ?? recipe;
            const archive = path.join(bundle.directory, "images", `${recipe.name}.tar`);
            const digest = await this.registry.push(`docker-archive:${archive}`, reference.replace(/^[^/]*/, "k8s"));
            if (own.some(({ name }) => name === recipe.name)) digests[reference] = digest;
        }
        return {
            source: "mirror",
            url: MIRROR_URL,
            imageRegistry: `${REGISTRY}/k8s`,
            checksums,
            digests,
        } as const;
    }

    stop(): void {
        this.registry.stop();
        this.fileServer?.kill();
    }

    /** Where the mirror stores an upstream URL. */
    fileOf(url: string): string {
        return this.at("files", url.replace("https://", ""));
    }

    /** Publishes only the checksum files of a release, which is enough to pin it. */
    announce(component: Component, version: string): void {
        for (const file of artifactsOf(component, version).files) this.publishChecksum(file, placeholder(file.url));
    }

    private publishChecksum({ url, checksumUrl }: UpstreamFile, checksum: string): void {
        mkdirSync(path.dirname(this.fileOf(checksumUrl)), { recursive: true });
        appendFileSync(this.fileOf(checksumUrl), `${checksum}  ${path.basename(url)}\n`);
    }

    private at(...names: string[]): string {
        return path.join(this.lab.state, "mirror", ...names);
    }

    /** In the layout and the archives of the upstream sites. */
    private async publishFiles(bundle: string, runc: string, versions): Promise<Record<string, string>> {
        // The other architecture's files are never downloaded.
        const checksums = Object.fromEntries(upstreamFiles(versions).map(({ url }) => [url, placeholder(url)]));
        for (const download of downloads(versions)) {
            const { url } = fileOf(download, architecture);
            const file = this.fileOf(url);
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
}
