import { loadScript } from "../hostScript";
import { maintenanceScript } from "../maintenanceScript";
import { shellQuote } from "../shellQuote";

/** Good answers in a row that let a host back in; each on a new connection. */
export const ANSWERS = 20;
/** Of all targets of a script together; a request more may end after it. */
const SEARCH_SECONDS = 15;

const CHOOSE = loadScript(__dirname, "chooseRoute.sh");
const PROVE = loadScript(__dirname, "proveIngress.sh");

/** Where and what is asked. */
export interface IngressTarget {
    /** `address:port` that is dialled, whatever the URL says. */
    readonly through: string;
    /** Whether connections start with a PROXY header. */
    readonly proxyProtocol?: boolean;
    /** The same ingress port of another host, which says what the answer should be; undefined: any below 400 is good. */
    readonly reference: string | undefined;
    /** Under a name that nobody has: what a proxy says without a route. */
    readonly nobody: string;
    /** One at least. The first is asked that the reference tells apart from `nobody`. */
    readonly urls: readonly string[];
}

/**
 * Asks every target, and prints `failed` with the first response of each that is not good. Of one with good answers it
 * prints the URL after `proven`, or after `alike` when a proxy without routes may answer as well.
 */
export function ingressScript(targets: readonly IngressTarget[]): string {
    const asks = targets.map((target) => `${header(target)}; prove ${shellQuote(target.through)} ${choice(target)}`);
    const settings = { search_seconds: SEARCH_SECONDS, answers: ANSWERS };
    return maintenanceScript("prove-ingress", settings, CHOOSE, PROVE, ...asks);
}

/** Prints `told` when a URL of some target is told apart. */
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
