import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import path from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { stringify } from "yaml";
import { HaStatefulWorkload } from "../../../components/workload/haStatefulWorkload";
import { HaWorkload } from "../../../components/workload/haWorkload";
import { evaluate } from "../../../policies/rules/rule";
import { RULES } from "../../../policies/rules/rules";
import { APPLICATIONS } from "../../unit/components/workload/sampleApplications";
import { applicationManifests, applicationResources, SECRETS, withoutSecretMarks } from "./support/applications";
import { publicText } from "./support/recordedProgram";
import { registrations } from "./support/registrations";

const CLI = path.resolve(__dirname, "../../../dist/maintenance/cli/main.js");

/** Arguments, and the resources that commit 4e8aa270 registered for them. */
const RELEASED = JSON.parse(readFileSync(path.resolve(__dirname, "../../fixtures/workloads/released.json"), "utf8"));

describe("a program that was written for the released workload components", () => {
    for (const [index, { component, args, objects: expected }] of RELEASED.entries())
        it(`registers the same resources, so an update changes nothing: ${component}, case ${index + 1}`, async () => {
            const { objects } = await registrations(
                () => new { HaWorkload, HaStatefulWorkload }[component]("app", args),
            );
            assert.deepEqual(
                objects.map(({ type, name, inputs }) => ({ type, name, inputs })),
                expected,
            );
        });
});

describe("ordinary applications, and the worked example", () => {
    it("have no finding of the policy pack, and leave nothing unchecked", async () => {
        const resources = (await applicationResources()).map(({ type, name, inputs }) => ({
            urn: name,
            type,
            name,
            properties: withoutSecretMarks(inputs),
            protect: false,
            deleteBeforeReplace: false,
        }));
        assert.equal(resources.filter(({ type }) => /:(Deployment|StatefulSet)$/.test(type)).length, 11);
        const results = RULES.map((rule) => evaluate(rule, resources));
        assert.deepEqual(
            results.flatMap(({ findings, skipped }) => [...findings, ...skipped]),
            [],
        );
    });

    it("have no finding of quorate doctor -f", async () => {
        const input = (await applicationManifests()).map((manifest) => stringify(manifest)).join("---\n");
        const { status, stdout, stderr } = spawnSync(process.execPath, [CLI, "doctor", "-f", "-", "--json"], {
            input,
            encoding: "utf8",
        });
        assert.equal(status, 0, stderr + stdout);
        const { impact, risks, notChecked } = JSON.parse(stdout);
        assert.deepEqual([impact, risks, notChecked.map(({ why }) => why)], [[], [], ["needs a cluster"]]);
    });

    it("keep the example's secrets out of the clear state", async () => {
        const resources = await applicationResources();
        for (const secret of Object.values(SECRETS)) {
            assert.ok(JSON.stringify(resources).includes(secret));
            assert.ok(!publicText(resources).includes(secret));
        }
    });
});

describe("a worker", () => {
    it("has no Service, and says so when a program reads its name", async () => {
        let worker;
        const { objects } = await registrations(() => (worker = new HaWorkload("jobs", APPLICATIONS.worker)));
        assert.deepEqual(
            objects.map(({ name }) => name),
            ["jobs-account", "jobs-budget", "jobs-deployment"],
        );
        assert.throws(() => worker.serviceName, /jobs has no serviceName.*give it ports/);
    });

    it("cannot be decided by an Output, and neither can the ServiceAccount", async () => {
        const omitted = pulumi.output(undefined);
        for (const [key, given] of Object.entries({ ports: omitted, pod: { serviceAccountName: omitted } })) {
            const program = () => new HaWorkload("jobs", { ...APPLICATIONS.grpc, [key]: given });
            const { objects, errors } = await registrations(program);
            assert.deepEqual(objects, []);
            assert.match(errors[0].message, new RegExp(`1 problem\\n  ${key}\\S*: is an Output .* omit it instead`));
        }
    });
});
