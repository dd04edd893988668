import { Duration } from "../../model/duration";
import { layoutOf } from "../../model/hostLayout";
import type { InventoryMember } from "../../model/inventory";
import { hostOfUrl } from "../../model/ipFamily";
import { memberUnit } from "../host/hostUnits";
import { profileOf } from "../hostProfile";
import { loadScript } from "../hostScript";
import { maintenanceScript } from "../maintenanceScript";
import { WRITE_MANIFESTS } from "../manifests/manifestScripts";
import {
    ETCD_BINARY,
    type EtcdTopology,
    hasDataFunction,
    MEMBER_SETTINGS,
    type MemberHost,
    memberProcess,
} from "../members/memberProcess";

// The host scripts of `quorate recover`, which rebuilds etcd from one surviving member.

const load = (name: string) => loadScript(__dirname, name);

/** A recovery's working directory, inside the data directory. */
const workOf = (run: string, host: MemberHost) => ({ work: `${layoutOf(host).etcdDataDirectory}/.recovery-${run}` });

/** An address as a certificate SAN. */
const asName = (address: string) => `IP:${address}`;

/** Prints what is left of a host's etcd member. For another installer's, `data-problem` and `join-problem` come first, each with any reason. */
export function inspectDataScript(topology: EtcdTopology, host: MemberHost = {}): string {
    const { settings, functions } = memberProcess(topology, host);
    const problems = profileOf(host).hasManagedMember ? [] : [load("showProblems.sh")];
    const texts = [hasDataFunction(host), ...problems, load("look.sh")];
    return maintenanceScript("look-for-data", settings, ...functions, ...texts);
}

/**
 * Prints a line that starts with `data` if the member has data. For another installer's member it checks only the data
 * directory, because an operator may have moved the manifest.
 */
export function hasDataScript(topology: EtcdTopology, host: MemberHost): string {
    if (profileOf(host).hasManagedMember) return inspectDataScript(topology);
    const settings = { data: layoutOf(host).etcdDataDirectory };
    return maintenanceScript("has-data", settings, hasDataFunction(host), "! has_data || echo data exists");
}

/** How long {@link showLastEntryScript} may take with etcd's longest election timeout, 50 s. */
export const LAST_ENTRY_TIMEOUT = Duration.parse("5m");

/** Prints the newest entry in the log of an etcd member that has no quorum. */
export function showLastEntryScript(topology: EtcdTopology, host?: MemberHost): string {
    const { settings, functions } = memberProcess(topology, host);
    return maintenanceScript("last-entry", settings, ...functions, MEMBER_SETTINGS, load("lastEntry.sh"));
}

/** Starts a member's unit that a recovery has stopped. Idempotent. */
export function startStoppedMemberScript(topology: EtcdTopology, host?: MemberHost): string {
    const { settings, functions } = memberProcess(topology, host);
    return maintenanceScript("wake-member", settings, ...functions, load("wake.sh"));
}

/** Saves copies of the etcd binaries that will read the data, and fails if the host lacks one. */
export function saveBinaryScript(topology: EtcdTopology, run: string, host: MemberHost = {}): string {
    const { settings, functions } = memberProcess(topology, host);
    const texts = [
        ETCD_BINARY,
        ...(profileOf(host).hasEtcdctl ? [] : [load("keepTools.sh")]),
        load(memberUnit(topology, host) === undefined ? "keepProgram.sh" : "linkProgram.sh"),
    ];
    return maintenanceScript("keep-program", { ...settings, ...workOf(run, host) }, ...functions, ...texts);
}

/** Prints the external etcd client URLs that an API server uses, separated by commas. */
export const SHOW_ETCD_SERVERS = maintenanceScript(
    "asked-members",
    {},
    WRITE_MANIFESTS,
    'etcd_servers_in "$(manifest_of kube-apiserver)"',
);

/**
 * Limits an API server's etcd endpoints to these, also in later renderings: lost members may boot, and form the
 * previous cluster.
 */
export function setEtcdServersScript(clientUrls: readonly string[]): string {
    const settings = { urls: clientUrls.join(",") };
    return maintenanceScript("ask-members", settings, WRITE_MANIFESTS, 'override_etcd_servers "$urls"');
}

export interface RecoveredCluster {
    /** The surviving member, which becomes the only member of the new cluster. */
    readonly own: InventoryMember;
    /** Unchanged by the recovery. */
    readonly topology: EtcdTopology;
    /** A cluster token that has never been used. */
    readonly token: string;
    /** The new cluster's first revision, unless the data already has a higher one. */
    readonly revision: number;
    /** Whether the script fails if the member has the CORRUPT alarm. */
    readonly mustBeIntact?: boolean;
}

/** Builds the data directory of a single-member cluster from all of this member's data. */
export function recoverDataScript(run: string, cluster: RecoveredCluster, host: MemberHost = {}): string {
    const { own, topology, token, revision, mustBeIntact } = cluster;
    const member = memberProcess(topology, host);
    const settings = {
        ...member.settings,
        run,
        ...workOf(run, host),
        name: own.name,
        url: own.peerUrl,
        names: ["127.0.0.1", ...topology.etcd.members.map(({ peerUrl }) => hostOfUrl(peerUrl))].map(asName).join(","),
        token,
        later: revision,
        must_be_intact: mustBeIntact ? "yes" : "",
        replay: load("replay.sh"),
    };
    return maintenanceScript("recover-data", settings, ...member.functions, load("makeData.sh"));
}
