import { hasApiServer, inventoryHosts } from "../../../model/inventory";
import { errorLine, RefusedError } from "../../base/errors";
import type { Phase } from "../../base/phase";
import { type EtcdView, isHealthyVoter } from "../../ports/etcd";
import type { StoredReplacementState } from "../../ports/replacement";
import { distributionOf } from "../../ports/distributions/distribution";
import type { HostScope, RecoveryContext } from "../hostScope";
import { corruptHosts, lackOfQuorumWithout } from "./preflight";
import { restartAsBefore, restartMember } from "./swapData";

/** The phases that replace an etcd member with a new one on the same host. Each reads from the host and from etcd what is left to do. */
type ReplaceScope = HostScope<RecoveryContext<{ readonly id: string }>>;

export interface ReplacementOptions {
    readonly host: string;
    /** Whether a healthy member may be replaced: with `--even-healthy`, or once the replacement has started. */
    readonly evenHealthy: boolean;
    /** Whether the new member may already have started, so that no other member will be stopped. */
    readonly hasNewMember: boolean;
}

/** Pure. @throws RefusedError with every reason against replacing this host's member */
export function checkReplacement({ members }: Pick<EtcdView, "members">, options: ReplacementOptions): void {
    const { host, hasNewMember, evenHealthy } = options;
    const own = members.find((member) => member.host === host);
    const others = members.filter((member) => member !== own && !isHealthyVoter(member));
    // The member stops before it is removed, so the others need a quorum without it.
    const noQuorum = hasNewMember ? "" : lackOfQuorumWithout({ members }, host);
    const isUnnecessary = own !== undefined && isHealthyVoter(own) && !evenHealthy;
    const reasons = [
        ...others.map(({ host: other, id }) => `the member ${other || id} is not a healthy voter`),
        ...(noQuorum === "" ? [] : [noQuorum]),
        ...(isUnnecessary ? ["its member is healthy"] : []),
    ];
    if (reasons.length === 0) return;
    const next = isUnnecessary
        ? "nothing was changed; if its data differs from that of the others, add --even-healthy"
        : "bring the others back, or remove dead members with `quorate etcd remove`; if quorum is permanently lost, see `quorate recover`";
    throw new RefusedError(`replacement of the etcd member of ${host}`, reasons, next);
}

function progressOf({ host, ports, settings }: ReplaceScope): Promise<StoredReplacementState> {
    return ports.replacement.storedState(host.name, settings.id);
}

const gateReplacement: Phase<ReplaceScope> = {
    name: "gate",
    purpose: "check",
    title: ({ host }) => `check that etcd has quorum without ${host.name}`,
    async run(scope) {
        const hasNewMember = (await progressOf(scope)).begun;
        const view = await scope.ports.etcd.view();
        const host = scope.host.name;
        // A resumed recovery repeats this for hosts that have already joined. Skip them, because the next host may
        // still be a learner.
        if (hasNewMember && view.members.some((member) => member.host === host && isHealthyVoter(member))) return;
        checkReplacement(view, { host, evenHealthy: true, hasNewMember });
    },
};

const stopMember: Phase<ReplaceScope> = {
    name: "stop-member",
    purpose: "control-plane",
    title: ({ host }) => `transfer leadership away from ${host.name}, and stop its member and API server`,
    isFinal: true,
    async run(scope) {
        const { host, inventory, ports, progress } = scope;
        if ((await progressOf(scope)).aside) return;
        // An API server that is not ready has no clients to wait for.
        const isImmediate =
            hasApiServer(inventory, host.name) &&
            (await ports.unreadyApiServer(host.name).catch(errorLine)) !== undefined;
        await ports.etcd.moveLeaderAway(host.name);
        await ports.restore.stop(host.name, (line) => progress.report(line), { isImmediate });
    },
    async undo(scope) {
        // Let the old member start again, in case the next phase was interrupted before it moved any data.
        await scope.ports.restore.rollBackData(scope.host.name, scope.settings.id);
        await restartMember(scope, scope.host.name);
    },
};

const setDataAside: Phase<ReplaceScope> = {
    name: "set-data-aside",
    purpose: "change",
    title: ({ host }) => `set the data of ${host.name} aside`,
    async run(scope) {
        if (!(await progressOf(scope)).aside)
            await scope.ports.replacement.setDataAside(scope.host.name, scope.settings.id);
    },
};

const removeOldMember: Phase<ReplaceScope> = {
    name: "remove-member",
    purpose: "change",
    title: ({ host }) => `remove the old member of ${host.name}`,
    async run(scope) {
        const { host, ports } = scope;
        const view = await ports.etcd.view();
        const own = view.members.find((member) => member.host === host.name);
        await leadByIntactMember(view, scope);
        // Until the new member is allowed to start, any started member is the old one. With no member, the call still
        // clears an alarm that an interrupted removal has left.
        if (own === undefined || (own.started && !(await progressOf(scope)).begun))
            await ports.etcd.removeMember(host.name);
    },
};

/** The new member gets the leader's database, so that must not be a corrupt one. */
async function leadByIntactMember(view: EtcdView, { host, ports }: ReplaceScope): Promise<void> {
    const corrupt = corruptHosts(view);
    if (view.leader === undefined || !corrupt.includes(view.leader)) return;
    const intact = view.members.find(
        (member) => isHealthyVoter(member) && ![host.name, "", ...corrupt].includes(member.host),
    );
    if (intact === undefined)
        throw new Error("every other etcd member has the alarm CORRUPT; run `quorate unlock`, and restore a snapshot");
    await ports.membership.moveLeaderTo(intact.host);
}

const addLearner: Phase<ReplaceScope> = {
    name: "add-learner",
    purpose: "change",
    title: ({ host }) => `start a new member on ${host.name} as a learner`,
    async run(scope) {
        const { host, ports } = scope;
        const own = (await ports.etcd.view()).members.find((member) => member.host === host.name);
        if (own?.started && (await progressOf(scope)).begun) return;
        await ports.replacement.begin(host.name, await ports.membership.expect(host.name));
    },
};

/** Waits for a learner to catch up. */
export const promoteLearner: Phase<HostScope<RecoveryContext<unknown>>> = {
    name: "promote",
    purpose: "change",
    title: ({ host }) => `promote the learner on ${host.name} to a voting member`,
    async run({ host, ports, progress }) {
        // This may restart the member, so it precedes the promotion. That also applies to `quorate etcd promote` after
        // an interrupted replacement.
        await ports.replacement.finishJoin(host.name);
        await ports.membership.promote(host.name, (line) => progress.report(line));
    },
};

const startServers: Phase<ReplaceScope> = {
    name: "start-api-server",
    purpose: "proof",
    title: ({ host }) => `wait until ${host.name} serves`,
    async run({ host, ports, progress }) {
        try {
            await ports.restore.start(host.name, (line) => progress.report(line));
        } catch (error) {
            // While another member is corrupt, only warn: this replacement must finish before that member can be
            // replaced.
            if (corruptHosts(await ports.etcd.view()).length === 0) throw error;
            progress.warn(
                `${errorLine(error)}; etcd refuses writes while another member is corrupt: see \`quorate status\``,
            );
        }
    },
};

/** A recovery may have taken the host out of the load balancers, or its member out of the API servers' endpoints. */
const restoreTraffic: Phase<ReplaceScope> = {
    name: "restore-api",
    purpose: "traffic",
    title: ({ host }) => `send requests to ${host.name} again`,
    async run(scope) {
        const { host, inventory, ports, progress } = scope;
        if (!hasApiServer(inventory, host.name)) return addEtcdEndpoint(scope);
        await ports.balancers.setApi(host.name, "ready").catch((error: unknown) => progress.warn(errorLine(error)));
    },
};

/** External etcd only: adds a member back to each API server's --etcd-servers, restarting one server at a time. Idempotent. */
export async function addEtcdEndpoint(scope: ReplaceScope): Promise<void> {
    const { host, inventory, ports, progress } = scope;
    if (!distributionOf(inventory).writesManifests) return;
    const report = (line: string) => progress.report(line);
    const reads = inventoryHosts(inventory, "control-plane").map(async ({ name }) => ({
        name,
        endpoints: await ports.recovery.etcdServers(name),
    }));
    const servers = (await Promise.allSettled(reads)).flatMap((read) => {
        if (read.status === "fulfilled") return [read.value];
        progress.warn(`cannot read the etcd endpoints of an API server: ${errorLine(read.reason)}`);
        return [];
    });
    if (servers.every(({ endpoints }) => endpoints.includes(host.name))) {
        // An interrupted attempt may have left the last API server stopped.
        for (const { name } of servers)
            if ((await ports.unreadyApiServer(name).catch(errorLine)) !== undefined) await restartAsBefore(scope, name);
        return;
    }
    for (const { name, endpoints } of servers) {
        if (!endpoints.includes(host.name)) {
            report(`restarting the API server of ${name} with this member as an endpoint`);
            await ports.restore.stop(name, report);
            await ports.recovery.setEtcdServers(name, [...endpoints, host.name]);
        }
        // Start the server in any case, because an interrupted attempt may have stopped it, and two must never be down
        // at once.
        await ports.restore.start(name, report);
    }
}

/** For `quorate etcd replace`, and for the other survivors of `quorate recover`. */
export const REPLACE_MEMBER = {
    away: [[gateReplacement], [stopMember]],
    change: setDataAside,
    back: [[removeOldMember], [addLearner], [promoteLearner], [startServers], [restoreTraffic]],
    rollback: "before-change",
} as const;
