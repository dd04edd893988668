import { isIP } from "node:net";
import { z } from "zod";

const LABEL = /^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/;
const LONGEST_DOMAIN = 253;

/** Names of hosts, pools, clusters and objects: what Kubernetes accepts as a name without dots (RFC 1123 label). */
export const nameSchema = z.string().regex(LABEL, {
    error: ({ input }) => `"${String(input)}" is not a name; write lower-case letters, digits and "-", at most 63`,
});

export const portSchema = z.number().int().min(1).max(65535);

/** An SSH user name. */
export const userSchema = z.string().regex(/^[A-Za-z0-9_][A-Za-z0-9_.@-]*$/, {
    error: 'is not a valid user name; write letters, digits, "_", ".", "@" and "-"',
});

/** The DNS name or IP address of a machine outside the cluster. */
export const machineSchema = z.string().regex(/^[A-Za-z0-9:][A-Za-z0-9.:-]*$/, {
    error: ({ input }) =>
        `${JSON.stringify(input)} is not the name or address of a host; write for example bastion.example`,
});

/** Whether a text is a DNS name that Kubernetes accepts (RFC 1123 subdomain). */
export function isDomain(text: string): boolean {
    return text.length <= LONGEST_DOMAIN && text.split(".").every((label) => LABEL.test(label));
}

/** A domain in DNS, for example `cluster.local`. */
export const domainSchema = z.string().refine(isDomain, {
    error: ({ input }) =>
        `${JSON.stringify(input)} is not a domain; write lower-case letters, digits, "-" and single dots between, for example cluster.local`,
});

/** The DNS name of the API endpoint. An IPv4 address is rejected explicitly, because it is also a valid domain. */
export const endpointNameSchema = domainSchema.refine((text) => isIP(text) !== 4, {
    error: ({ input }) =>
        `"${String(input)}" is an IP address; set it as endpoint.address, and use a DNS name here or omit the key`,
});

/** A host name of an Ingress, optionally with a leading `*.`. */
export const servedNameSchema = z.string().refine((text) => isDomain(text.replace(/^\*\./, "")), {
    error: ({ input }) => `${JSON.stringify(input)} is not a DNS name; write for example shop.example.org`,
});

/** A subject alternative name (SAN) that kubeadm accepts: a DNS name or an IP address. */
export const certificateNameSchema = z
    .string()
    .refine((text) => isDomain(text.replace(/^\*\./, "")) || (isIP(text) !== 0 && !text.includes("%")), {
        error: ({ input }) =>
            `${JSON.stringify(input)} is neither a name nor an address; write for example k8s.example.org, without https:// and port`,
    });

/**
 * The path of a URL (RFC 3986, 3.3 and 3.4). Quotes are excluded, because HAProxy's configuration would interpret them.
 */
export const httpPathSchema = z.string().regex(/^\/([\w.~!$&()*+,;=:@/?-]|%[0-9A-Fa-f]{2})*$/, {
    error: ({ input }) =>
        `${JSON.stringify(input)} is not a URL path; start it with "/" and percent-encode special ` +
        "characters, for example /up or /a%20b",
});

/** A URL that matches `form` and also parses. The pattern alone would accept an invalid port, for example. */
export function urlLike(form: RegExp, error: (issue: { readonly input?: unknown }) => string) {
    return z
        .string()
        .regex(form, { error, abort: true })
        .refine((text) => URL.canParse(text), { error });
}

/** The `iss` claim of tokens, below which OpenID Connect has its discovery document. */
export const issuerUrlSchema = urlLike(
    /^https:\/\/[A-Za-z0-9.:-]+(\/[\w.~%/-]*)?$/,
    // Without the value: it may hold a password.
    () => "is not an HTTPS URL without user and query; write for example https://login.example.org/realms/main",
).refine((url) => !url.includes("/.well-known/"), { error: "is the discovery URL; omit /.well-known/ and the rest" });

/** The base URL of a download mirror. */
export const urlSchema = urlLike(/^https?:\/\/[\w.~!$&()*+,;=:%-]+(\/[\w.~!$&()*+,;=:@%/-]*)?$/, ({ input }) =>
    // Without the value: it may hold a password.
    /^\w+:\/\/[^/]*@/.test(String(input))
        ? "contains a user or password, which would be visible in previews and on hosts; configure the mirror " +
          "to allow hosts by address"
        : `${JSON.stringify(input)} is not a mirror URL; write for example https://mirror.example.org`,
);

/** An absolute path without control characters or other invisible characters. */
const ABSOLUTE_PATH = /^\/[^\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]*$/u;

/** An executable on the operator's machine. */
export const programSchema = z.string().regex(ABSOLUTE_PATH, {
    error: ({ input }) => `${JSON.stringify(input)} is not the absolute path of an executable; start it with "/"`,
});

/** A directory on a host. */
export const folderSchema = z.string().regex(ABSOLUTE_PATH, {
    error: ({ input }) => `${JSON.stringify(input)} is not the absolute path of a directory; start it with "/"`,
});

/** A command-line argument: any text without a NUL character, which would truncate it. */
export const argumentSchema = z.string().refine((text) => !text.includes("\0"), {
    error: ({ input }) =>
        `${JSON.stringify(input)} contains a NUL character, which an argument cannot contain; remove it`,
});
