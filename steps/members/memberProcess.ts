import { type HostLayout, layoutOf } from "../../model/hostLayout";
import type { ClusterInventory } from "../../model/inventory";
import { SETTINGS_DIRECTORY } from "../controlPlane/componentFiles";
import { ETCD_INITIAL_CLUSTER_FILE, ETCD_HELD, ETCD_UNIT } from "../etcd/etcdUnit";
import { memberUnit } from "../host/hostUnits";
import { profileOf } from "../hostProfile";
import { loadScript, type ShellSettings } from "../hostScript";
import { END_SERVERS, OWN_SERVERS, RETRY } from "../maintenanceScript";

const load = (name: string) => loadScript(__dirname, name);

/** The part of the inventory that a script needs to find a host's etcd member. */
export type EtcdTopology = Pick<ClusterInventory, "etcd">;

/**
 * How to start, stop and block a host's etcd member. Each way of running a member (static pod or systemd unit)
 * implements the same shell functions: `has_member`, `member_runs`, `may_start`, `forbid_start`, `allow_start`,
 * `start_member`, `has_begun`, `end_member`, `restart_member`, `follow_member` and `member_config`. Scripts must use
 * these to touch its process or data.
 */
export interface MemberProcess {
    readonly settings: ShellSettings;
    readonly functions: readonly string[];
}

/** A member's data directory. */
export const MEMBER = { data: "/var/lib/etcd" };

/** Stacked etcd: a static pod on a control plane. */
export const AS_POD: MemberProcess = {
    settings: {
        manifest: "/etc/kubernetes/manifests/etcd.yaml",
        // The manifest is parked here while the member must not start.
        kept: `${SETTINGS_DIRECTORY}/etcd-manifest.yaml`,
    },
    functions: [RETRY, OWN_SERVERS, END_SERVERS, load("asPod.sh")],
};

/** External etcd: a systemd unit on a dedicated host. */
export const AS_UNIT: MemberProcess = {
    settings: { unit: ETCD_UNIT, held: ETCD_HELD, beginning: ETCD_INITIAL_CLUSTER_FILE },
    functions: [RETRY, load("asUnit.sh")],
};

/** A static pod that another installer has set up. Its manifest is parked outside /etc. */
export const AS_OTHER_POD: MemberProcess = {
    settings: {
        ...AS_POD.settings,
        kept: "/var/lib/quorate/etcd-manifest.yaml",
        beginning: "/etc/kubernetes/manifests/quorate-etcd-learner.yaml",
    },
    functions: [...AS_POD.functions, load("parkOutside.sh")],
};

/** A unit that another installer has set up. */
const asOtherUnit = (unit: string): MemberProcess => ({
    settings: {
        unit,
        held: "/var/lib/quorate/etcd-held",
        beginning: "/var/lib/quorate/etcd-beginning",
        drop_in: `/etc/systemd/system/${unit.replace(/\.service$/, "")}.service.d/zz-quorate.conf`,
    },
    functions: [...AS_UNIT.functions, load("withDropIn.sh")],
});

/** A host, which has a layout if another installer has set it up. */
export interface MemberHost {
    readonly layout?: HostLayout | undefined;
}

/** How a host's member runs. Its settings include `data`. */
export function memberProcess(topology: EtcdTopology, host: MemberHost = {}): MemberProcess {
    const unit = memberUnit(topology, host);
    const [pod, asUnit] = profileOf(host).hasManagedMember ? [AS_POD, () => AS_UNIT] : [AS_OTHER_POD, asOtherUnit];
    const { settings, functions } = unit === undefined ? pod : asUnit(unit);
    return { settings: { data: layoutOf(host).etcdDataDirectory, ...settings }, functions };
}

/** The shell function `member_setting`. Needs the functions of {@link memberProcess}. */
export const MEMBER_SETTINGS = load("memberSettings.sh");

/** The shell functions `member_setting`, `data_problem` and `join_problem`. */
export const MEMBER_PROBLEMS = load("memberProblems.sh");

/** The function `has_data`; needs `data`. quorate's own members never start an empty cluster. */
export function hasDataFunction(host: MemberHost): string {
    return profileOf(host).hasManagedMember ? 'has_data() { [ -e "$data/member/snap/db" ]; }' : load("hasData.sh");
}

/** The functions `own_etcd` and `copy_etcd_from_image`; need `OWN_SERVERS` and the settings of `AS_POD`. */
export const ETCD_BINARY = load("etcdBinary.sh");

/** The shell function `hold_member`. Needs the functions of {@link memberProcess}. */
export const HOLD_MEMBER = load("hold.sh");
