import type { ClusterConfig } from "../../model/clusterConfig";
import type { ConfigProblem } from "../../model/configError";
import { Version } from "../../model/version";
import { CATALOGUE_DATE, completeVersions, pinCommand } from "./catalogue";
import { minorOf } from "./newestVersions";

type Versions = Pick<ClusterConfig["versions"], "kubernetes" | "etcd" | "containerd" | "runc">;

/** A defect of the releases from `from` up to `fixedIn`, which need not be in the catalogue. */
interface KnownDefect {
    readonly component: keyof Versions;
    readonly from: string;
    readonly fixedIn: string;
    readonly effect: string;
}

const RUNC_CRASH = "can crash on Linux 6.17 to 7.1 with cgroup v2";

/** From the projects' release notes. A new default does not replace an entry: existing clusters keep their versions. */
const KNOWN_DEFECTS: readonly KnownDefect[] = [
    {
        component: "containerd",
        from: "2.3.0",
        fixedIn: "2.3.9",
        effect: "lacks security fixes, such as for CVE-2026-53490",
    },
    { component: "runc", from: "1.3.0", fixedIn: "1.4.4", effect: RUNC_CRASH },
    { component: "runc", from: "1.5.0", fixedIn: "1.5.2", effect: RUNC_CRASH },
];

/** A warning for each version with a known defect, and for each minor version that is newer than this quorate. */
export function versionWarnings({ versions }: { readonly versions: Versions }, stack?: string): ConfigProblem[] {
    return [...defects(versions, stack), ...unknownMinors(versions)];
}

function defects(versions: Versions, stack: string | undefined): ConfigProblem[] {
    return KNOWN_DEFECTS.flatMap(({ component, from, fixedIn, effect }) => {
        const declared = versions[component];
        if (declared.compare(Version.parse(from)) < 0 || declared.compare(Version.parse(fixedIn)) >= 0) return [];
        const choice = minorOf(declared.bare) === minorOf(fixedIn) ? component : `${component}=${minorOf(fixedIn)}`;
        const message = `${declared.bare} ${effect}; get ${fixedIn} or newer with ${pinCommand(choice, stack)}`;
        return [{ path: `versions.${component}`, message }];
    });
}

/** quorate renders the flags and configuration files of these components. */
function unknownMinors(versions: Versions): ConfigProblem[] {
    return (["kubernetes", "etcd", "containerd"] as const).flatMap((component) => {
        const [declared, [newest = ""]] = [versions[component], completeVersions(component)];
        const [minor, known] = [minorOf(declared.bare), minorOf(newest)];
        if (minor === known || declared.compare(Version.parse(newest)) < 0) return [];
        const message =
            `this quorate does not know ${minor}, so its settings and upgrade checks may not fit; its catalogue, ` +
            `dated ${CATALOGUE_DATE}, ends at ${known}. Update quorate, or try ${minor} on a test cluster first`;
        return [{ path: `versions.${component}`, message }];
    });
}
