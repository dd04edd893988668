import type { HostLayout } from "../../model/hostLayout";
import { loadScript } from "../hostScript";
import { maintenanceScript } from "../maintenanceScript";
import { hasDataFunction, MEMBER_SETTINGS, memberProcess } from "../members/memberProcess";
import { SNAPSHOT_DIRECTORY } from "../snapshot/uninstalledProgram";

/** Prints how a host is set up; see describe.sh. @param peer an IPv4 address; the host's address towards it is printed too */
export function describeScript(peer = ""): string {
    return maintenanceScript("describe-host", { peer }, loadScript(__dirname, "describe.sh"));
}

/** Prints a control plane's layout, from its static pod manifests. */
export const DESCRIBE_MANIFESTS = maintenanceScript(
    "describe-manifests",
    { snapshots: SNAPSHOT_DIRECTORY },
    loadScript(__dirname, "describeManifests.sh"),
);

/** Prints etcd's member list, also without quorum; see listMembers.sh. */
export function listMembersScript(layout: HostLayout): string {
    const { settings, functions } = memberProcess({ etcd: { topology: "stacked", members: [] } }, { layout });
    const texts = [MEMBER_SETTINGS, hasDataFunction({ layout }), loadScript(__dirname, "listMembers.sh")];
    return maintenanceScript("list-members", settings, ...functions, ...texts);
}

/** Prints a line for each IPv4 address of each name, in the resolver's order: the name, a tab and the address. @param seconds for each name */
export function resolveScript(names: readonly string[], seconds: number): string {
    const lookUp = `timeout "$seconds" getent ahostsv4 -- "$name" | awk -v name="$name" '!seen[$1]++ { print name "\\t" $1 }'`;
    return maintenanceScript("resolve", { names, seconds }, `for name in "\${names[@]}"; do ${lookUp}; done`);
}
