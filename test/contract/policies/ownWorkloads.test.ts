import assert from "node:assert/strict";
import { unknownCheckingProxy } from "@pulumi/policy";
import * as pulumi from "@pulumi/pulumi";
import { HaIngress } from "../../../components/workload/haIngress";
import { HaStatefulWorkload } from "../../../components/workload/haStatefulWorkload";
import { HaWorkload } from "../../../components/workload/haWorkload";
import { VeleroBackups } from "../../../components/workload/veleroBackups";
import { plainProperties } from "../../../policies/engine/plainProperties";
import { RULES } from "../../../policies/rules/rules";
import { backupsArgs, ingressArgs, statefulArgs, workloadArgs } from "../../unit/components/workload/sampleArgs";
import { findingsOf } from "../../unit/policies/sample";
import { RecordedProgram } from "../components/support/recordedProgram";
import { registrations } from "../components/support/registrations";
import { graphResources } from "./graphResources";

/** One stack with all of quorate's workload components, with only their required arguments. */
function workloads(options: pulumi.ComponentResourceOptions): void {
    new HaWorkload("shop", { ...workloadArgs(), ingress: { host: "shop.example" } }, options);
    new HaWorkload("cart", { ...workloadArgs(), autoscaling: { min: 2, max: 9 } }, options);
    new HaStatefulWorkload("store", statefulArgs(), options);
    new HaIngress("proxy", ingressArgs(), options);
    new VeleroBackups("velero", { ...backupsArgs(), volumes: true }, options);
}

describe("policy rules on quorate's own workloads", () => {
    it("report no finding", async () => {
        const resources = graphResources(await RecordedProgram.of(workloads));
        assert.ok(resources.some(({ type }) => type === "kubernetes:apps/v1:Deployment"));
        const found = RULES.flatMap((rule) =>
            findingsOf(rule, resources).map(({ message }) => `${rule.name}: ${message}`),
        );
        assert.deepEqual(found, []);
    });

    it("report only real faults in a preview with unknown namespaces and images", async () => {
        const unknown = pulumi.output(pulumi.unknown) as never;
        const given = { namespace: unknown, image: unknown };
        const program = () => [
            new HaWorkload("shop", { ...workloadArgs(), ...given, ingress: { host: unknown } }),
            new HaWorkload("cart", { ...workloadArgs(), ...given, drain: { preStop: "1s" } }),
            new HaStatefulWorkload("store", { ...statefulArgs(), ...given, replicas: unknown }),
            new HaIngress("proxy", { ...ingressArgs(), image: unknown, ports: unknown }),
            new VeleroBackups("velero", { ...backupsArgs(), image: unknown, store: unknown }),
        ];
        const { objects } = await registrations(program, { preview: true });
        const resources = await Promise.all(
            objects.map(async ({ type, name, inputs }) => {
                const properties = await plainProperties(unknownCheckingProxy(inputs));
                return { urn: name, type, name, properties, protect: false, deleteBeforeReplace: false };
            }),
        );
        assert.deepEqual(
            RULES.flatMap((rule) => findingsOf(rule, resources).map(({ message }) => message)),
            ["Deployment cart, container cart: preStop waits 1 s; write 5 s or more"],
        );
    });
});
