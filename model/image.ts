import { z } from "zod";
import { checkedWith } from "./refinements";

/** The grammar of an image reference, from distribution/reference. */
const HOST_LABEL = /^[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?$/;
const PATH_PART = /^[a-z0-9]+((\.|__?|-+)[a-z0-9]+)*$/;
const TAG = /^\w[\w.-]{0,127}$/;
const DIGEST = /^sha256:[0-9a-f]{64}$/;
const LONGEST_NAME = 255;

/** The tag and digest of an image reference; undefined if the text is not a valid reference. */
function partsOf(reference: string) {
    const [tagged = "", digest, ...more] = reference.split("@");
    const colon = tagged.indexOf(":", tagged.lastIndexOf("/") + 1);
    const name = colon === -1 ? tagged : tagged.slice(0, colon);
    const tag = colon === -1 ? undefined : tagged.slice(colon + 1);
    const isValid =
        more.length === 0 &&
        isRepository(name) &&
        (tag === undefined || TAG.test(tag)) &&
        (digest === undefined || DIGEST.test(digest));
    return isValid ? { tag, digest } : undefined;
}

/** The first part of a name is a registry if it has a dot or a port, or is `localhost`. */
function isRepository(name: string): boolean {
    if (name.length > LONGEST_NAME) return false;
    const [first = "", ...rest] = name.split("/");
    const hasRegistry = rest.length > 0 && (/[.:]/.test(first) || first === "localhost");
    return (hasRegistry ? isHost(first) : PATH_PART.test(first)) && rest.every((part) => PATH_PART.test(part));
}

function isHost(text: string): boolean {
    const [name = "", port = "0", ...more] = text.split(":");
    return (
        more.length === 0 &&
        /^\d{1,5}$/.test(port) &&
        Number(port) < 65_536 &&
        name.split(".").every((label) => HOST_LABEL.test(label))
    );
}

/** An image reference with any tag or digest, or with neither. */
export const imageReferenceSchema = z.string().refine((text) => partsOf(text) !== undefined, {
    error: ({ input }) =>
        `${JSON.stringify(input)} is not an image reference; write for example registry.example.org/shop:1.4.2`,
});

/**
 * An image that is pinned to a version or digest. With a mutable tag, a node could pull an image that was never tested.
 */
export const imageSchema = z.string().superRefine(checkedWith(unpinnedProblem));

function unpinnedProblem(image: string): string | undefined {
    const refused = (found: string) => `${JSON.stringify(image)} ${found}; write a version, or a digest as @sha256:...`;
    const parts = partsOf(image);
    if (parts === undefined) return refused("is not an image reference");
    if (parts.digest !== undefined) return undefined;
    if (parts.tag === undefined) return refused("has no tag");
    return parts.tag === "latest" ? refused('has the mutable tag "latest"') : undefined;
}

/** A tag by itself. */
export const imageTagSchema = z.string().regex(TAG, {
    error: ({ input }) => `${JSON.stringify(input)} is not an image tag; write for example 3.10.2`,
});

/** A registry, with an optional path, that replaces another registry. */
export const registrySchema = z.string().refine(isRegistry, {
    error: ({ input }) =>
        String(input).includes("@")
            ? "contains a user or password; remove it, and add the host to `registries`, with a `username`"
            : `${JSON.stringify(input)} is not a registry; omit https:// and the trailing "/", for example ` +
              "registry.example.org",
});

function isRegistry(text: string): boolean {
    const [host = "", ...path] = text.split("/");
    return isHost(host) && path.every((part) => PATH_PART.test(part));
}

/** A registry's host, with its port if it has one. */
export const registryHostSchema = z.string().refine(isHost, {
    error: ({ input }) =>
        `${String(input).includes("@") ? "this" : JSON.stringify(input)} is not a registry's host; omit https:// and any ` +
        "path or user, for example registry.example.org:5000",
});
