import path from "node:path";
import { ensureDebianFiles } from "../../../lab/artifacts/debian";
import { ensurePrograms } from "../../../lab/programs";
import { Progress } from "../../../lab/progress";

/** The command line prefix that starts each load balancer. */
export type BalancerPrograms = Readonly<
    Record<"haproxy" | "pound" | "poundctl" | "socat", readonly [string, ...string[]]>
>;

const [LIBRARIES, LOADER] =
    process.arch === "arm64"
        ? ["usr/lib/aarch64-linux-gnu", "ld-linux-aarch64.so.1"]
        : ["usr/lib/x86_64-linux-gnu", "ld-linux-x86-64.so.2"];

/**
 * The command line that runs a binary from unpacked Debian packages with their libraries, which may be newer than this
 * machine's.
 */
export function debianProgram(root: string, file: string): readonly [string, ...string[]] {
    const libraries = [LIBRARIES, "usr/lib"].map((directory) => path.join(root, directory)).join(":");
    return [path.join(root, LIBRARIES, LOADER), "--library-path", libraries, path.join(root, file)];
}

/** HAProxy and Pound of the Debian release that lab hosts run. */
export async function balancerPrograms(): Promise<BalancerPrograms> {
    await ensurePrograms(["mmdebstrap", "unshare"], new Progress());
    const root = await ensureDebianFiles("load-balancers", ["haproxy", "pound", "socat"], new Progress());
    const program = (file: string) => debianProgram(root, file);
    return {
        haproxy: program("usr/sbin/haproxy"),
        pound: program("usr/sbin/pound"),
        poundctl: program("usr/bin/poundctl"),
        socat: program("usr/bin/socat"),
    };
}
