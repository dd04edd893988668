import { ensureDebianFiles } from "../../../lab/artifacts/debian";
import { ensurePrograms } from "../../../lab/programs";
import { Progress } from "../../../lab/progress";
import { debianProgram } from "../steps/balancerPrograms";

/** promtool of the lab's Debian release. It is not installed, because older releases package it with a server that starts itself. */
export async function promtool() {
    await ensurePrograms(["mmdebstrap", "unshare"], new Progress());
    return debianProgram(await ensureDebianFiles("promtool", ["promtool"], new Progress()), "usr/bin/promtool");
}
