import { existsSync } from "node:fs";
import { chmod, copyFile, mkdir, rm, symlink, writeFile } from "node:fs/promises";
import path from "node:path";
import type { Locate } from "../../../lab/artifacts/artifact";
import { ensureDebianFiles } from "../../../lab/artifacts/debian";
import { writeImageArchive } from "../../../lab/artifacts/imageArchive";
import { type ImageRecipe, imageRecipes } from "../../../lab/artifacts/imageCatalogue";
import { ensureLayer, ensureSkeletonLayer } from "../../../lab/artifacts/imageLayers";
import { ensureCached } from "../../../lab/cache";
import { run } from "../../../lab/process";
import type { Progress } from "../../../lab/progress";
import { recipeHash } from "../../../lab/settings";

/**
 * The contents of a substitute for a conformance test image. All substitutes have a shell, BusyBox, curl, dig, getent
 * and nginx. Keys are paths in the image.
 */
interface Substitute extends Partial<Pick<ImageRecipe, "programs" | "entrypoint" | "command">> {
    readonly files?: Readonly<Record<string, string>>;
    readonly links?: Readonly<Record<string, string>>;
    /** Whether the programs have the setuid bit. */
    readonly setuid?: boolean;
    /** Whether it has `/localhost.crt` and `/localhost.key`. */
    readonly certificate?: boolean;
}

const PACKAGES = ["bash", "busybox-static", "curl", "bind9-dnsutils", "libc-bin", "netcat-openbsd", "nginx"];

const NGINX_CONFIG = `daemon off;
user nobody nogroup;
pid /tmp/nginx.pid;
events {}
http {
    access_log off;
${["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((kind) => `    ${kind}_temp_path /tmp/${kind};`).join("\n")}
    server { listen 80; root /usr/share/nginx/html; }
}
`;

/** One test expects BusyBox's own error message. Others need variables such as `data-1`, which Debian's BusyBox drops. */
const BUSYBOX_SHELL = `#!/bin/bash
if env | grep -q '^[^=]*[^A-Za-z0-9_=][^=]*='; then exec bash "$@"; fi
exec -a "$0" busybox "$@"
`;

/** Tests recognize these images by the content of the two files. */
const webServer = (picture: string): Substitute => ({
    programs: { "/agnhost": "agnhost/agnhost" },
    files: {
        "/data.json": JSON.stringify({ image: picture }),
        "/etc/os-release": 'NAME="Substitute for Alpine Linux"\n',
    },
    entrypoint: ["/agnhost", "test-webserver"],
});

const ofTheLab = (name: string): Substitute => {
    const { programs, entrypoint, command } = imageRecipes.find((recipe) => recipe.name === name)!;
    return { programs, entrypoint, ...(command && { command }) };
};

/** The substitutes, by the last part of the image repository's name. */
const SUBSTITUTES: Readonly<Record<string, Substitute>> = {
    agnhost: {
        ...ofTheLab("agnhost"),
        links: { "/agnhost-2": "agnhost", "/usr/local/bin/nc": "/usr/bin/nc.openbsd" },
        certificate: true,
    },
    busybox: { files: { "/usr/bin/sh": BUSYBOX_SHELL }, command: ["sh"] },
    etcd: ofTheLab("etcd"),
    "glibc-dns-testing": { command: ["sh"] },
    kitten: webServer("kitten.jpg"),
    nautilus: webServer("nautilus.jpg"),
    nginx: { files: { "/etc/nginx/nginx.conf": NGINX_CONFIG }, command: ["nginx", "-e", "stderr"] },
    nonewprivs: {
        programs: { "/usr/local/bin/nnp": "nonewprivs/nonewprivs" },
        setuid: true,
        command: ["/usr/local/bin/nnp"],
    },
    pause: ofTheLab("pause"),
    "sample-apiserver": {
        programs: { "/sample-apiserver": "sample-apiserver/sample-apiserver" },
        entrypoint: ["/sample-apiserver"],
    },
};

const nameOf = (reference: string): string => path.posix.basename(reference).replace(/:.*/, "");

/** Whether conformance tests use the image. The suite also lists those of its other tests. */
export const isUsed = (reference: string): boolean => nameOf(reference) in SUBSTITUTES;

/** An image archive in the cache. */
export interface TestImage {
    readonly reference: string;
    readonly archive: string;
    readonly isUpstream: boolean;
}

/** Upstream's image if it is cached or can be pulled, and otherwise a substitute. */
export async function ensureImage(reference: string, locate: Locate, progress: Progress): Promise<TestImage> {
    const archive = (directory: string) => path.join(directory, "image.tar");
    const cached = async (recipe: unknown, write: (file: string) => Promise<unknown>) =>
        archive(
            await ensureCached(`artifacts/e2e-${nameOf(reference)}-${recipeHash(recipe)}`, (d) => write(archive(d))),
        );

    const pull = ["--command-timeout=5m", "copy", `docker://${reference}`];
    const pulled = await cached(reference, (file) => run("skopeo", [...pull, `docker-archive:${file}`])).catch(
        () => undefined,
    );
    if (pulled !== undefined) return { reference, archive: pulled, isUpstream: true };

    const name = nameOf(reference);
    const substitute = SUBSTITUTES[name]!;
    const recipe = { name, reference, programs: {}, entrypoint: [], ...substitute };
    const layers = [await ensureSkeletonLayer(), await toolsLayer(progress), await ownLayer(substitute, locate)];
    const built = await cached([recipe, layers], (file) => writeImageArchive(recipe, layers, file));
    return { reference, archive: built, isUpstream: false };
}

const UNUSED = ["usr/share/doc", "usr/share/man", "usr/share/locale"];

/** `sh` is bash, because BusyBox's shell prefers its own `nc` to OpenBSD's. */
const LINKS = { bin: "usr/bin", sbin: "usr/sbin", lib: "usr/lib", lib64: "usr/lib64", "usr/bin/sh": "bash" };

async function toolsLayer(progress: Progress): Promise<string> {
    const packages = await ensureDebianFiles("conformance-tools", PACKAGES, progress);
    return ensureLayer("conformance-tools", [packages, UNUSED, LINKS], async (stage) => {
        await run("cp", ["--archive", "--link", path.join(packages, "usr"), stage]);
        for (const unused of UNUSED) await rm(path.join(stage, unused), { recursive: true, force: true });
        for (const [file, target] of Object.entries(LINKS)) await symlink(target, path.join(stage, file));
        const bin = path.join(stage, "usr/bin");
        const applets = (await run(path.join(bin, "busybox"), ["--list"])).trim().split("\n");
        for (const applet of applets.filter((name) => !existsSync(path.join(bin, name))))
            await symlink("busybox", path.join(bin, applet));
    });
}

function ownLayer(substitute: Substitute, locate: Locate): Promise<string> {
    const programs = Object.entries(substitute.programs ?? {}).map(
        ([file, program]) => [file, locate(program)] as const,
    );
    return ensureLayer("conformance", [substitute, programs], async (stage) => {
        const pathOf = async (file: string) => {
            await mkdir(path.dirname(path.join(stage, file)), { recursive: true });
            return path.join(stage, file);
        };
        await mkdir(path.join(stage, "root"));
        for (const [file, source] of programs) {
            await copyFile(source, await pathOf(file));
            await chmod(await pathOf(file), substitute.setuid ? 0o4755 : 0o755);
        }
        for (const [file, text] of Object.entries(substitute.files ?? {}))
            await writeFile(await pathOf(file), text, { mode: 0o755 });
        for (const [file, target] of Object.entries(substitute.links ?? {})) await symlink(target, await pathOf(file));
        if (!substitute.certificate) return;
        const [key, certificate] = [await pathOf("localhost.key"), await pathOf("localhost.crt")];
        const request = ["req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "3650", "-subj", "/CN=localhost"];
        await run("openssl", [...request, "-keyout", key, "-out", certificate]);
        await chmod(key, 0o644);
    });
}
