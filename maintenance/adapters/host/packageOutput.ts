import type { PackageState } from "../../cluster/hosts";
import type { PackageUpdates } from "../../cluster/releases";
import { linesOf } from "./releaseOutput";

/** Reads the list of packages.sh. */
export function parseUpdates(output: string): PackageUpdates {
    return { names: output.split("\n").filter((line) => /^\S+$/.test(line)), warnings: linesOf(output, "warning") };
}

/** Reads showState.sh. */
export function parsePackageState(output: string): PackageState {
    return {
        staleServices: linesOf(output, "stale"),
        unconfigured: linesOf(output, "unconfigured").map((line) => line.replace(/ .*/, "")),
        bootFaults: linesOf(output, "boot"),
    };
}
