import { createHash } from "node:crypto";
import { posix } from "node:path";
import { z } from "zod";
import { parseMirror } from "../../../model/cluster/registries";
import { repositoryAndTag } from "../../../steps/artifacts/catalogue";
import { ARCHITECTURES, type UpstreamFile, mirrored } from "../../../steps/artifacts/downloads";
import { parseJson } from "../../../model/attempt";
import { httpGet, type HttpResponse } from "./httpGet";
import { LookupError } from "./lookupError";

/** Where checksums and digests are looked up; by default, at the upstream projects. */
export interface Source {
    /** Serves `https://HOST/PATH` as `MIRROR/HOST/PATH`; without `registry`, for registries too. */
    readonly mirror?: string | undefined;
    /** Replaces the registry of every image. `ca` is PEM. */
    readonly registry?: { readonly url: string; readonly ca?: string | undefined } | undefined;
}

const NEEDS_LOGIN = "requires a login; add it to ~/.netrc";
const ACCEPT =
    "Accept: application/vnd.oci.image.index.v1+json, application/vnd.docker.distribution.manifest.list.v2+json, " +
    "application/vnd.oci.image.manifest.v1+json, application/vnd.docker.distribution.manifest.v2+json";

const imageSchema = z.object({ layers: z.array(z.unknown()) });
const indexSchema = z.object({
    manifests: z.array(z.object({ platform: z.object({ os: z.string(), architecture: z.string() }).optional() })),
});
const tokenSchema = z.object({ token: z.string() });

/** The checksum that a project publishes for a file. @throws Error naming the URL and what is wrong */
export async function fetchChecksum({ url, checksumUrl }: UpstreamFile, { mirror }: Source): Promise<string> {
    const source = mirrored(checksumUrl, mirror);
    const text = bodyOf(await httpGet(source), source).toString();
    const name = posix.basename(url);
    // A bare checksum, or the output of sha256sum. Other lines are skipped: runc's list has a PGP signature.
    const found = [...text.matchAll(/^([0-9a-f]{64})(?: +\*?(\S+))? *$/gm)].flatMap(([, checksum = "", file = name]) =>
        posix.basename(file) === name ? [checksum] : [],
    );
    const [checksum] = found;
    if (checksum === undefined || found.length > 1) {
        throw new LookupError(`${source}: has ${found.length} checksums for ${name}, expected 1`, "unexpected");
    }
    return checksum;
}

/** The digest of an image. Upstream's must be that of an index for all architectures. @throws Error naming the URL and what is wrong */
export async function fetchDigest(reference: string, { mirror, registry }: Source): Promise<string> {
    const [repository, tag] = repositoryAndTag(reference);
    const [host, ...path] = repository.split("/");
    const api = registry === undefined ? mirrored(`https://${host}/v2`, mirror) : parseMirror(registry.url).api;
    const source = `${api}/${path.join("/")}/manifests/${tag}`;
    let response = await httpGet(source, [ACCEPT], registry?.ca);
    if (response.status === 401) {
        const token = await pullToken(response.headers.get("www-authenticate") ?? "", source, registry?.ca);
        response = await httpGet(source, [ACCEPT, `Authorization: Bearer ${token}`], registry?.ca);
    }
    const body = bodyOf(response, source);
    const digest = `sha256:${createHash("sha256").update(body).digest("hex")}`;
    if ((response.headers.get("docker-content-digest") ?? digest) !== digest) {
        throw new LookupError(`${source}: the response does not match the digest in its header`, "unexpected");
    }
    // A site's own registry may hold only its hosts' architecture.
    if (registry === undefined) requireAllArchitectures(body, source);
    else parsed(z.union([indexSchema, imageSchema]), body, `${source}: is not an image manifest`);
    return digest;
}

function requireAllArchitectures(body: Buffer, source: string): void {
    const { manifests } = parsed(indexSchema, body, `${source}: is not a multi-architecture image index`);
    const absent = ARCHITECTURES.filter(
        (wanted) => !manifests.some(({ platform }) => platform?.os === "linux" && platform.architecture === wanted),
    );
    if (absent.length > 0)
        throw new LookupError(`${source}: has no image for linux on ${absent.join(" and ")}`, "unexpected");
}

/** ghcr.io requires a token even for public images. */
async function pullToken(challenge: string, source: string, ca: string | undefined): Promise<string> {
    const { realm, ...query } = Object.fromEntries(
        [...challenge.matchAll(/(realm|service|scope)="([^"]*)"/g)].map(([, name = "", value = ""]) => [name, value]),
    );
    if (!/^Bearer /i.test(challenge) || realm === undefined) throw new Error(`${source}: ${NEEDS_LOGIN}`);
    if (source.startsWith("https:") && !realm.startsWith("https:"))
        throw new Error(`${source}: names a token service without HTTPS`);
    const url = `${realm}?${new URLSearchParams(query).toString()}`;
    return parsed(tokenSchema, bodyOf(await httpGet(url, [], ca), url), `${url}: returned no token`).token;
}

function bodyOf({ status, body }: HttpResponse, url: string): Buffer {
    if (status === 200) return body;
    if (status === 404) throw new LookupError(`${url}: HTTP 404`, "absent");
    // A 403 does not count as an absent file, because a rate limit would then hide the newest release.
    if (status === 403)
        throw new Error(`${url}: HTTP 403; if the source responds so for absent files, use --pin COMPONENT=VERSION`);
    throw status === 401
        ? new Error(`${url}: ${NEEDS_LOGIN}`)
        : new LookupError(`${url}: HTTP ${status}`, "unexpected");
}

function parsed<T>(schema: z.ZodType<T>, body: Buffer, otherwise: string): T {
    const document = parseJson(schema, body.toString());
    if (document === undefined) throw new LookupError(otherwise, "unexpected");
    return document;
}
