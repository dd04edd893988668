import { layoutOf } from "../../../model/hostLayout";
import { type ClusterInventory, inventoryMembers } from "../../../model/inventory";
import { profileOf } from "../../../steps/hostProfile";
import { ROTATION } from "../../../steps/keys/keyFunctions";
import type { RotationScope } from "../../../steps/rotation/rotationScripts";
import { shortList } from "../../base/shortList";
import type { ClusterPorts } from "../../ports/clusterPorts";
import { hasReached, type HostKeys, type RotationProgress } from "../../ports/rotation";
import { remediesFor } from "../../ports/distributions/distribution";
import { certifiedHosts } from "../../checks/facts/topology";
import type { RollingContext } from "../../phases/hostScope";
import { type NextStage, type RotatedHost, rotatedHosts } from "./settings";

// Why a rotation does not start, continue or finish. Each reason says what to do.

type Found = readonly (RotatedHost & HostKeys)[];

/** A host that misses a stage is locked out by the next one. @param declared with the hosts that are out of service */
export function absentProblems(declared: ClusterInventory, serving: ClusterInventory, scope: RotationScope): string[] {
    const absent = [
        ...rotatedHosts(declared, scope).map(({ name }) => name),
        ...(scope === "all" ? (declared.outOfService ?? []) : []),
    ].filter((name) => !serving.hosts.some((host) => host.name === name));
    return [...new Set(absent)].map(
        (name) =>
            `${name} is drained or out of service, and would be locked out: return it to service, or remove it from the cluster`,
    );
}

/**
 * No stage reaches a node that the inventory lacks. Only API servers have the encryption key.
 * @param declared with the hosts that are out of service
 */
export async function undeclaredProblems(
    declared: ClusterInventory,
    { nodes }: ClusterPorts,
    scope: RotationScope,
): Promise<string[]> {
    const known = new Set([...declared.hosts.map(({ name }) => name), ...(declared.outOfService ?? [])]);
    const { declareNode } = remediesFor(declared);
    const problems: string[] = [];
    for (const { name } of (await nodes.list()).filter((node) => !known.has(node.name))) {
        // A join that was interrupted leaves an API server on a node that has no role yet.
        const isAffected =
            scope === "all" ||
            (await nodes.nodeLocalPods(name)).staticPods.some((pod) => pod.startsWith("kube-system/kube-apiserver-"));
        if (isAffected)
            problems.push(
                `node ${name} is not in the inventory, and would be locked out: ${declareNode}, or reset its host and delete the node`,
            );
    }
    return problems;
}

/** The record of another rotation, as on a machine from a backup, must not count as progress in this one. */
export function strayProblems(found: Found, id: string): string[] {
    return found
        .filter(({ progress }) => progress !== undefined && progress.id !== id)
        .map(({ name }) => `${name} has the files of another rotation: delete ${ROTATION.rotation} there`);
}

/** The reasons against a new rotation, besides those that the hosts report. */
export async function startProblems(
    { inventory, ports }: RollingContext,
    found: Found,
    scope: RotationScope,
): Promise<string[]> {
    const encryption = await ports.rotation.encryptionProblems(scope);
    if (scope !== "all") return [...encryption];
    const others = "rotate only the encryption key, with --only-encryption";
    const unmanaged = inventoryMembers(inventory).filter(
        (host) =>
            !profileOf(host).hasManagedPki && (host.role !== "control-plane" || layoutOf(host).etcdUnit !== undefined),
    );
    const [first, ...rest] = found.filter(({ role }) => role === "control-plane");
    return [
        ...encryption,
        ...(certifiedHosts(inventory).some(({ role }) => role === "load-balancer")
            ? [`the load balancers terminate TLS, and cannot trust two CAs at a time: ${others}`]
            : []),
        ...unmanaged.map(({ name }) => `kubeadm does not manage the etcd member on ${name}: ${others}`),
        ...found
            .filter(({ role, caHash }) => role !== "etcd" && caHash !== inventory.caHash)
            .map(
                ({ name }) => `ca.crt on ${name} is missing, or is not this cluster's CA: copy it from a control plane`,
            ),
        ...rest
            .filter(({ identity }) => identity !== first?.identity)
            .map(
                ({ name }) =>
                    `sa.pub, front-proxy-ca.crt or etcd/ca.crt differs between ${name} and ${first?.name}: make them equal`,
            ),
    ];
}

/** Rotation starts with a snapshot, and ends with one. */
export function snapshotProblems(inventory: ClusterInventory): string[] {
    if (inventory.snapshotPolicy !== null || inventory.snapshotRecipients?.length) return [];
    const remedy = remediesFor(inventory).editKey("set `snapshots.recipients`");
    return [`the cluster takes no snapshots: ${remedy}, or pass --no-snapshot`];
}

/** Why the old keys cannot be retired yet. */
export async function finishProblems(
    { inventory, ports }: RollingContext,
    found: Found,
    { stage }: NextStage,
    progress: RotationProgress,
): Promise<string[]> {
    const keeper = found.find((host) => host.role === "control-plane" && host.progress !== undefined);
    const again = `\`quorate rotate${progress.scope === "all" ? "" : " --only-encryption"}\``;
    if (stage === "trust" || stage === "switch") {
        const uses = found.filter((host) => host.old.length > 0 && hasReached(keeper?.progress, "switched"));
        if (uses.length === 0) return [`not every host uses the new keys yet: run ${again} first`];
        return uses.map(
            ({ name, old }) =>
                `${name} still uses an old key in ${shortList(old)}: run ${again} again; if that does not replace a file, reissue it and restart what reads it; for a file of a CNI plugin, restart its DaemonSet`,
        );
    }
    if (stage === "clean" || progress.scope !== "all" || keeper === undefined) return [];
    const advice = remediesFor(inventory).fetchRotatedKeys(progress.generation);
    if (inventory.caHash !== progress.newCaHash)
        return [`quorate was given the old CA, and would be locked out: ${advice}`];
    if (!(await ports.rotation.isOwnCredentialOld(keeper.name))) return [];
    return [
        "an old key has signed the credential of your kubeconfig, which would be locked out: pass the new one with --kubeconfig",
    ];
}
