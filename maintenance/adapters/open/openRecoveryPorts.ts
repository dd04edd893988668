import { Duration } from "../../../model/duration";
import type { ClusterInventory } from "../../../model/inventory";
import { StoredFormatError } from "../../../model/storedFormat";
import { systemClock } from "../../base/clock";
import { lockableHosts, type RecoveryPorts, servingHosts } from "../../ports/recoveryPorts";
import type { StoredRestoreState } from "../../ports/restore";
import { openEtcdControl } from "../etcd/etcdControl";
import { hasCorruptAlarm } from "../etcd/etcdOutput";
import { EMPTY_CLUSTER, openClusterEtcd } from "../etcd/emptyCluster";
import { openMembership } from "../etcd/membershipControl";
import { openEtcdMaintenance } from "../etcd/maintenanceControl";
import { unreadyApiServer } from "../host/apiServerOnHost";
import { openCertificateControl } from "../host/certificateControl";
import { openDriftControl } from "../host/driftControl";
import { openRecovery } from "../host/recoveryControl";
import { openReplacement } from "../host/replacementControl";
import { openRestoreControl } from "../host/restoreControl";
import { openSnapshots } from "../host/snapshotProgram";
import { openAccessOverSsh } from "../kubernetes/client/accessOverSsh";
import { openApiCaller } from "../kubernetes/client/apiCaller";
import { openDrainStore, openRunLease } from "../kubernetes/runRecords";
import { inventoryHost } from "../ssh/inventoryHost";
import { type Remote, type Tunnels, UnreachableError } from "../ssh/remote";
import { endpointPorts } from "../loadBalancers/endpoint";

const API_TIMEOUT = Duration.seconds(10);

/** Opens the real ports for recovery and restore. @param timeout for one short command */
export function openRecoveryPorts(
    ssh: Remote & Tunnels,
    inventory: ClusterInventory,
    timeout: Duration,
): RecoveryPorts {
    const unreachable = new Map<string, UnreachableError>();
    const remote: Remote & Tunnels = {
        exec(host, command, options) {
            const error = unreachable.get(host.name);
            return error === undefined ? ssh.exec(host, command, options) : Promise.reject(error);
        },
        connect: (host, port) => ssh.connect(host, port),
        close: () => ssh.close(),
    };
    const clock = systemClock;
    const etcd = openClusterEtcd(remote, inventory);
    const ports: RecoveryPorts = {
        clock,
        etcd: openEtcdControl(etcd, inventory, clock),
        membership: openMembership(etcd, inventory, clock),
        etcdMaintenance: openEtcdMaintenance(remote, inventory),
        restore: openRestoreControl(remote, { inventory, clock, timeout }),
        replacement: openReplacement(remote, inventory),
        recovery: openRecovery(remote, inventory),
        snapshots: openSnapshots(remote, { inventory, clock, timeout }),
        balancers: endpointPorts({ remote, inventory, clock }).balancers,
        drift: openDriftControl(remote, inventory),
        certificates: openCertificateControl(remote, { inventory, clock }),
        async memberStatus(host) {
            const status = await etcd.status(inventoryHost(inventory, host));
            return { ...status, isCorrupt: hasCorruptAlarm(status) };
        },
        async unreadyApiServer(name) {
            const host = inventoryHost(inventory, name);
            // The API server of an empty cluster must provide neither the Lease nor the state of the nodes.
            const why = await unreadyApiServer(remote, host);
            return why ?? ((await etcd.runsEmptyCluster(host)) ? EMPTY_CLUSTER : undefined);
        },
        async survey() {
            unreachable.clear();
            const hosts = lockableHosts(inventory);
            const answers = await Promise.allSettled(hosts.map((host) => ports.restore.storedState(host)));
            const survey = { storedState: new Map<string, StoredRestoreState>(), failures: new Map<string, unknown>() };
            answers.forEach((answer, index) => {
                const host = hosts[index] ?? "";
                if (answer.status === "fulfilled") return void survey.storedState.set(host, answer.value);
                if (answer.reason instanceof StoredFormatError) throw answer.reason;
                if (answer.reason instanceof UnreachableError) unreachable.set(host, answer.reason);
                survey.failures.set(host, answer.reason);
            });
            return survey;
        },
        async lease() {
            const opened = await openApi();
            return opened && { store: openRunLease(opened.api), close: opened.close };
        },
        async drains() {
            const opened = await openApi().catch(() => undefined);
            if (opened === undefined) return {};
            return openDrainStore(opened.api)
                .read()
                .catch(() => ({}))
                .finally(opened.close);
        },
    };
    async function openApi() {
        const [first, ...others] = (await servingHosts(inventory, ports)).map((host) => inventoryHost(inventory, host));
        if (first === undefined) return undefined;
        const access = await openAccessOverSsh(remote, [first, ...others]);
        return { api: openApiCaller(access, access.forwards, API_TIMEOUT), close: () => access.close() };
    }
    return ports;
}
