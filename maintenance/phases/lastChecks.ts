import { Duration } from "../../model/duration";
import { inventoryHosts } from "../../model/inventory";
import { errorLine, RefusedError } from "../base/errors";
import { untilOrLast } from "../base/until";
import { isHealthyVoter } from "../ports/etcd";
import { needsEveryMember } from "../ports/outages";
import { lackOfQuorumWithout } from "./etcd/preflight";
import type { HostScope } from "./hostScope";

// Another host can fail during the drain or the SIGTERM delay that follows a gate. These checks repeat only what keeps the API up,
// right before the step that would take it down.

type Scope = Pick<HostScope, "action" | "host" | "inventory" | "outages" | "ports" | "progress">;

/** Outlasts an etcd election. */
const DEADLINE = Duration.seconds(15);

/** Whether the API server of another control plane is ready. Returns as soon as one is. */
export function isOtherApiServerReady(context: Pick<Scope, "host" | "inventory" | "ports">): Promise<boolean> {
    const requireReady = async (name: string): Promise<boolean> => {
        const why = await context.ports.hosts.unreadyApiServer(name);
        if (why !== undefined) throw new Error(why);
        return true;
    };
    return Promise.any(otherControlPlanes(context).map(requireReady)).catch(() => false);
}

/** @throws RefusedError if the cluster has other API servers, and none of them is ready */
export async function requireOtherApiServer(scope: Scope): Promise<void> {
    const others = otherControlPlanes(scope);
    // Skip host removals and repairs, which have no `outages` and apply their own rules.
    if (scope.outages === undefined || others.length === 0) return;
    const none = `no other API server is ready; check ${others.join(" and ")}`;
    await refuseIfPersistent(scope, async () => ((await isOtherApiServerReady(scope)) ? "" : none));
}

/** @throws RefusedError if etcd would lose quorum without this host's member, unless the plan has announced that */
export async function requireQuorumWithout(scope: Scope): Promise<void> {
    const { host, inventory, ports } = scope;
    if (needsEveryMember(inventory)) return;
    await refuseIfPersistent(scope, async () => {
        const view = await ports.etcd.view();
        if (lackOfQuorumWithout(view, host.name) === "") return "";
        const failed = view.members.filter((each) => each.host !== host.name && !each.learner && !isHealthyVoter(each));
        return `etcd would lose quorum, because these members have failed: ${failed.map((each) => each.host || each.id).join(", ")}`;
    });
}

function otherControlPlanes({ host, inventory }: Pick<Scope, "host" | "inventory">): string[] {
    return inventoryHosts(inventory, "control-plane").flatMap(({ name }) => (name === host.name ? [] : name));
}

/** @param observe returns the problem, or an empty string */
async function refuseIfPersistent(
    { action, host, ports, progress }: Scope,
    observe: () => Promise<string>,
): Promise<void> {
    const problem = await untilOrLast({
        deadline: DEADLINE,
        clock: ports.clock,
        observe: () => observe().catch(errorLine),
        satisfied: (found) => found === "",
        describe: String,
        report: (line) => progress.report(line),
    });
    if (problem !== "")
        throw new RefusedError(`${action.noun} of ${host.name}`, [problem], "fix this, then run `quorate resume`");
}
