import { Option } from "commander";
import { METHODS, parseContentType, parseMethods, readBody } from "../../probe/ingressRequests";
import { orUsageError } from "./optionValues";

/** What the prober sends to the application, for `quorate probe` and for runs. */
export function requestOptions(prefix: "--" | "--probe-"): Option[] {
    return [
        new Option(
            `${prefix}method <list>`,
            `HTTP methods that share the ingress rate, out of ${METHODS.join(",")}; only a GET is ever retried (default: GET)`,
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
    ];
}

/** Of `quorate probe`, and so of the prober that a run starts. */
export const PROBER_DEFAULTS = { rate: 100, timeout: "5s" } as const;
