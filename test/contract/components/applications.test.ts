import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import path from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { HaStatefulWorkload } from "../../../components/workload/haStatefulWorkload";
import { HaWorkload } from "../../../components/workload/haWorkload";
import { checkWorkloads } from "../../../policies/checkWorkloads";
import { APPLICATIONS } from "../../unit/components/workload/sampleApplications";
import { applicationManifests, applicationResources, SECRETS } from "./support/applications";
import { publicText } from "./support/recordedProgram";
import { registrations } from "./support/registrations";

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
    it("have no finding, and leave nothing unchecked", async () => {
        const manifests = await applicationManifests();
        assert.equal(manifests.filter(({ kind }) => /^(Deployment|StatefulSet)$/.test(kind)).length, 11);
        const { findings, notChecked } = checkWorkloads(manifests);
        assert.deepEqual({ findings, notChecked }, { findings: [], notChecked: [] });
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
            assert.match(errors[0].message, /is an Output of undefined, .* omit it instead/);
        }
    });
});
