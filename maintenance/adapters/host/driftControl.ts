import { Duration } from "../../../model/duration";
import type { ClusterInventory } from "../../../model/inventory";
import { COMPARE, reconcileScript } from "../../../steps/drift/driftScripts";
import { errorLine } from "../../base/errors";
import type { Comparison, Drift, DriftControl } from "../../ports/recoveryPorts";
import type { Remote } from "../ssh/remote";
import { openHostScripts } from "./hostScripts";

const COMPARE_TIMEOUT = Duration.parse("2m");
/** A step may install packages. */
const REPAIR_DEADLINE = Duration.parse("45m");

/** Queries the API through the cluster's endpoint, which admin.conf names in every topology. */
const READYZ = "timeout 5 kubectl --kubeconfig /etc/kubernetes/admin.conf get --raw /readyz";

/** Detects and repairs drift on hosts, over SSH. */
export function openDriftControl(remote: Remote, inventory: ClusterInventory): DriftControl {
    const { run, change } = openHostScripts(remote, inventory, COMPARE_TIMEOUT);
    return {
        compare: (host) =>
            run(host, COMPARE, "comparing it with its baseline").then(
                (output) => parseComparison(host, output),
                (error: unknown) => ({ drift: [], unknown: [errorLine(error)] }),
            ),
        reachesApi: (host) =>
            run(host, READYZ, "checking the API's endpoint", Duration.seconds(10)).then(
                () => true,
                () => false,
            ),
        async repair(host, drift, report) {
            const steps = drift.flatMap(({ step }) => step ?? []);
            const units = drift.filter(({ kind }) => kind === "unit").map(({ name }) => name);
            const step = { unit: "quorate-reconcile", what: "repairing its drift", deadline: REPAIR_DEADLINE };
            const output = await change(host, { ...step, script: reconcileScript(steps, units) }, report);
            return output.match(/(?<=^saved ).+/gm) ?? [];
        },
    };
}

/** Reads the output of compare.sh. */
export function parseComparison(host: string, output: string): Comparison {
    const drift = new Map<string, Drift>();
    const unknown: string[] = [];
    for (const line of output.split("\n").filter((each) => each !== "")) {
        const [kind = "", step = "", name = "", summary = "", encoded = ""] = line.split("\t");
        const text = Buffer.from(encoded, "base64").toString();
        const found = kind === "objects" ? objectsIn(text) : [{ kind, name, summary, changes: changesIn(text) }];
        // kubectl's own errors can exit with the status of a difference.
        if (kind === "unknown" || found.length === 0) unknown.push(`${host}: ${name}: ${summary || text.trim()}`);
        else for (const each of found) drift.set(`${each.name} ${each.summary}`, { host, ...each, step } as Drift);
    }
    return { drift: [...drift.values()], unknown };
}

/** `kubectl diff` compares files named GROUP.VERSION.KIND.NAMESPACE.NAME. */
function objectsIn(text: string) {
    return text.split(/^(?=diff -u -N )/m).flatMap((part) => {
        const [, kind, namespace, name] = /^diff -u -N .*[/.]v\w+\.([A-Z]\w*)\.([^.]*)\.(\S+)\n/.exec(part) ?? [];
        if (kind === undefined) return [];
        const isMissing = /^@@ -0,0 /m.test(part);
        return {
            kind: "object",
            name: `${kind} ${namespace ? `${namespace}/` : ""}${name}`,
            summary: isMissing ? "is missing" : "was edited",
            changes: isMissing ? [] : changesIn(part).filter((change) => !/^. +(\S+\.)?generation: /.test(change)),
        };
    });
}

function changesIn(diff: string): string[] {
    return diff.split("\n").filter((line) => /^[-+]/.test(line) && !/^(---|\+\+\+) /.test(line));
}
