import { Duration } from "../../model/duration";
import { layoutOf } from "../../model/hostLayout";
import type { InventoryHost } from "../../model/inventory";
import { profileOf } from "../hostProfile";
import { LIBRARY_DIRECTORY, loadScript, type ShellSettings } from "../hostScript";
import { maintenanceScript, RETRY } from "../maintenanceScript";
import type { EtcdTopology } from "../members/memberProcess";
import { ADDON_LABEL } from "../network/addonObjects";
import { clientsOf, KEYS, storeOf } from "../restore/restoreFiles";
import { PUBLISH, ROTATION } from "../keys/keyFunctions";

const load = (name: string): string => loadScript(__dirname, name);

/** The stages that change a host's files, in order. */
export const STAGES = ["trust", "switch", "retire"] as const;
export type Stage = (typeof STAGES)[number];

/** Which keys are rotated: the CAs, the service account key and the encryption key, or only the last. */
export type RotationScope = "all" | "encryption";

type Host = Pick<InventoryHost, "role" | "address" | "layout">;

/** The timeout of each wait for the API. */
const API_SECONDS = 300;
/** The longest time that a script which changes the cluster's objects may take. */
export const OBJECTS_DEADLINE = Duration.seconds(API_SECONDS).times(12);

/** The host's EncryptionConfiguration; undefined if it has none. */
export function encryptionFileOf(host: Host): string | undefined {
    if (host.role !== "control-plane") return undefined;
    return profileOf(host).hasManagedEncryption ? KEYS.keys : layoutOf(host).encryptionFile;
}

const COMMON = load("common.sh");

function pathsOf(host: Host): ShellSettings {
    return { ...ROTATION, pki: layoutOf(host).pkiDirectory, encryption_file: encryptionFileOf(host) ?? "" };
}

/** Prints how far the host is in a rotation. */
export const SHOW_PROGRESS = maintenanceScript("show-rotation", ROTATION, load("progress.sh"));

/** Like {@link SHOW_PROGRESS}, followed by the reasons against a rotation, and by what still uses an old key. */
export function inspectScript(host: Host, checksAuthorities: boolean): string {
    const settings = {
        role: host.role,
        checks_authorities: checksAuthorities,
        snapshot_program: `${LIBRARY_DIRECTORY}/snapshot`,
    };
    return maintenanceScript("inspect-rotation", { ...pathsOf(host), ...settings }, load("inspect.sh"));
}

/** Creates the new keys on a control plane. Its standard input is secret. */
export function createScript(host: Host, id: string, scope: RotationScope): string {
    return maintenanceScript("create-keys", { ...pathsOf(host), id, scope }, load("create.sh"));
}

/** What each role gets of a stage. Workers get no private key, and etcd hosts only that of etcd's CA. */
const SHARE: Readonly<Record<Host["role"], readonly string[]>> = {
    "control-plane": STAGES,
    etcd: ["*/pki/etcd"],
    worker: ["*/pki/ca.crt"],
    "load-balancer": [],
};

/** On a control plane: prints the files for hosts of a role. Its output is secret. */
export function packScript(host: Host, id: string, role: Host["role"]): string {
    return maintenanceScript("pack-keys", { ...pathsOf(host), id, patterns: SHARE[role] }, load("pack.sh"));
}

/** Stores the output of {@link packScript}, from standard input. */
export function unpackScript(host: Host, id: string): string {
    return maintenanceScript("unpack-keys", { ...pathsOf(host), id }, load("unpack.sh"));
}

/** Puts the files of a stage in place, and restarts nothing. Fails if the host is at a later stage. */
export function applyScript(host: Host, id: string, stage: Stage): string {
    return maintenanceScript("apply-keys", { ...pathsOf(host), id, stage }, load("apply.sh"));
}

/** Records what the host has completed. */
export function markScript(host: Host, id: string, milestone: string): string {
    return maintenanceScript(
        "mark-rotation",
        { ...pathsOf(host), id, milestone },
        COMMON,
        'require_rotation\nnote "done" "$milestone"',
    );
}

/** Deletes the host's files of the rotation. */
export function forgetScript(host: Host, id: string): string {
    return maintenanceScript("forget-rotation", { ...pathsOf(host), id }, load("forget.sh"));
}

/**
 * On a control plane: makes the cluster's copies of the CAs equal the host's.
 * @param restartsMetrics also waits until new pods get the new CA, and restarts quorate's metrics-server
 */
export function publishScript(host: Host, id: string, restartsMetrics: boolean): string {
    return maintenanceScript(
        "publish-authorities",
        { ...pathsOf(host), id, seconds: API_SECONDS, addon_label: ADDON_LABEL },
        COMMON,
        RETRY,
        clientsOf(host),
        PUBLISH,
        'require_rotation\nretry "$seconds" 2 publish_authorities || exit 1',
        ...(restartsMetrics ? [load("restartMetrics.sh")] : []),
    );
}

/** On a control plane: reissues token Secrets, re-encrypts these resources with the named key, and compacts etcd. */
export function leaveOldKeysScript(
    topology: EtcdTopology,
    host: Host,
    id: string,
    { keyName, resources }: { readonly keyName: string; readonly resources: readonly string[] },
): string {
    const settings = { ...storeOf(topology), id, seconds: API_SECONDS, key_name: keyName, resources };
    return maintenanceScript(
        "leave-old-keys",
        { ...pathsOf(host), ...settings },
        COMMON,
        RETRY,
        clientsOf(host),
        load("leaveOldKeys.sh"),
    );
}
