import { once } from "node:events";
import type { Duplex } from "node:stream";
import { urlToHttpOptions } from "node:url";
import type { Duration } from "../../../../model/duration";
import { errorLine } from "../../../base/errors";
import type { RemoteHost, Tunnels } from "../../ssh/remote";
import { type Dial, dialDirectly } from "./dial";
import type { ClusterAccess } from "./kubeconfig";

// Reaches the Kubernetes API through an SSH tunnel if this machine has no direct route to it.

/** The hosts whose sshd can forward connections to the API. */
export interface Relays {
    readonly tunnels: Tunnels;
    readonly hosts: readonly RemoteHost[];
    /** Called once, when the first tunnel is used. */
    readonly report?: ((line: string) => void) | undefined;
}

type Route = "direct" | RemoteHost;

/** How long a route is tried before the next one starts too. A firewall may drop packets without an error. */
const HEAD_START_MS = 500;

/**
 * Tunnels through SSH to the addresses that this machine does not reach. An address that it has reached once is never tunneled, so its
 * outage shows at once.
 */
export function withSshFallback(direct: Dial, { tunnels, hosts, report }: Relays): Dial {
    const lastRoutes = new Map<string, Route>();
    const firstAttempts = new Map<string, Promise<unknown>>();
    let isReported = false;
    return async (address, port, signal) => {
        const target = `${address}:${port}`;
        const first = firstAttempts.get(target);
        if (first !== undefined) await Promise.race([first, once(signal, "abort")]);
        signal.throwIfAborted();
        const last = lastRoutes.get(target);
        if (last === "direct") return direct(address, port, signal);
        const own = hosts.filter((host) => host.address === address);
        const routes = new Set<Route>([last ?? "direct", "direct", ...own, ...hosts]);
        const attempt = firstToConnect([...routes], signal, (route, cancel) =>
            route === "direct" ? direct(address, port, cancel) : tunnels.connect(route, port, address),
        ).then(({ route, stream }) => {
            lastRoutes.set(target, route);
            if (route === "direct" || isReported) return stream;
            isReported = true;
            report?.(`this machine does not reach ${target}; tunneling through SSH`);
            return stream;
        });
        void firstAttempts.getOrInsertComputed(target, () => attempt.catch(() => undefined));
        return attempt;
    };
}

/** Starts each route when the previous one has failed or had its head start. Closes the streams that come too late. */
async function firstToConnect(
    routes: readonly Route[],
    signal: AbortSignal,
    open: (route: Route, cancel: AbortSignal) => Promise<Duplex>,
): Promise<{ route: Route; stream: Duplex }> {
    const cancel = new AbortController();
    const waiting = [...routes];
    const failures = new Map<Route, string>();
    let timer: NodeJS.Timeout | undefined;
    cancel.signal.addEventListener("abort", () => clearTimeout(timer));
    return new Promise((resolve, reject) => {
        const fail = (): void => {
            cancel.abort();
            // Report the errors of the direct route and of one tunnel. The other tunnels would have the same error.
            const errors = routes.slice(0, 2).map((route) => failures.get(route) ?? "no response");
            reject(new Error(errors.join(", and ")));
        };
        const startNext = (): void => {
            clearTimeout(timer);
            const route = waiting.shift();
            if (route === undefined || cancel.signal.aborted) return;
            // In a busy process, timers run before the connections that have opened meanwhile.
            timer = setTimeout(() => setImmediate(startNext), HEAD_START_MS);
            open(route, cancel.signal).then(
                (stream) => {
                    if (cancel.signal.aborted) return void stream.on("error", () => undefined).destroy();
                    cancel.abort();
                    resolve({ route, stream });
                },
                (error: unknown) => (failures.set(route, errorLine(error)).size < routes.length ? startNext() : fail()),
            );
        };
        signal.addEventListener("abort", fail, { once: true });
        startNext();
    });
}

/** Whether a connection opens in time. */
export function connects(dial: Dial, host: string, port: number, timeout: Duration): Promise<boolean> {
    return dial(host, port, AbortSignal.timeout(timeout.milliseconds)).then(
        (stream) => (stream.destroy(), true),
        () => false,
    );
}

/** Whether the kubeconfig's server is up, but reachable only through a tunnel or a proxy. */
export async function isRelayed(
    { server, dial }: Pick<ClusterAccess, "server" | "dial">,
    timeout: Duration,
): Promise<boolean> {
    const { hostname, port = 443 } = urlToHttpOptions(new URL(server));
    const works = (route: Dial) => connects(route, hostname ?? "", Number(port), timeout);
    // The direct route is tried last, so that an endpoint that comes back between the two attempts does not count as
    // indirect.
    return (await works(dial)) && !(await works(dialDirectly));
}
