import { hasOwnCni } from "../../../model/cluster/network";
import { Duration } from "../../../model/duration";
import { Version } from "../../../model/version";
import { initialCluster, inService, inventoryNodes, type ClusterInventory } from "../../../model/inventory";
import { renderInventoryRecord } from "../../../steps/cluster/inventoryRecord";
import { renderHostScript } from "../../../steps/hostScript";
import { DELETE_DATABASES } from "../../../steps/restore/databaseScripts";
import {
    acquireLockScript,
    exchangeDataScript,
    holdApiServerScript,
    rollBackDataScript,
    keepNodesScript,
    markDrainedScript,
    podNetworkScript,
    readKeysScript,
    recreateNodesScript,
    REGISTER_DEADLINE,
    releaseScript,
    restoreNodesScript,
    settleScript,
    showRestoresScript,
    showSavedScript,
    waitForLeadersScript,
    writeKeysScript,
} from "../../../steps/restore/restoreScripts";
import { revisionBump } from "../../ports/recoveryPorts";
import type { RestoreChanges, RestoreReadings, RestoreSource } from "../../ports/restore";
import type { Report } from "../../ports/report";
import { errorLine } from "../../base/errors";
import { distributionOf, remediesFor } from "../../ports/distributions/distribution";
import { RemoteError, type Remote } from "../ssh/remote";
import { carryOver, type RestoredStore } from "./carryOver";
import { decryptOnce, makeExternalData, previousData, snapshotExternalData, requireDatabase } from "./externalEtcdData";
import { openHostScripts, type HostScripts } from "./hostScripts";
import { serverChanges } from "./serverChanges";
import { byNode, lockText, parseLock, parseNewer, parseRestored, parseStoredState } from "./restoreOutput";
import { SnapshotCaller, type SnapshotCallerOptions } from "./snapshotCaller";
import { decryptOn } from "./snapshotProgram";
import { stopApiServerScript } from "../../../steps/apiServer/apiServerScripts";
import { keepingNodeReady } from "../../../steps/kubelet/nodeLeaseScripts";
import {
    writeOwnObjectsScript,
    FORGET_KEYS,
    installKeysScript,
    keysOnlyScript,
    saveOwnObjectsScript,
    RENEW_DEADLINE,
    renewSecretsScript,
    WAIT_FOR_TOKENS,
} from "../../../steps/restore/otherClusterScripts";
import { STOP } from "./apiServerStop";
import { openEtcdMaintenance } from "../etcd/maintenanceControl";

const SHORT = Duration.seconds(30);
/** For queries that read or copy all keys, and for steps that wait for API servers. */
const LONG = Duration.parse("10m");

/** The steps of a restore on control planes and etcd hosts, over SSH alone. */
export function openRestoreControl(remote: Remote, options: SnapshotCallerOptions): RestoreReadings & RestoreChanges {
    const { inventory } = options;
    const caller = new SnapshotCaller(remote, options);
    const scripts = openHostScripts(remote, inventory, SHORT);
    const { run, change, perform, detach, at } = scripts;
    const isExternal = inventory.etcd.topology === "external";
    const { restore, snapshots, hasStack } = distributionOf(inventory);
    const hosts = { caller, scripts, inventory };
    const deleteDatabase = (host: string) => perform(host, DELETE_DATABASES, "deleting the decrypted database");
    return {
        storedState: async (host) =>
            parseStoredState(
                await run(host, showRestoresScript(at(host)), "reading the host lock and restore state"),
                host,
            ),
        newerThan: async (host, revision) => parseNewer(await caller.query(host, ["newer", String(revision)], LONG)),
        async kubernetesVersion(host) {
            return Version.parse((await run(host, restore.versionScript, "reading its Kubernetes version")).trim())
                .bare;
        },
        async formerRevision(host, id) {
            if (snapshots.areInstalled) return (await previousData(scripts, host, id)).revision;
            return Number(/"revision":(\d+)/.exec(await caller.query(host, ["former_revision", id], LONG))?.[1] ?? 0);
        },
        snapshotOfFormer: (host, id, report) =>
            (isExternal
                ? snapshotExternalData(hosts, host, id, report)
                : caller.watch(host, ["create_former", id], report)
            ).then((name) => name.trim()),
        async claim(host, claim, instead) {
            const script = acquireLockScript(lockText(claim), instead === undefined ? "" : lockText(instead));
            const currentLock = parseLock(await run(host, script, "acquiring the host lock"), host);
            if (currentLock === undefined)
                throw new RemoteError(host, "the host lock could not be written; check its disk");
            return currentLock;
        },
        release: (host, claim) => perform(host, releaseScript(lockText(claim), claim.id), "releasing the host lock"),
        markDrained: (host, isDrained) =>
            perform(host, markDrainedScript(isDrained), "recording the state of its load balancer backend"),
        keepNodes: async (host, id) =>
            perform(host, keepNodesScript(id, at(host)), "saving the state of nodes, users and Jobs", LONG),
        holdServer: async (host) => perform(host, holdApiServerScript(at(host)), "holding the API server's manifest"),
        async carryOver(servers, id, revision) {
            const files = await Promise.all(
                servers.map((host) => run(host, showSavedScript(id), "reading the saved state")),
            );
            const host = at(servers[0] ?? "");
            // The objects may have secrets in their environment variables.
            const exec = (script: string, what: string, stdin?: string) =>
                scripts.secretly(host.name, script, what, stdin, LONG);
            const store: RestoredStore = {
                saved: files.find((text) => text !== "") ?? "",
                revision,
                read: (prefixes) => exec(readKeysScript(inventory, prefixes, host), "reading the restored objects"),
                write: (lines) => exec(writeKeysScript(inventory, host), "changing the restored objects", lines),
            };
            return carryOver(store, id, options.clock.now());
        },
        makeData: (host, source, report) =>
            isExternal
                ? makeExternalData(hosts, host, source, report)
                : makeData(caller, inventory, host, source, report),
        async stageKeys(host, source, report) {
            await decryptOnce(caller, host, source, report);
            // The members copy the database only from the snapshot's own host.
            if (host !== source.place.host) await deleteDatabase(host);
        },
        deleteDatabase,
        exchangeData: async (host, id) =>
            perform(host, exchangeDataScript(inventory, id, at(host)), "swapping etcd's data directory"),
        rollBackData: async (host, id) =>
            perform(host, rollBackDataScript(inventory, id, at(host)), "rolling back etcd's data directory"),
        ...serverChanges(scripts, inventory, openEtcdMaintenance(remote, inventory)),
        async settle(host, id, revision, absent) {
            const stdout = await run(
                host,
                settleScript(inventory, id, revision, at(host), absent),
                "reconciling the restored cluster",
                LONG,
            );
            if (hasStack)
                await run(host, renderHostScript(renderInventoryRecord(inventory)), "storing the inventory", LONG);
            return parseRestored(stdout);
        },
        restoreNodes: (host, id, unknown, report) => restoreNodes(scripts, inventory, host, id, unknown, report),
        async waitForLeaders(host) {
            const what = "waiting for the scheduler and the controller manager";
            return (await run(host, waitForLeadersScript(at(host)), what, LONG)).match(/\S+/g) ?? [];
        },
        saveOwnObjects: async (host, id, keysOnly) =>
            perform(
                host,
                keysOnly ? keysOnlyScript(id) : saveOwnObjectsScript(inventory, id),
                "saving this cluster's nodes and system objects",
                LONG,
            ),
        installKeys: (host, id) =>
            perform(host, installKeysScript(id), "installing the other cluster's encryption keys"),
        async writeOwnObjects(host, id, revision) {
            // A detached step, so that it is awaited even if the connection breaks. Otherwise it could keep running
            // after a rollback, and write into the cluster's own data.
            await change(host, {
                unit: "quorate-adopt-own",
                script: writeOwnObjectsScript(inventory, id, revision),
                what: "restoring this cluster's nodes and system objects",
                deadline: LONG,
            });
        },
        renewSecrets: async (host, revision, id) =>
            detach(host, {
                unit: "quorate-renew-secrets",
                script: renewSecretsScript(inventory, revision, id),
                what: "re-encrypting Secrets",
                deadline: RENEW_DEADLINE,
            }),
        async waitForTokens(host) {
            const empty = await run(host, WAIT_FOR_TOKENS, "waiting for new service account tokens", LONG);
            return empty.match(/\S+/g) ?? [];
        },
        async stopServer(host, report) {
            const script = keepingNodeReady(inventory, host, stopApiServerScript([]));
            await change(host, { ...STOP, script }, report);
        },
        removeKeys: (host) => perform(host, FORGET_KEYS, "removing the other cluster's encryption keys"),
    };
}

/** A node's host that fails is reported, and does not stop the restore. */
async function restoreNodes(
    { run, at }: HostScripts,
    inventory: ClusterInventory,
    host: string,
    id: string,
    unknown: readonly string[],
    report: Report,
): Promise<void> {
    for (const name of inventory.outOfService ?? [])
        report(`${name} is out of service; skipped. When it is back, ${remediesFor(inventory).resyncNode}`);
    const nodes = inventoryNodes(inService(inventory)).map(({ name }) => name);
    const tryOn = (node: string, script: string, what: string) =>
        run(node, script, what, LONG).catch((error: unknown) => {
            report(errorLine(error));
            return undefined;
        });
    const recreated = byNode(await run(host, recreateNodesScript(id, at(host)), "recreating nodes", LONG), "recreated");
    const restarted = nodes.filter((node) => unknown.includes(node) || recreated.has(node));
    const results = await Promise.all(
        restarted.map((node) => tryOn(node, "systemctl restart kubelet", "restarting kubelet")),
    );
    const notRestarted = restarted.filter((_, index) => results[index] === undefined);
    const starting = restarted.filter((node) => !notRestarted.includes(node));
    const script = restoreNodesScript(id, starting, notRestarted, at(host));
    const stdout = await run(host, script, "restoring node labels, taints and cordons", REGISTER_DEADLINE);
    for (const [node, previous] of byNode(stdout, "absent"))
        report(
            `${node} registers when its kubelet starts${previous && `; then set its labels and taints again: ${previous}`}`,
        );
    const networks = [...byNode(stdout, "network")].filter(
        ([node]) => nodes.includes(node) && !notRestarted.includes(node),
    );
    if (hasOwnCni(inventory)) {
        const names = networks.map(([node]) => node).join(", ");
        if (names !== "") report(`Nodes were recreated; restart the pods of your CNI plugin on ${names}`);
        return;
    }
    await Promise.all(
        networks.map(async ([node, subnet]) => {
            const result = await tryOn(node, podNetworkScript(subnet), "checking the pod network");
            if (result?.includes("rebuilt")) report(`${node}: pod network rebuilt for its new subnet ${subnet}`);
        }),
    );
}

async function makeData(
    caller: SnapshotCaller,
    inventory: ClusterInventory,
    host: string,
    source: RestoreSource,
    report: Report,
): Promise<void> {
    const { id, snapshot, token, fromOther, absent } = source;
    const bump = String(revisionBump(id, snapshot.database.revision));
    const words = [id, token, initialCluster(inventory, absent), bump, ...(fromOther ? ["other"] : [])];
    const output = await decryptOn(caller, { ...source, host, purpose: "restore", report }, words);
    const found = /^sha256 (\S+)$/m.exec(output)?.[1];
    if (found !== undefined) requireDatabase(host, snapshot, found);
}
