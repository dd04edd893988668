import type { PackageState } from "../../ports/hosts";
import { linesOf, parseAutomaticReboots } from "./releaseOutput";

/** Reads showState.sh. */
export function parsePackageState(output: string): PackageState {
    return {
        staleServices: linesOf(output, "stale"),
        unconfigured: linesOf(output, "unconfigured").map((line) => line.replace(/ .*/, "")),
        bootFaults: linesOf(output, "boot"),
        automaticReboots: parseAutomaticReboots(output),
    };
}
