import type { InventoryHandWritten, InventoryHost } from "../../../../model/inventory";
import type { AvailabilityGap } from "../../../ports/gaps";
import type { ScriptDescription } from "../../host/described";
import {
    backendsOf,
    configuredServers,
    enabledServers,
    find,
    frontendsOf,
    type HaproxySetup,
    leadsTo,
    readsHttp,
    type Resolver,
    type Section,
    valueAfter,
} from "../haproxy/haproxySetup";
import {
    commonPriority,
    type KeepalivedSetup,
    named,
    OWNER_PRIORITY,
    settingLines,
    takesVipBack,
} from "../keepalived/keepalivedSetup";
import { hasServerAddress } from "../haproxy/runtimeSocket";
import type { NodeFinder } from "../serverNodes";
import { checkDirectives, checksReadyz, readyzLines, readyzObstacle } from "../haproxy/readyzCheck";
import { apiTracking, seconds, slowCheck } from "./checkGaps";
import { below, INDENT, reload, within } from "./gapEdits";

// Finds availability gaps in hand-written HAProxy and keepalived configurations: settings that make requests fail
// during maintenance. Each gap comes with its fix.

/** A hand-written load balancer as it runs now. */
export interface BalancerSetup {
    readonly balancer: InventoryHandWritten;
    readonly haproxy: HaproxySetup | undefined;
    readonly keepalived: KeepalivedSetup | undefined;
    /** Resolves the host names in HAProxy's configuration. */
    readonly resolve: Resolver;
    /** The results of trying a /readyz health check on the backends that have none ({@link withoutReadyz}). */
    readonly readyz: ScriptDescription;
}

/** The gaps of the load balancers. Pure. */
export function balancerGaps(setups: readonly BalancerSetup[]): AvailabilityGap[] {
    const all = setups.flatMap(({ keepalived }) => keepalived ?? []);
    const gaps = setups.flatMap(({ balancer, haproxy, keepalived, resolve, readyz }) => [
        haproxy && adminSocket(balancer, haproxy),
        haproxy && readyzCheck(balancer, haproxy, resolve, readyz),
        haproxy && slowCheck(balancer.host, haproxy, declared(balancer, haproxy, "api")),
        haproxy && keepalived && idleClose(balancer, haproxy),
        haproxy && keepalived && apiTracking(balancer, haproxy, keepalived),
        ...(keepalived ? [preemption(balancer, keepalived, all), ...forwarding(balancer, keepalived)] : []),
    ]);
    return gaps.filter((gap) => gap !== undefined);
}

/** Servers that HAProxy has on these nodes, by any address or by name, and that the cluster file lacks. */
export async function unlistedServers(
    { balancer, haproxy, resolve }: BalancerSetup,
    nodes: readonly Pick<InventoryHost, "name" | "address">[],
    findNodes: NodeFinder,
): Promise<AvailabilityGap[]> {
    const backends = (haproxy ? backendsOf(haproxy) : []).map((backend) => {
        const listed = balancer.backends.find(({ name }) => name === backend.name)?.servers ?? [];
        const isListed = (address: string) =>
            listed.some((each) => each.name === address || hasServerAddress(each, address));
        return {
            name: backend.name,
            unlisted: enabledServers(backend, resolve)
                .map(({ address }) => address)
                .filter((each) => !isListed(each)),
        };
    });
    const owners = await findNodes(backends.flatMap(({ unlisted }) => unlisted));
    return backends.flatMap((backend) => {
        const found = backend.unlisted.map((address) => owners.get(address) ?? address);
        const affects = nodes.map(({ name }) => name).filter((name) => found.includes(name));
        if (affects.length === 0) return [];
        const problem = `the cluster file lacks servers of HAProxy's backend ${backend.name}, so quorate does not drain them`;
        const next = "run `quorate discover --save FILE`";
        return [{ id: "unlisted-server", hosts: [balancer.host], affects, problem, edits: [], next }];
    });
}

/** Seconds until HAProxy takes an API server out that fails its checks. */
export function noticeSeconds({ balancer, haproxy }: BalancerSetup): number {
    const servers = haproxy ? declared(balancer, haproxy, "api").flatMap(configuredServers) : [];
    const times = servers.map(
        ({ options }) => seconds(valueAfter(options, "inter"), 2) * (Number(valueAfter(options, "fall")) || 3),
    );
    return Math.ceil(Math.max(0, ...times));
}

function declared({ backends }: InventoryHandWritten, haproxy: HaproxySetup, wanted: "api" | "ingress"): Section[] {
    return backendsOf(haproxy).filter((section) =>
        backends.some(({ name, purpose }) => name === section.name && purpose === wanted),
    );
}

function serversOf({ backends }: InventoryHandWritten, wanted?: "api"): string[] {
    const chosen = backends.filter(({ purpose }) => purpose === (wanted ?? purpose));
    return chosen.flatMap(({ servers }) => servers.map(({ name }) => name));
}

function adminSocket(balancer: InventoryHandWritten, haproxy: HaproxySetup): AvailabilityGap | undefined {
    const { adminSocket, isSocketConfigured, hasSocketClient, hasStateDirectory, sections, supervisor } = haproxy;
    const global = sections.find(({ kind }) => kind === "global")?.header;
    if (adminSocket !== undefined) return undefined;
    const line = `stats socket ${hasStateDirectory ? "/var/lib/haproxy/admin.sock" : "/run/haproxy.sock"} mode 600 level admin`;
    const edit = global
        ? below(global, [], [line])
        : { file: sections[0]?.header.file ?? "haproxy.cfg", remove: [], add: ["global", INDENT + line] };
    return {
        id: "admin-socket",
        hosts: [balancer.host],
        affects: [balancer.host, ...serversOf(balancer)],
        problem:
            "HAProxy has no usable admin socket, so quorate cannot drain servers: requests on open connections " +
            "fail when their server or load balancer stops, and new ones may until a health check notices",
        edits: isSocketConfigured ? [] : [edit],
        ...(!hasSocketClient && { install: "socat" }),
        next: reload("HAProxy", supervisor),
    };
}

/** The API backends whose configuration does not check /readyz. */
export function withoutReadyz(balancer: InventoryHandWritten, haproxy: HaproxySetup): Section[] {
    return declared(balancer, haproxy, "api").filter((backend) => !checksReadyz(backend));
}

function readyzCheck(
    balancer: InventoryHandWritten,
    haproxy: HaproxySetup,
    resolve: Resolver,
    tried: ScriptDescription,
): AvailabilityGap | undefined {
    const blind = withoutReadyz(balancer, haproxy);
    const isUnloaded = declared(balancer, haproxy, "api").some(({ hasNonHttpCheck }) => hasNonHttpCheck);
    if (blind.length === 0 && !isUnloaded) return undefined;
    const obstacle =
        blind.length > 0
            ? readyzObstacle(blind, resolve, tried)
            : { next: `HAProxy has not loaded the check in its file; ${reload("HAProxy", haproxy.supervisor)}` };
    const edit = (backend: Section) => below(backend.header, checkDirectives(backend.own), readyzLines(backend));
    return {
        id: "readyz-check",
        hosts: [balancer.host],
        affects: serversOf(balancer, "api"),
        problem:
            "HAProxy does not check /readyz, so it sends requests to an API server that is starting or shutting " +
            "down, unless that server is drained; a restart of HAProxy forgets drains",
        edits: obstacle ? [] : blind.map(edit),
        ...(obstacle ?? { next: reload("HAProxy", haproxy.supervisor) }),
    };
}

function idleClose(balancer: InventoryHandWritten, haproxy: HaproxySetup): AvailabilityGap | undefined {
    const ingress = declared(balancer, haproxy, "ingress");
    const closing = frontendsOf(haproxy)
        .filter((frontend) => readsHttp(frontend) && ingress.some((backend) => leadsTo(frontend, backend)))
        .filter(({ effective }) => find(effective, "option", "idle-close-on-response").length === 0);
    if (closing.length === 0) return undefined;
    return {
        id: "idle-close",
        hosts: [balancer.host],
        affects: [balancer.host],
        problem:
            "HAProxy closes idle HTTP connections without notice after the VIP has moved, so a request that is " +
            "sent at that moment fails",
        edits: closing.map(({ header }) => below(header, [], ["option idle-close-on-response"])),
        next: reload("HAProxy", haproxy.supervisor),
    };
}

/**
 * The gap of a keepalived that takes the VIP back when it starts. With weighted checks, the fix is equal priorities
 * instead of `nopreempt`. Removing the weights would leave the VIP without an owner whenever a check fails on every
 * host, as an API check does during a restore.
 */
export function preemption(
    { host }: { readonly host: string },
    keepalived: KeepalivedSetup,
    all: readonly KeepalivedSetup[],
): AvailabilityGap | undefined {
    if (!takesVipBack(keepalived, all)) return undefined;
    const { instance, state, priority, hasWeights, supervisor } = keepalived;
    const own = (keyword: string) => settingLines(instance, keyword);
    const wanted = hasWeights ? commonPriority(all) : Math.min(priority, OWNER_PRIORITY - 1);
    const remove = [
        ...(state === "MASTER" ? own("state") : []),
        ...(priority === wanted ? [] : own("priority")),
        ...own(hasWeights ? "nopreempt" : "preempt"),
    ];
    const add = [
        ...(state === "MASTER" ? ["state BACKUP"] : []),
        ...(priority === wanted ? [] : [`priority ${wanted}`]),
        ...(hasWeights || named(instance.children, "nopreempt").length > 0 ? [] : ["nopreempt"]),
    ];
    const edits = within(instance, remove, add).filter((edit) => edit.remove.length + edit.add.length > 0);
    const unloaded =
        edits.length > 0
            ? ""
            : "; if the gap remains, remove the `preempt` that a variable or a conditional include adds";
    const why = hasWeights
        ? "; every host needs the same priority, because with nopreempt a weighted check cannot move the VIP"
        : "";
    return {
        id: "nopreempt",
        hosts: [host],
        affects: [host],
        problem: "keepalived can take the VIP back when it starts, which resets every connection through the VIP",
        edits,
        next: reload("keepalived", supervisor) + why + unloaded,
    };
}

/** What keeps connections from surviving a move of the VIP. */
export function forwarding({ host }: { readonly host: string }, keepalived: KeepalivedSetup): AvailabilityGap[] {
    const { hasNft, otherAddresses, supervisor } = keepalived;
    const here = { hosts: [host], affects: [host], edits: [] };
    const gaps = [
        !hasNft && {
            ...here,
            id: "nftables",
            problem: "nft is missing, so open connections cannot be forwarded and are reset when the VIP moves",
            install: "nftables",
            next: "leave the nftables service disabled; quorate needs only the command",
        },
        supervisor.kind === "other" && {
            ...here,
            id: "keepalived-supervisor",
            problem: "neither systemd nor kubelet runs keepalived, so quorate cannot move the VIP before a reboot",
            next: "run keepalived as a systemd unit, then run `quorate discover --save FILE`",
        },
        otherAddresses.length > 0 && {
            ...here,
            id: "other-vips",
            problem: `keepalived also manages ${otherAddresses.join(", ")}; connections there are reset when it stops`,
            next: "quorate preserves connections only to the endpoint's address",
        },
    ];
    return gaps.filter((gap) => gap !== false);
}
