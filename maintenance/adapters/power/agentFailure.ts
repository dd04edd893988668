import { isSecretOption } from "../../../model/cluster/power";
import type { Options } from "./agentOptions";

/** As Python, curl and GnuTLS report it. */
const UNTRUSTED = /certificate verif\w+ failed|SSL certificate problem|certificate is NOT trusted/i;
/** The agents' message for every failure to log in, including a certificate that is not trusted. */
const NO_LOGIN = "Unable to connect/login";
/** The system's error inside Python's nested exceptions. */
const SYSTEM_ERROR = /^.*\[Errno -?\d+\] ([\w ]+).*/;

const TRUST =
    "install a certificate for that address which this machine trusts, or, on a management network that you trust, " +
    "add ssl_insecure=1 to the options file";

/**
 * Why an agent has failed, from its standard error, and without credentials.
 * @returns the cause in parentheses, and what to do; either may be empty
 */
export function agentFailure(stderr: string, options: Options): { readonly cause: string; readonly next: string } {
    // Debug lines can contain a password that a script has supplied.
    const lines = stderr.split("\n").filter((line) => !/ (DEBUG|INFO): |^\s*$|Please use '-h'/.test(line));
    if (lines.some((each) => UNTRUSTED.test(each)))
        return {
            cause: " (the device's TLS certificate is not trusted, as is usual for a factory certificate)",
            next: TRUST,
        };
    const line = lines.findLast((each) => each.includes("ERROR")) ?? lines.at(-1);
    if (line === undefined) return { cause: "", next: "" };
    const text = withoutSecrets(line, options).replace(/^.*ERROR:(root:)?\s*/, "");
    const isVerifying =
        options.some(([name]) => /^ssl([-_]secure)?$/.test(name)) && !options.some(([name]) => /insecure$/.test(name));
    const certificate = isVerifying ? `; if the device has its factory certificate, ${TRUST}` : "";
    return {
        cause: ` (${text.replace(SYSTEM_ERROR, "$1").slice(0, 300)})`,
        next: text.includes(NO_LOGIN) ? `check the address and the credentials${certificate}` : "",
    };
}

function withoutSecrets(line: string, options: Options): string {
    return options
        .filter(([name]) => isSecretOption(name))
        .map(([, value]) => value.replace(/^"|"$/g, ""))
        .filter((secret) => secret !== "")
        .sort((left, right) => right.length - left.length)
        .reduce((text, secret) => text.replaceAll(secret, "[secret]"), line);
}
