import { Duration } from "../../model/duration";
import { inventoryHosts } from "../../model/inventory";
import { errorLine } from "../base/errorLine";
import { RefusedError } from "../base/refusedError";
import { untilOrLast } from "../base/until";
import { isHealthyVoter } from "../cluster/etcd";
import { needsEveryMember } from "../cluster/outages";
import type { HostScope } from "./hostScope";

// Another host can fail during the drain or the SIGTERM delay that follows a gate. These checks repeat only what keeps the API up,
// right before the step that would take it down.

type Scope = Pick<HostScope, "action" | "host" | "inventory" | "outages" | "ports" | "progress">;

/** Outlasts an etcd election. */
const DEADLINE = Duration.seconds(15);

/** @throws RefusedError if the cluster has other API servers, and none of them is ready */
export async function requireOtherApiServer(scope: Scope): Promise<void> {
    const { host, inventory, ports, outages } = scope;
    const others = inventoryHosts(inventory, "control-plane").filter(({ name }) => name !== host.name);
    // A host removal and a repair have no `outages`, and rules of their own.
    if (outages === undefined || others.length === 0) return;
    const requireReady = async ({ name }: { readonly name: string }): Promise<string> => {
        const why = await ports.hosts.unreadyApiServer(name);
        if (why !== "") throw new Error(why);
        return "";
    };
    const none = `no other API server is ready; check ${others.map(({ name }) => name).join(" and ")}`;
    await refuseLasting(scope, () => Promise.any(others.map(requireReady)).catch(() => none));
}

/** @throws RefusedError if etcd would lose quorum without this host's member, unless the plan has announced that */
export async function requireQuorumWithout(scope: Scope): Promise<void> {
    const { host, inventory, ports } = scope;
    if (needsEveryMember(inventory)) return;
    await refuseLasting(scope, async () => {
        const voters = (await ports.etcd.view()).members.filter(({ learner }) => !learner);
        const others = voters.filter((member) => member.host !== host.name);
        if (others.filter(isHealthyVoter).length * 2 > voters.length) return "";
        const failed = others.filter((member) => !isHealthyVoter(member)).map((member) => member.host || member.id);
        return `etcd would lose quorum, because these members have failed: ${failed.join(", ")}`;
    });
}

/** @param observe returns the problem, or an empty string */
async function refuseLasting({ action, host, ports, progress }: Scope, observe: () => Promise<string>): Promise<void> {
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
