import { Option } from "commander";
import { type Repeatable, valuesOf } from "../../probe/applications";
import { readCaFile } from "../../probe/caFile";
import { METHODS, parseContentType, parseMethods, readBody } from "../../probe/ingressRequests";
import { usageError } from "../usageError";
import { orUsageError } from "./optionValues";

/** What the prober sends to the application, for `quorate probe` and for runs. */
export function requestOptions(prefix: "--" | "--probe-"): Option[] {
    return [
        new Option(
            `${prefix}method <list>`,
            `HTTP methods that share the ingress rate, out of ${METHODS.join(",")}; only a GET or a refused HTTP/2 stream is ever retried (default: GET)`,
        ).argParser((text) => orUsageError(() => parseMethods(text))),
        new Option(`${prefix}body-file <file>`, "request body for every method but GET, up to 1 MiB").argParser(
            (path) => {
                // Refuses an unreadable file before a run starts, and keeps the bytes of a pipe for the run's prober.
                readBody(path, `${prefix}body-file`);
                return path;
            },
        ),
        new Option(`${prefix}content-type <type>`, "Content-Type of that body, e.g. application/json").argParser(
            (text) => orUsageError(() => parseContentType(text)),
        ),
        new Option(
            `${prefix}ca-file <file>`,
            "certificates of the CAs to trust for an https or wss URL, as PEM or DER (default: the public CAs)",
        ).argParser((path) => {
            readCaFile(path, `${prefix}ca-file`);
            return path;
        }),
    ];
}

/** The applications to measure: a URL option and a host name option, which may both be repeated. */
export function applicationOptions(urlFlag: string, hostFlag: string): Option[] {
    return [
        new Option(
            `${urlFlag} <url>`,
            "http, https, ws or wss URL of an application behind the ingress controller, e.g. http://10.89.0.10/ (repeatable)",
        ),
        new Option(
            `${hostFlag} <name>`,
            "Host header and TLS server name, if not the URL's host; one for all URLs, or one for each",
        ),
    ].map((option) =>
        option.argParser((text, before: Repeatable) => {
            refuseCredentials(text, urlFlag);
            return before === undefined ? text : [...valuesOf(before), text];
        }),
    );
}

/** Not one of commander's errors, which quote the value. @throws ConfigError */
function refuseCredentials(text: string, urlFlag: string): void {
    const { username, password } = URL.canParse(text) ? new URL(text) : {};
    if (!username && !password) return;
    const statusFlag = urlFlag.startsWith("--probe-") ? "--probe-expect-status" : "--expect-status";
    const message =
        "has a user name or password, which other users of this machine can read in its arguments; " +
        `remove it, and use a URL that needs no login, or add ${statusFlag} 401`;
    throw usageError(urlFlag, message);
}

/** The defaults of `quorate probe`, which also apply to the prober that a run starts. */
export const PROBER_DEFAULTS = { rate: 100, timeout: "5s" } as const;
