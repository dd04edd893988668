import { type ClusterConfig, type HostConfig, etcdHosts, hostsWithRole } from "../../model/clusterConfig";
import { certificatesIn } from "../../model/caCertificates";
import type { SnapshotsConfig, SnapshotStore } from "../../model/cluster/snapshots";
import type { ClusterInventory } from "../../model/inventory";
import { PORTS } from "../../model/ports";
import type { SnapshotSecrets } from "../../model/snapshotSecrets";
import { SETTINGS_DIRECTORY } from "../controlPlane/componentFiles";
import { type HostScript, LIBRARY_DIRECTORY, loadScript, renderSettings } from "../hostScript";
import { OWN_SERVERS } from "../maintenanceScript";
import { AS_POD, ETCD_BINARY, type EtcdTopology } from "../members/memberProcess";
import { proxyEnvironment } from "../proxy";
import { shellQuote } from "../shellQuote";
import { KEY_PREFIX } from "../keys/keyFunctions";

/** The script on control planes that takes snapshots. `quorate snapshot` calls it, too. */
export const SNAPSHOT_PROGRAM = `${LIBRARY_DIRECTORY}/snapshot`;

const STATE_DIRECTORY = "/var/lib/quorate/snapshots";
/** The result of a host's last check, for `quorate status`. */
export const SNAPSHOT_STATE = `${STATE_DIRECTORY}/state`;

/** The file with the SFTP servers' host keys. */
const KNOWN_HOSTS = `${STATE_DIRECTORY}/known_hosts`;

/** The interval of a host's checks, and the delay before the next host takes over a missed snapshot. */
const CHECK_SECONDS = 300;
/** How long to wait for a member to come up, as after a boot. */
export const MEMBER_WAIT_SECONDS = 120;

/** The script's parts, for stacked or external etcd. */
const partsOf = (hasMember: boolean) => [
    "common",
    "hostKeys",
    "stores",
    "uploadMarker",
    "retention",
    hasMember ? "ownMember" : "otherMembers",
    "take",
    "report",
    "inspect",
    "restore",
    ...[hasMember ? "prepareOwn" : "prepareOthers", "encryptionKeys", "restoreKeys", "main"],
];

/** What a cluster's snapshots need besides its configuration. */
export interface SnapshotContext {
    /** Included in every snapshot. */
    readonly inventory: ClusterInventory;
    /** Whether any store or webhook has credentials, which another step installs. */
    readonly hasCredentials: boolean;
}

/** The step that schedules snapshots on a control plane. */
export function renderSnapshots(
    config: ClusterConfig,
    host: HostConfig,
    { inventory, hasCredentials }: SnapshotContext,
): HostScript {
    return {
        step: "snapshots",
        hasBaseline: true,
        settings: { metrics: config.snapshots.metricsDirectory, has_credentials: hasCredentials },
        files: [
            { path: `${STATE_DIRECTORY}/inventory.json`, mode: "0600", content: JSON.stringify(inventory, null, 2) },
            { path: KNOWN_HOSTS, mode: "0600", content: knownHosts(config.snapshots) },
            ...privateCas(config.snapshots).map(({ name, pem }) => ({
                path: `${STATE_DIRECTORY}/ca-${name}.crt`,
                mode: "0600",
                content: pem,
            })),
            { path: SNAPSHOT_PROGRAM, mode: "0755", content: program(config, host, inventory) },
            { path: "/etc/systemd/system/quorate-snapshot.service", mode: "0644", content: SERVICE },
            { path: "/etc/systemd/system/quorate-snapshot.timer", mode: "0644", content: timer(placeOf(config, host)) },
        ],
        body: loadScript(__dirname, "install.sh"),
    };
}

/**
 * Shell to run before the snapshot script starts a temporary etcd. Until their next `pulumi up`, hosts may have an
 * older script that runs the binary of the oldest process named etcd, which could belong to a pod. This overrides that
 * script's `pgrep` to return the host's own member.
 */
const PIN_ETCD_PROCESS = [
    "# quorate: snapshot inspected",
    OWN_SERVERS,
    ETCD_BINARY,
    `pgrep() { if [ "$*" = "-o -x etcd" ]; then own_etcd; else command pgrep "$@"; fi; }`,
    "export -f pgrep own_etcd own_servers",
].join("\n");

const load = (name: string) => loadScript(__dirname, `${name}.sh`);

/** The prefix of a store on the host itself, for a snapshot that quorate uploads. The upload's purpose follows it. */
export const UPLOAD_STORE = "upload:";

/** The API servers' EncryptionConfiguration on a control plane. */
const ENCRYPTION_FILE = `${SETTINGS_DIRECTORY}/encryption.yaml`;

/** Shell that prints a fingerprint of each key in {@link ENCRYPTION_FILE}, and no secret; `rotated` if a rotation wrote it. */
export function keyFingerprintsScript(): string {
    const rotated = `! grep -qs 'name: ${KEY_PREFIX}' ${ENCRYPTION_FILE} || echo rotated`;
    return `set -o pipefail\n${load("encryptionKeys")}\n${rotated}\nkey_fingerprints ${ENCRYPTION_FILE}`;
}

/**
 * Shell that calls a host's snapshot script. A host has the script of its last `pulumi up`, which cannot be run during an outage, so a
 * call that uploads or decrypts a snapshot brings the current version of the functions that it needs.
 */
export function snapshotCall(words: readonly string[], { etcd }: EtcdTopology): string {
    const isExternal = etcd.topology === "external";
    const [verb, store] = words;
    const call = [SNAPSHOT_PROGRAM, ...words].map(shellQuote).join(" ");
    const parts = [
        ...(verb === "inspected" || verb === "prepare" ? ["encryptionKeys", "restoreKeys"] : []),
        ...(store?.startsWith(UPLOAD_STORE) ? ["upload"] : []),
        ...(isExternal && verb === "prepare" ? ["prepareOthers"] : []),
        ...(isExternal && verb === "create_former" ? ["uploadedData"] : []),
    ];
    if (parts.length === 0) return call;
    // Load the installed script without its last line, which would run it.
    const script = [`source <(sed '$d' "$0")`, ...parts.map(load), 'main "$@"'].join("\n");
    return [...(verb === "inspected" ? [PIN_ETCD_PROCESS] : []), `bash --norc -c ${shellQuote(script)} ${call}`].join(
        "\n",
    );
}

/** The step that installs the credentials of stores and the webhook, which it reads from `credentialsInput`. */
export function renderSnapshotCredentials(): HostScript {
    return { step: "snapshot-credentials", body: loadScript(__dirname, "credentials.sh") };
}

/** The standard input of that step. Secret. */
export function credentialsInput({ stores }: SnapshotsConfig, secrets: SnapshotSecrets): string {
    const webhook = secrets.webhook === undefined ? "" : `url = "${secrets.webhook}"`;
    return `${webhook}\n${renderStoresConfig(stores, secrets)}`;
}

/** The hosts that take snapshots: control planes, which have the other files that a restore needs. */
export function snapshotHosts(config: ClusterConfig): readonly HostConfig[] {
    return hostsWithRole(config, "control-plane");
}

/** The host's position among the snapshot hosts. */
function placeOf(config: ClusterConfig, host: HostConfig): number {
    return snapshotHosts(config).indexOf(host);
}

/** The member URLs for a host without its own member, rotated by its position. */
function otherMembers(config: ClusterConfig, host: HostConfig): readonly string[] {
    const urls = etcdHosts(config).map(({ address }) => `https://${address}:${PORTS.etcdClient}`);
    const first = placeOf(config, host) % urls.length;
    return [...urls.slice(first), ...urls.slice(0, first)];
}

function program(config: ClusterConfig, host: HostConfig, inventory: ClusterInventory): string {
    const { interval, keep, metricsDirectory, recipients, stores } = config.snapshots;
    const { foundingId = "", caHash } = inventory;
    const hasMember = etcdHosts(config).includes(host);
    const settings = renderSettings({
        cluster: config.name,
        founding: foundingId,
        // Unique among clusters with the same name, including earlier ones.
        series: `${config.name}-${foundingId.slice(0, 8)}`,
        ca_hash: caHash,
        kubernetes_version: inventory.versions.kubernetes,
        etcd_version: inventory.versions.etcd,
        host: host.name,
        ...(hasMember
            ? { endpoint: `https://127.0.0.1:${PORTS.etcdClient}`, ...AS_POD.settings }
            : { members: otherMembers(config, host) }),
        data: "/var/lib/etcd",
        interval: interval.wholeSeconds,
        place: placeOf(config, host),
        // Without a shared store, each host takes its own snapshots, and waits for no other.
        stagger: stores.length > 0 ? CHECK_SECONDS : 0,
        patience: MEMBER_WAIT_SECONDS,
        recipients,
        stores: stores.map(({ name }) => name),
        folders: stores.map(folderOf),
        stores_with_ca: privateCas(config.snapshots).map(({ name }) => name),
        ...retentionSettings(keep),
        metrics: metricsDirectory,
        proxy: proxyEnvironment(config),
    });
    const identityFiles = loadScript(`${__dirname}/../controlPlane`, "identityFiles.sh");
    const parts = partsOf(hasMember).map(load);
    const shared = [identityFiles, ...(hasMember ? [OWN_SERVERS, ETCD_BINARY] : [])];
    return ["#!/bin/bash", ...settings, ...shared, ...parts].join("\n");
}

/** The store's path, after its name in rclone's notation. */
function folderOf(store: SnapshotStore): string {
    return store.kind === "s3" ? store.bucket : store.directory;
}

function privateCas({ stores }: SnapshotsConfig): readonly { name: string; pem: string }[] {
    return stores.flatMap((store) =>
        store.kind === "s3" && store.ca !== undefined
            ? [{ name: store.name, pem: certificatesIn(store.ca).join("") }]
            : [],
    );
}

/** In the notation of sshd(8), "SSH_KNOWN_HOSTS FILE FORMAT". */
function knownHosts({ stores }: SnapshotsConfig): string {
    return stores
        .flatMap((store) => (store.kind === "sftp" ? [store] : []))
        .map(({ host, port, hostKey }) => `[${host}]:${port} ${hostKey.split(" ", 2).join(" ")}\n`)
        .join("");
}

const SERVICE = `[Unit]
Description=Take an etcd snapshot if one is due

[Service]
Type=oneshot
ExecStart=${SNAPSHOT_PROGRAM} look
Environment=HOME=/root
TimeoutStartSec=4h
`;

/** The timers are staggered, so that each control plane sees what the previous one has uploaded. */
const timer = (place: number) => `[Unit]
Description=Check whether an etcd snapshot is due

[Timer]
OnActiveSec=${10 + place * 30}s
OnUnitInactiveSec=${CHECK_SECONDS}s
AccuracySec=1s

[Install]
WantedBy=timers.target
`;

/** The settings of retention.sh. */
export function retentionSettings(keep: ClusterConfig["snapshots"]["keep"]): Record<string, number> {
    return {
        keep_last: keep.last,
        keep_hourly: keep.hourly,
        keep_daily: keep.daily,
        keep_weekly: keep.weekly,
        keep_on_demand: keep.onDemand,
    };
}

/** rclone's configuration of all stores (rclone.org/s3, rclone.org/sftp). Secret. */
function renderStoresConfig(stores: readonly SnapshotStore[], { stores: secrets = {} }: SnapshotSecrets): string {
    return stores
        .map((store) => {
            const secret = (secrets[store.name] ?? "").trim();
            const options = store.kind === "s3" ? s3(store, secret) : sftp(store, secret);
            const lines = Object.entries(options).map(([key, value]) => `${key} = ${value}\n`);
            return `[${store.name}]\n${lines.join("")}`;
        })
        .join("\n");
}

function s3({ endpoint, region, accessKeyId }: Extract<SnapshotStore, { kind: "s3" }>, secret: string) {
    return {
        type: "s3",
        provider: "Other",
        endpoint,
        region,
        access_key_id: accessKeyId,
        secret_access_key: secret,
        // Self-hosted stores seldom have a DNS name for each bucket.
        force_path_style: true,
        // The credentials may allow only object access.
        no_check_bucket: true,
    };
}

function sftp({ host, port, user, hostKey }: Extract<SnapshotStore, { kind: "sftp" }>, privateKey: string) {
    const [keyType] = hostKey.split(" ");
    return {
        type: "sftp",
        host,
        port,
        user,
        key_pem: privateKey.replaceAll(/\r?\n/g, "\\n"),
        known_hosts_file: KNOWN_HOSTS,
        // Asks for the pinned one of the server's keys. Older versions of rclone ignore this; see hostKeys.sh.
        host_key_algorithms: keyType === "ssh-rsa" ? "rsa-sha2-512 rsa-sha2-256 ssh-rsa" : keyType,
        // The server need not allow commands, because every upload is read back anyway.
        disable_hashcheck: true,
        shell_type: "none",
        set_modtime: false,
    };
}
