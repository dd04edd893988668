import { Duration } from "../../model/duration";
import { layoutOf } from "../../model/hostLayout";
import { type ApiServerHost, KUBELET_RETURN } from "../apiServer/apiServerScripts";
import { memberUnit } from "../host/hostUnits";
import { loadScript } from "../hostScript";
import { maintenanceScript } from "../maintenanceScript";
import { layoutClients } from "./layoutClients";
import { type EtcdTopology, HOLD_MEMBER, type MemberHost, memberProcess } from "./memberProcess";

const load = (name: string) => loadScript(__dirname, name);

/**
 * Fails if the disk has no space for a new member next to the old one's data.
 * @param size the other members' database size; 0 if unknown
 */
export function checkDiskSpaceScript(size: number, host: MemberHost = {}): string {
    return maintenanceScript("check-room", { data: layoutOf(host).etcdDataDirectory, size }, load("room.sh"));
}

/** Moves the data directory of a stopped member aside. @param run the ID of the replacement's run */
export function setDataAsideScript(topology: EtcdTopology, run: string, host?: MemberHost): string {
    const { settings, functions } = memberProcess(topology, host);
    return maintenanceScript("lay-aside", { ...settings, run }, ...functions, HOLD_MEMBER, load("layAside.sh"));
}

/** Starts a new member on the host. @param members all members, in the format of `--initial-cluster` */
export function startNewMemberScript(topology: EtcdTopology, members: string, host: MemberHost = {}): string {
    const { settings, functions } = memberProcess(topology, host);
    const text = load(memberUnit(topology, host) === undefined ? "beginPod.sh" : "beginUnit.sh");
    return maintenanceScript("begin-member", { ...settings, members }, ...functions, text);
}

/** The new member must first receive the whole database. */
export const SYNC_DEADLINE = Duration.parse("15m");
const RESTART_DEADLINE = Duration.parse("3m");
/** The longest time that {@link finishJoinScript} may take. */
export const FINISH_JOIN_DEADLINE = SYNC_DEADLINE.plus(RESTART_DEADLINE.times(3));

/** On another installer's host: waits until the new member has caught up, and removes what {@link startNewMemberScript} has added. */
export function finishJoinScript(topology: EtcdTopology, host: ApiServerHost): string {
    const { settings, functions } = memberProcess(topology, host);
    const waits = { seconds: SYNC_DEADLINE.wholeSeconds, restart_seconds: RESTART_DEADLINE.wholeSeconds };
    return maintenanceScript(
        "finish-join",
        { ...settings, ...waits, kubelet_return: KUBELET_RETURN },
        ...functions,
        layoutClients(host),
        load("finishJoin.sh"),
    );
}

/** Prints the progress of a member's replacement. */
export function showReplacementScript(topology: EtcdTopology, run: string, host?: MemberHost): string {
    const { settings, functions } = memberProcess(topology, host);
    return maintenanceScript("show-replacement", { ...settings, run }, ...functions, load("traces.sh"));
}
