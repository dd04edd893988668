import { Cidr } from "../../model/address";
import { Duration } from "../../model/duration";
import { layoutOf } from "../../model/hostLayout";
import type { ClusterInventory } from "../../model/inventory";
import { QUORATE_REMEDIES } from "../../model/remedies";
import { cutTo } from "../base/cutTo";
import { valueOf } from "./facts/queryResult";
import type { ClusterFacts, Observation } from "./facts/clusterFacts";
import { problem, warning, type Check, type Finding } from "../base/check";

/** After a boot, sandboxes fail until the pod network is up. */
const STUCK_AFTER = Duration.parse("1m");
/** The kubelet throttles a repeated event to one in five minutes. */
const EVENT_MAX_AGE = Duration.parse("10m");
const MESSAGE_COLUMNS = 300;

/** Pods can start on every node. A node with a broken pod network stays Ready. */
export const podStartup: Check<Observation> = {
    name: "pod-startup",
    title: "pods can start on every node",

    findings({ inventory, facts }) {
        const broken = brokenNetworks(facts);
        const stuck = stuckPods(inventory, facts).filter(
            ({ subject }) => !broken.some((other) => other.subject === subject),
        );
        return [...broken, ...stuck];
    },
};

/** A Node that registers again has lost flannel's annotations, and may get another podCIDR while its bridge keeps the old address. */
function brokenNetworks({ podBridges, kubernetes }: ClusterFacts): Finding[] {
    return Object.entries(podBridges).flatMap(([node, answer]) => {
        const broken = (cause: string, expected: string) =>
            problem({
                subject: node,
                found: `its pod network is broken: ${cause}`,
                expected,
                next: QUORATE_REMEDIES.resyncNode,
            });
        const podCidr = valueOf(kubernetes)?.podCidrs[node];
        const stale = podCidr && valueOf(answer)?.find((address) => !Cidr.parse(podCidr).contains(address));
        if (stale) return broken(`the bridge cni0 has ${stale}`, `an address in the node's podCIDR ${podCidr}`);
        if (!valueOf(kubernetes)?.withoutFlannel.includes(node)) return [];
        return broken("the Node lacks flannel's annotations", `routes to ${podCidr} on the other nodes`);
    });
}

function stuckPods({ hosts }: ClusterInventory, { sandboxFailures, kubernetes, observedAt }: ClusterFacts): Finding[] {
    if (!sandboxFailures.answered) {
        const found = `cannot check whether pods start (${sandboxFailures.why})`;
        const next = "check that the kubeconfig may list pods and events";
        const expected = "a list of pending pods";
        return kubernetes.answered ? [warning({ subject: "Kubernetes", found, expected, next })] : [];
    }
    const age = (moment: Date) => observedAt.getTime() - moment.getTime();
    const stuck = sandboxFailures.value.filter(
        ({ since, failedAt }) => age(since) > STUCK_AFTER.milliseconds && age(failedAt) < EVENT_MAX_AGE.milliseconds,
    );
    return [...Map.groupBy(stuck, ({ node }) => node)].flatMap(([node, [first, ...others]]) => {
        if (first === undefined) return [];
        const pods = others.length === 0 ? `${first.pod} is` : `${first.pod} and ${others.length} more are`;
        const reason = cutTo(first.message.replace(/\s+/g, " "), MESSAGE_COLUMNS);
        const { runtimeUnit } = layoutOf(hosts.find(({ name }) => name === node) ?? {});
        return problem({
            subject: node,
            found: `pods cannot start: ${pods} stuck in ContainerCreating (${reason})`,
            expected: `a pod sandbox within ${STUCK_AFTER}`,
            next: `check the node's CNI plugin, and read \`journalctl -u ${runtimeUnit}\` on the host`,
        });
    });
}
