import { keepSchema } from "../../model/cluster/snapshots";
import { layoutOf } from "../../model/hostLayout";
import type { ClusterInventory, InventoryHost } from "../../model/inventory";
import { API_FLAG } from "../apiServer/apiServerScripts";
import { FIND_ETCD_TOOL } from "../etcd/etcdctlCommand";
import { loadScript } from "../hostScript";
import { maintenanceScript, OWN_SERVERS } from "../maintenanceScript";
import { ETCD_BINARY, hasDataFunction, MEMBER_PROBLEMS, memberProcess } from "../members/memberProcess";
import { shellQuote } from "../shellQuote";
import { MEMBER_WAIT_SECONDS, retentionSettings, UPLOAD_STORE } from "./snapshotScripts";

/** The snapshot script for another installer's hosts. Nothing is installed there, so it is sent with each call. */

const load = (name: string) => loadScript(__dirname, `${name}.sh`);

/** Where a control plane keeps its snapshots if there is no store. */
export const SNAPSHOT_DIRECTORY = "/var/backups/quorate";

/** How the operator reads a downloaded snapshot; the name of a file in it follows. */
export const EXTRACT_COMMAND = "age -d -i KEY NAME.tar.zst.age | zstd -d | tar -x";

/** What to do where quorate cannot restore. */
export const MANUAL_RESTORE = `restore by hand: download the snapshot with \`quorate snapshot pull\`, extract the database with \`${EXTRACT_COMMAND} etcd.db\`, stop every API server and etcd member, replace each member's data directory with the result of \`etcdutl snapshot restore etcd.db --bump-revision 1000000000 --mark-compacted\` and its own --name, --initial-cluster and --initial-advertise-peer-urls, then start etcd and the API servers`;

/** Prints the Kubernetes version of a control plane. */
export const SHOW_API_VERSION = maintenanceScript("api-version", {}, load("apiVersion"), "api_version");

/** The snapshot script for one subcommand. @param words the subcommand and its arguments */
export function uninstalledProgram(words: readonly string[], inventory: ClusterInventory, host: InventoryHost): string {
    const { clusterName, foundingId = "", versions, etcd } = inventory;
    const layout = layoutOf(host);
    const member = etcd.members.find((each) => each.host === host.name);
    const etcdProcess = memberProcess(inventory, { layout });
    const [verb = "", store = ""] = words;
    const isCreation = verb.startsWith("create");
    const isRetention = ["judged", "prune"].includes(verb);
    const settings = {
        ...etcdProcess.settings,
        cluster: clusterName,
        founding: foundingId,
        series: `${clusterName}-${foundingId.slice(0, 8)}`,
        ca_hash: inventory.caHash,
        kubernetes_version: versions.kubernetes,
        etcd_version: versions.etcd,
        host: host.name,
        member_name: member?.name ?? "",
        peer_url: member?.peerUrl ?? "",
        endpoint: layout.etcdEndpoint,
        members: member === undefined ? etcd.members.map(({ clientUrl }) => clientUrl) : [],
        has_peers: member !== undefined && etcd.members.length > 1 ? "yes" : "",
        etcd_ca: layout.etcdCaFile,
        etcd_cert: layout.etcdCertFile,
        etcd_key: layout.etcdKeyFile,
        pki: layout.pkiDirectory,
        encryption_file: layout.encryptionFile ?? "",
        recipients: inventory.snapshotRecipients ?? [],
        inventory: isCreation ? JSON.stringify(inventory) : "",
        uploads: "/var/lib/quorate/snapshots/uploads",
        manual_restore: MANUAL_RESTORE,
        patience: MEMBER_WAIT_SECONDS,
        ...(isRetention && retentionSettings(inventory.snapshotKeep ?? keepSchema.parse({}))),
        stores: [],
        proxy: [],
    };
    const parts = [
        ...["common", "stores", member === undefined ? "otherMembers" : "ownMember", "take", "inspect", "restore"],
        ...(isRetention ? ["uninstalledRetention"] : []),
        ...["prepareOwn", "apiVersion", ...(!isCreation && store.startsWith(UPLOAD_STORE) ? ["upload"] : [])],
    ];
    return maintenanceScript(
        "snapshot",
        settings,
        loadScript(`${__dirname}/../controlPlane`, "identityFiles.sh"),
        OWN_SERVERS,
        ...etcdProcess.functions,
        MEMBER_PROBLEMS,
        hasDataFunction({ layout }),
        ETCD_BINARY,
        FIND_ETCD_TOOL,
        API_FLAG,
        ...parts.map(load),
        'moment() { date -u -d "@$1" +%Y%m%dT%H%M%SZ; }',
        load("uninstalled"),
    );
}

/** Shell that runs it. The text goes through a pipe: it may be longer than an argument, and standard input is the caller's. */
export function uninstalledCall(words: readonly string[], inventory: ClusterInventory, host: InventoryHost): string {
    const program = shellQuote(uninstalledProgram(words, inventory, host));
    return `bash --norc <(printf %s ${program}) ${words.map(shellQuote).join(" ")}`;
}
