import type { ClusterConfig } from "../../model/clusterConfig";
import type { ConfigProblem } from "../../model/configError";
import { Version } from "../../model/version";
import type { Component } from "./downloads";

/** A release in the catalogue that fixes a vulnerability of a default version. */
interface SecurityFix {
    readonly component: Exclude<Component, "pause">;
    readonly fixedIn: string;
    readonly advisory: string;
}

/** A new default does not replace an entry: existing clusters keep their recorded versions. */
export const SECURITY_FIXES: readonly SecurityFix[] = [
    { component: "containerd", fixedIn: "2.3.5", advisory: "CVE-2026-53495" },
];

/** A warning for each version that lacks a listed fix of its own minor version. */
export function securityWarnings({ versions }: Pick<ClusterConfig, "versions">): ConfigProblem[] {
    return SECURITY_FIXES.flatMap(({ component, fixedIn, advisory }) => {
        const [declared, fixed] = [versions[component], Version.parse(fixedIn)];
        if (declared.major !== fixed.major || declared.minor !== fixed.minor || declared.compare(fixed) >= 0) return [];
        const message =
            `${declared.bare} lacks security fixes, such as for ${advisory}; write ${fixedIn} or newer, ` +
            "and on an existing cluster run `quorate upgrade` after `pulumi up`";
        return [{ path: `versions.${component}`, message }];
    });
}
