import { loadScript } from "../hostScript";
import { maintenanceScript } from "../maintenanceScript";
import { shellQuote } from "../shellQuote";

/** How many consecutive good responses, each on a new connection, return a host to rotation. */
export const REQUIRED_RESPONSES = 20;
/** The time limit for choosing the URLs of all targets. One more request may finish after it. */
const SEARCH_SECONDS = 15;

const CHOOSE = loadScript(__dirname, "chooseRoute.sh");
const VERIFY = loadScript(__dirname, "proveIngress.sh");

/** An ingress port to verify, and the URLs to try. */
export interface IngressTarget {
    /** The `address:port` to connect to, whatever the URL's host is. */
    readonly through: string;
    /** Whether connections start with a PROXY header. */
    readonly proxyProtocol?: boolean;
    /**
     * The same port on another host, whose response is the expected one. If undefined, any status below 400 is good.
     */
    readonly reference: string | undefined;
    /** A URL with an unknown host name, which shows the controller's response without a route. */
    readonly nobody: string;
    /** At least one. The first is used for which the reference responds differently than for `nobody`. */
    readonly urls: readonly string[];
}

/**
 * Probes every target. Prints `failed` and the first bad response; or `proven` and the URL; or `alike` and the URL, if
 * a controller without routes could give the same response.
 */
export function ingressScript(targets: readonly IngressTarget[]): string {
    const asks = targets.map((target) => `${header(target)}; prove ${shellQuote(target.through)} ${choice(target)}`);
    const settings = { search_seconds: SEARCH_SECONDS, answers: REQUIRED_RESPONSES };
    return maintenanceScript("prove-ingress", settings, CHOOSE, VERIFY, ...asks);
}

/** Prints `told` if any target has a URL whose response differs from that without a route. */
export function ingressChoiceScript(targets: readonly IngressTarget[]): string {
    const choices = targets.map(
        (target) => `${header(target)}; choose ${choice(target)}; [ $told = no ] || { echo told; exit 0; }`,
    );
    return maintenanceScript("choose-route", { search_seconds: SEARCH_SECONDS }, CHOOSE, ...choices);
}

/** Prints each `address/port` that accepts no connection. */
export function closedPortsScript(sockets: readonly string[]): string {
    const connect = `timeout 5 bash -c ": <\\"/dev/tcp/\\$0\\"" "$socket" 2>/dev/null || echo "$socket"`;
    return maintenanceScript(
        "closed-ports",
        { sockets },
        `for socket in "\${sockets[@]}"; do { ${connect}; } & done; wait`,
    );
}

const header = ({ proxyProtocol }: IngressTarget): string => `proxy_protocol=${proxyProtocol ? "yes" : "''"}`;

function choice({ reference, nobody, urls }: IngressTarget): string {
    return [reference ?? "", nobody, ...urls].map(shellQuote).join(" ");
}
