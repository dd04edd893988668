import { Duration } from "../../../model/duration";
import type { ClusterInventory } from "../../../model/inventory";
import { memberUnit } from "../../../steps/host/hostUnits";
import {
    setEtcdServersScript,
    saveBinaryScript,
    LAST_ENTRY_TIMEOUT,
    inspectDataScript,
    recoverDataScript,
    SHOW_ETCD_SERVERS,
    showLastEntryScript,
    startStoppedMemberScript,
} from "../../../steps/recover/recoverScripts";
import { forgetApiServersScript } from "../../../steps/restore/restoreScripts";
import type { Recovery } from "../../ports/recovery";
import { revisionBump } from "../../ports/recoveryPorts";
import type { Remote } from "../ssh/remote";
import { openHostScripts } from "./hostScripts";

const SHORT = Duration.seconds(30);
/** For mounting an image, or reading many keys. */
const LONG = Duration.parse("3m");
/** A database is copied, read and written several times. */
const DATA_DEADLINE = Duration.parse("4h");

const VARINT = "(?:[89a-f].)*[0-7].";
/** The metadata record of etcd's write-ahead log, as protobuf in hex: its type, checksum, length, member ID and cluster ID. */
const WAL_METADATA = new RegExp(`^wal 080110${VARINT}1a..08${VARINT}10(${VARINT})`, "m");

/** Recovers etcd on the hosts that have its members, over SSH alone. */
export function openRecovery(remote: Remote, inventory: ClusterInventory): Recovery {
    const { run, change, perform, at } = openHostScripts(remote, inventory, SHORT);
    const { members } = inventory.etcd;
    return {
        async remains(host) {
            const output = await run(host, inspectDataScript(inventory, at(host)), "checking for etcd data");
            const [, size, free] = /^data (\d+) +(\d+)$/m.exec(output) ?? [];
            const clusterId = WAL_METADATA.exec(output)?.[1];
            const data =
                size === undefined
                    ? undefined
                    : { size: Number(size), free: Number(free), ...(clusterId && { clusterId }) };
            const [dataProblem, joinProblem] = [/^data-problem (.+)$/m, /^join-problem (.+)$/m].map(
                (line) => line.exec(output)?.[1],
            );
            return { isMember: /^member$/m.test(output), data, dataProblem, joinProblem };
        },
        async lastEntry(host) {
            const script = showLastEntryScript(inventory, at(host));
            const output = await run(host, script, "reading the last entry of etcd's log", LAST_ENTRY_TIMEOUT);
            const [, term, index] = /^last (\d+) (\d+)$/m.exec(output) ?? [];
            return term === undefined ? undefined : { term: Number(term), index: Number(index) };
        },
        async startStopped(host) {
            // Only a systemd unit needs this. A static pod starts when kubelet restarts by itself.
            if (memberUnit(inventory, at(host)) !== undefined)
                await run(host, startStoppedMemberScript(inventory, at(host)), "starting etcd");
        },
        saveBinary: async (host, id) =>
            perform(host, saveBinaryScript(inventory, id, at(host)), "saving the etcd binary", LONG),
        async makeData(host, id, report, how) {
            const own = members.find((member) => member.host === host);
            if (own === undefined) throw new Error(`${host} has no etcd member in the inventory`);
            const step = {
                unit: "quorate-recover-data",
                script: recoverDataScript(
                    id,
                    {
                        own,
                        topology: inventory,
                        token: `recovered-${id}`,
                        revision: revisionBump(id, 0),
                        mustBeIntact: how?.mustBeIntact === true,
                    },
                    at(host),
                ),
                what: "rebuilding the data directory from its etcd member's data",
                deadline: DATA_DEADLINE,
            };
            await change(host, step, report);
        },
        async etcdServers(host) {
            const urls = (await run(host, SHOW_ETCD_SERVERS, "reading its API server's --etcd-servers"))
                .trim()
                .split(",");
            return members.filter(({ clientUrl }) => urls.includes(clientUrl)).map((member) => member.host);
        },
        async setEtcdServers(host, hosts) {
            // In the inventory's order, as `pulumi up` writes them.
            const urls = members.filter((member) => hosts.includes(member.host)).map(({ clientUrl }) => clientUrl);
            await run(host, setEtcdServersScript(urls), "setting its API server's --etcd-servers");
        },
        async removeOtherApiServers(host, hosts) {
            const addresses = hosts.map((name) => at(name).address);
            await run(
                host,
                forgetApiServersScript(addresses, at(host)),
                "removing the addresses of lost API servers",
                LONG,
            );
        },
    };
}
