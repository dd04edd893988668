import { inventoryHosts, type InventoryLoadBalancer } from "../../model/inventory";
import { isAmong, type ServerView, settableBalancers, unusedServers } from "../ports/balancers";
import { hasNoPod } from "../ports/services";
import { distributionOf } from "../ports/distributions/distribution";
import type { SharedFacts } from "./facts/sharedFacts";
import { unreachablePhrases, programWith, type BalancerProgram } from "../adapters/loadBalancers/balancerWords";
import { blocker, problem, staysUp, warning, type Check, type Finding, type PlannedDisruption } from "../base/check";
import { traitsOf } from "../adapters/loadBalancers/design";

/** One backend on one load balancer. */
interface Pool {
    readonly balancer: string;
    readonly backend: InventoryLoadBalancer["backends"][number];
    /** The load balancer program that serves the backend, such as HAProxy or Pound. */
    readonly program: BalancerProgram;
    readonly servers: readonly ServerView[];
}

/**
 * Every load balancer that stays up is reachable and has the declared servers; otherwise it would reject a state change
 * in the middle of a host's maintenance. The servers of hosts that stay up are healthy, and none was left in `maint` or
 * `drain` (TRAPS 20). A server that responds only while its node has a pod of the ingress controller may be down
 * without one.
 */
export const balancerServers: Check<SharedFacts> = {
    name: "balancer-servers",
    title: "every server is up on every balancer",

    findings(view) {
        const pools = remainingPools(view).filter((pool) => !(view.allowsDowntime && losesOnlyServer(view, pool)));
        const idle = mayBeDown(view) ? [] : pools.filter((pool) => isUnused(view, pool));
        return [
            ...unreachableBalancers(view),
            ...pools.flatMap(missing),
            ...pools.flatMap((pool) => (idle.includes(pool) ? [] : notServing(view, pool))),
            ...unused(idle),
        ];
    },
};

/**
 * The servers of the hosts that go down are still `ready`, so the run will not return a server to rotation that an
 * operator has taken out. Checked before anything is changed.
 */
export const serversGoingDown: Check<SharedFacts> = {
    name: "going-servers",
    title: "nobody else has taken servers of the hosts that go out of a balancer",

    findings: (view) =>
        view.balancers
            .flatMap(({ servers }) => servers)
            .filter(({ host, administrative }) => !staysUp(view, host) && administrative !== "ready")
            .flatMap(notUp),
};

function remainingPools(view: SharedFacts & PlannedDisruption): Pool[] {
    const mayListNone = (balancer: string) =>
        view.inventory.loadBalancers.some((each) => each.host === balancer && !traitsOf(each).alwaysListsServers);
    // A missing admin socket is an availability gap, which stops no run.
    return view.balancers
        .filter(({ balancer, unreachable }) => unreachable === undefined && staysUp(view, balancer))
        .filter(({ balancer, servers }) => servers.length > 0 || !mayListNone(balancer))
        .flatMap(({ balancer, servers }) => {
            const declared = settableBalancers(view.inventory).find(({ host }) => host === balancer)?.backends ?? [];
            return declared.map((backend) => ({
                balancer,
                backend,
                program: programWith(view.inventory, balancer, backend.name),
                servers: servers.filter((server) => server.backend === backend.name),
            }));
        });
}

/** The backend is down with its only server, whose pod the drain may already have evicted. */
function losesOnlyServer(view: SharedFacts & PlannedDisruption, { backend }: Pool): boolean {
    const declared = backend.purpose === "api" ? inventoryHosts(view.inventory, "control-plane") : backend.servers;
    return declared.length === 1 && declared.every(({ name }) => !staysUp(view, name));
}

function unreachableBalancers(view: SharedFacts & PlannedDisruption): Finding[] {
    return view.balancers
        .filter(({ balancer, unreachable }) => unreachable !== undefined && staysUp(view, balancer))
        .map(({ balancer, unreachable }) => {
            const { whose, expected, advice } = unreachablePhrases(view.inventory, balancer);
            const found = `${whose} servers are unknown (${unreachable})`;
            return problem({ subject: balancer, found, expected, next: advice });
        });
}

function missing({ balancer, backend, program, servers }: Pool): Finding[] {
    return backend.servers
        .filter(({ name }) => !servers.some(({ host }) => host === name))
        .map(({ name }) => drifted(balancer, `${program.name} has no server ${backend.name}/${name}`, program));
}

/** The finding for a load balancer whose servers differ from the inventory. */
export function drifted(balancer: string, found: string, { fix }: BalancerProgram): Finding {
    return problem({
        subject: balancer,
        found,
        expected: "the servers of the inventory",
        next: fix,
    });
}

/**
 * Another installer's load balancer may list every worker in a backend that only some of them serve. A gate still
 * refuses a down server that is not in the run's baseline.
 */
function mayBeDown({ inventory }: SharedFacts): boolean {
    return distributionOf(inventory).hasAvailabilityGaps;
}

/**
 * Whether no server of an ingress backend is up on any load balancer, as in a new cluster without an ingress
 * controller.
 */
function isUnused({ balancers }: SharedFacts, { backend, servers }: Pool): boolean {
    const isAbsent = ({ up, administrative }: ServerView) => !up && administrative === "ready";
    const isUpSomewhere = balancers.some((each) => each.servers.some((one) => one.backend === backend.name && one.up));
    return backend.purpose === "ingress" && servers.length > 0 && servers.every(isAbsent) && !isUpSomewhere;
}

function unused(pools: readonly Pool[]): Finding[] {
    return [...Map.groupBy(pools, ({ backend }) => backend.name)].map(([name, on]) =>
        warning({
            subject: `backend ${name}`,
            found: `no server is up on ${on.map(({ balancer }) => balancer).join(" and ")}`,
            expected: "an ingress controller on the ingress hosts",
            next: "install an ingress controller, or set endpoint.ingress: [] if you need none",
        }),
    );
}

function notServing(view: SharedFacts & PlannedDisruption, { balancer, backend, servers }: Pool): Finding[] {
    const staying = servers.filter(({ host }) => staysUp(view, host));
    const isIdle = (server: ServerView): boolean =>
        server.administrative === "ready" && hasNoPod(view.movableIngress ?? [], server);
    const spare = mayBeDown(view) ? unusedServers(view.balancers.flatMap((each) => each.servers)) : [];
    const findings = (server: ServerView): Finding[] => {
        if (isIdle(server) || isAmong(view.baseline?.downServers, server)) return [];
        const isSpare = server.administrative === "ready" && isAmong(spare, server);
        return notUp(server).map((finding) => (isSpare ? { ...finding, severity: "warning" } : finding));
    };
    if (servers.length === 0 || staying.length > 0) return staying.flatMap(findings);
    return [blocker(`${balancer} has no other ${backend.purpose} server to send requests to`, "add one")];
}

function notUp(view: ServerView): Finding[] {
    const { balancer, backend, host, purpose, administrative, up, lastCheck } = view;
    const fault = (state: string, expected: string, next: string) => [
        problem({ subject: balancer, host, found: `server ${backend}/${host} is ${state}`, expected, next }),
    ];
    if (administrative !== "ready") {
        const next = `if no maintenance is running, run \`quorate undrain ${host}\``;
        return fault(`set to ${administrative}`, "ready, unless its host is under maintenance", next);
    }
    if (up) return [];
    const pods = purpose === "ingress" ? "the backend's pods and " : "";
    const next = `check ${host}, and if it is healthy, ${pods}the network from ${balancer} to it`;
    return fault(lastCheck ? `down (${lastCheck})` : "down", "up", next);
}
