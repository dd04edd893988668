import * as ipaddr from "ipaddr.js";
import { z } from "zod";
import { attempt } from "./attempt";
import { Duration } from "./duration";

/**
 * Validates values that quorate has stored. This is deliberately separate from the validation of new input, which may
 * get stricter; these rules never do. Many of the values reach commands that root runs on hosts, so each is still
 * limited to safe characters.
 */

/** A string that passes a test. @param what completes "is not ..." */
export function storedText(what: string, isValid: (text: string) => boolean) {
    return z.string().refine(isValid, { error: ({ input }) => `${JSON.stringify(input)} is not ${what}` });
}

const matching = (what: string, pattern: RegExp) => storedText(what, (text) => pattern.test(text));

/** Whether a parser accepts its input. */
export function parses(parse: () => object): boolean {
    return attempt(parse) !== undefined;
}

/** The name of a cluster, which is part of file names and patterns. */
export const storedLabel = matching("a name", /^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/);
/** Without a zone, which may be any text. */
const isIpv6 = (text: string): boolean => !text.includes("%") && ipaddr.IPv6.isValid(text);

/**
 * The name of a host or backend. It also accepts names from other installers, such as `cp1.example.org` and `kube_api`.
 */
export const storedName = matching("a name", /^[A-Za-z0-9]([\w.-]{0,251}[A-Za-z0-9])?$/);
export const storedAddress = storedText("an IPv4 address", (text) => ipaddr.IPv4.isValidFourPartDecimal(text));
/** An address of either family. */
export const storedIp = storedText("an IP address", (text) => ipaddr.IPv4.isValidFourPartDecimal(text) || isIpv6(text));
export const storedPort = z.number().int().min(1).max(65535);
export const storedDomain = matching("a domain", /^\w[\w.-]*$/);
/** A host name, or `*` for any. */
export const storedHostHeader = matching("a host name or *", /^(\*|\w[\w.-]*)$/);
/** An etcd URL, with an IP address or a DNS name, and a port. */
export const storedEtcdUrl = storedText("a URL of etcd", (text) => {
    const [, host = "", ipv6, port] = /^https:\/\/(?:([\w.-]+)|\[([\da-f:]+)]):(\d{1,5})$/i.exec(text) ?? [];
    const hostSchema = /^[\d.]*$/.test(host) ? storedAddress : storedDomain;
    const isValid = ipv6 === undefined ? hostSchema.safeParse(host).success : isIpv6(ipv6);
    return isValid && storedPort.safeParse(Number(port)).success;
});
/** A DNS name, or an IPv4 or IPv6 address. */
export const storedMachine = matching("the name or address of a host", /^[\w:][\w.:-]*$/);
/** Includes directory accounts such as `CORP\ann`. It goes to the SSH client, never to a shell. */
export const storedUser = matching("the name of a user", /^[\p{L}\p{N}_][\p{L}\p{N}_.@\\$+-]*$/u);
export const storedHostKey = matching("an SSH host key", /^[a-z0-9-]+ [A-Za-z0-9+/=]{40,}( [^\r\n]*)?$/);
/** The name of a frontend, backend or server, in the characters that HAProxy allows. */
export const storedProxyName = matching("a name in HAProxy's configuration", /^\w[\w.:-]*$/);
/** The name of a systemd unit, without `.service`. */
export const storedUnit = matching("the name of a systemd unit", /^\w[\w.@-]*$/);
export const storedProgram = matching("the absolute path of an executable", /^\/[^\p{Cc}]*$/u);

/** A duration, without the upper limit that configured durations have. */
export const storedDuration = storedText("a duration", (text) => parses(() => Duration.parse(text))).transform((text) =>
    Duration.parse(text),
);
