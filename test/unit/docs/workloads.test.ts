import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import path from "node:path";
import ts from "typescript";
import { DEFAULT_REPLICAS } from "../../../components/workload/disruptionBudget";
import { gracePeriod } from "../../../components/workload/drain";
import type { PlainWorkloadArgs } from "../../../components/workload/workloadArgs";
import { Duration } from "../../../model/duration";
import { parse } from "yaml";
import { parseWorkloadsConfig } from "../../../model/workloadsConfig";
import { parseStatefulWorkload, parseWorkload, parseBackups } from "../components/workload/parsed";
import { backupsArgs, statefulArgs, workloadArgs } from "../components/workload/sampleArgs";
import { codeRows, fenced, read, root } from "./manualText";

const PAGE = "docs/guide/workloads.md";

/** Values by key path. */
function leaves(value: unknown, at = ""): [string, unknown][] {
    const plain = typeof value === "object" && value !== null && Object.getPrototypeOf(value) === Object.prototype;
    if (!plain) return [[at, value]];
    return Object.entries(value).flatMap(([key, item]) => leaves(item, at === "" ? key : `${at}.${key}`));
}

/** Whether a table cell states the default that the component applies. */
function statesDefault(cell: string, value: unknown): boolean {
    const text = cell.replaceAll("`", "");
    if (value === undefined) return text === "none";
    if (value instanceof Duration) return Duration.parse(text).milliseconds === value.milliseconds;
    return text === String(value);
}

describe("the guide to workloads", () => {
    it("states the defaults that HaWorkload fills in", () => {
        const given: PlainWorkloadArgs = { ...workloadArgs(), ingress: { host: "shop.example.org" } };
        const parsed = parseWorkload("shop", given);
        const scaled = parseWorkload("shop", { ...given, autoscaling: { min: 2, max: 4 } });
        const filled = new Map<string, unknown>([
            ...leaves(scaled),
            ["replicas", DEFAULT_REPLICAS],
            ["drain.grace", gracePeriod(parsed.drain)],
        ]);
        const rows = codeRows(PAGE).map(({ codes: [key = ""], cells: [byDefault = ""] }) => ({ key, byDefault }));
        const required = rows.filter(({ byDefault }) => byDefault === "required").map(({ key }) => key);
        assert.deepEqual(required, ["autoscaling.min", "probes.readiness", "resources"]);
        assert.deepEqual(
            rows.filter(({ key, byDefault }) => !required.includes(key) && !statesDefault(byDefault, filled.get(key))),
            [],
        );
    });

    it("shows Kubernetes' own fields that are accepted", () => {
        const shown = new Function(`return {${fenced(PAGE, "kubernetes-fields")}}`)();
        assert.deepEqual(parseWorkload("shop", { ...workloadArgs(), ...shown }).pod, shown.pod);
    });

    it("shows a user, a Service and a quorum that are accepted", () => {
        const shown = (marker: string) => new Function(`return {${fenced(PAGE, marker)}}`)();
        const { security, service } = parseWorkload("shop", {
            ...workloadArgs(),
            ...shown("user"),
            ...shown("exposed"),
        });
        assert.deepEqual([security.user, service], [1000, shown("exposed").service]);
        const { container } = parseStatefulWorkload("nats", { ...statefulArgs(), ...shown("quorum") });
        assert.deepEqual(container, shown("quorum").container);
    });

    for (const page of [PAGE, "README.md"])
        it(`shows a program with valid arguments and imports, in ${page}`, () => {
            const made: string[] = [];
            const modules = {
                HaWorkload: function (name: string, args: PlainWorkloadArgs) {
                    made.push(parseWorkload(name, args).name);
                },
                Provider: Object,
                StackReference: function () {
                    return { requireOutput: () => ({ apply: () => "" }) };
                },
            };
            const load = (name: string) => {
                const [, inside] = /^\.\.\/quorate\/(.+)$/.exec(name) ?? [];
                assert.ok(inside === undefined || existsSync(path.join(root, `${inside}.ts`)), name);
                return modules;
            };
            const { outputText } = ts.transpileModule(fenced(page, "workload"), {
                compilerOptions: { module: ts.ModuleKind.CommonJS, target: ts.ScriptTarget.ES2023 },
            });
            new Function("require", "exports", outputText)(load, {});
            assert.deepEqual(made, ["shop"]);
        });
});

describe("the guide to backups", () => {
    it("shows a configuration that is accepted, and the defaults that it states", () => {
        const page = "docs/guide/backups.md";
        const shown = parse(fenced(page, "backups")) as Readonly<Record<string, unknown>>;
        const { backups } = parseWorkloadsConfig(shown["quorate:workloads"]);
        assert.equal(backups?.schedule, "0 1 * * *");
        assert.match(read(page), new RegExp(`every night at 01:00 UTC, .* kept for ${backups.keepDays} days`, "i"));
        const { schedule, keepDays } = parseBackups("velero", backupsArgs());
        assert.deepEqual([schedule, keepDays], [backups.schedule, backups.keepDays]);
    });
});
