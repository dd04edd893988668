import assert from "node:assert/strict";
import * as pulumi from "@pulumi/pulumi";
import ts from "typescript";
import { HaIngress } from "../../../components/workload/haIngress";
import { HaStatefulWorkload } from "../../../components/workload/haStatefulWorkload";
import { HaWorkload } from "../../../components/workload/haWorkload";
import { RULES } from "../../../policies/rules/rules";
import { ingressArgs, statefulArgs, workloadArgs } from "../../unit/components/workload/sampleArgs";
import { fenced } from "../../unit/docs/manualText";
import { findingsOf } from "../../unit/policies/sample";
import { graphResources } from "../policies/graphResources";
import { awaited, RecordedProgram, settled } from "./support/recordedProgram";
import { registrations, Source } from "./support/registrations";

describe("a workload with one replica", () => {
    it("has no PDB, and the policy pack reports it", async () => {
        const program = await RecordedProgram.of((options) => [
            new HaWorkload("shop", { ...workloadArgs(), replicas: 1 }, options),
            new HaWorkload("off", { ...workloadArgs(), replicas: 0 }, options),
        ]);
        assert.deepEqual(program.ofType("kubernetes:policy/v1:PodDisruptionBudget"), []);
        const found = RULES.flatMap((rule) => findingsOf(rule, graphResources(program)));
        assert.equal(found.length, 1);
        assert.match(found[0].message, /shop\/shop: has 1 replica/);
    });

    it("cannot be decided by an Output", async () => {
        const program = () => new HaWorkload("shop", { ...workloadArgs(), replicas: pulumi.output(1) });
        const { objects, errors } = await registrations(program);
        assert.deepEqual(objects, []);
        assert.match(errors[0].message, /1 problem\n {2}replicas: is an Output .* pass a plain value/);
    });

    it("is not mistaken for an Output of more replicas", async () => {
        const program = (replicas) => () => new HaWorkload("shop", { ...workloadArgs(), maxUnavailable: 1, replicas });
        const inputsOf = ({ objects }) => objects.map(({ inputs }) => inputs);
        const previewed = await registrations(program(pulumi.output(pulumi.unknown)), { preview: true });
        assert.deepEqual(inputsOf(previewed)[1], inputsOf(await registrations(program(3)))[1]);
    });
});

for (const [Component, args] of [
    [HaWorkload, workloadArgs()],
    [HaStatefulWorkload, statefulArgs()],
])
    describe(`the selector and the ServiceAccount of ${Component.name}`, () => {
        it("are those of its pods, which may need a RoleBinding or a NetworkPolicy to become ready", async () => {
            for (const changes of [{}, { name: pulumi.output("front") }, { pod: { serviceAccountName: "shared" } }]) {
                let made;
                const { objects } = await registrations(
                    () => (made = new Component("shop", { ...args, ...changes, image: new Source("i", "a:1").value })),
                );
                const { selector, template } = objects.find(({ inputs }) => inputs.spec?.template).inputs.spec;
                assert.deepEqual(await settled(made.selector), selector.matchLabels);
                assert.equal(await settled(made.serviceAccountName), template.spec.serviceAccountName);
                assert.deepEqual([await awaited(made.selector), await awaited(made.serviceAccountName)], [[], []]);
            }
        });
    });

describe("a class whose immutable field changes", () => {
    it("is replaced, and deleted first because its name stays", async () => {
        const program = await RecordedProgram.of((options) => [
            new HaWorkload("shop", { ...workloadArgs(), priorityClass: { value: 1 } }, options),
            new HaIngress("proxy", ingressArgs(), options),
        ]);
        const replacement = ({ options }) => [options.replaceOnChanges, options.deleteBeforeReplace];
        assert.deepEqual(replacement(program.get("shop-priority")), [["value", "preemptionPolicy"], true]);
        assert.deepEqual(replacement(program.get("proxy-class")), [["spec.controller"], true]);
    });
});

describe("the guide's transform", () => {
    it("sets a field that has no argument, and changes nothing else", async () => {
        const { outputText } = ts.transpileModule(fenced("docs/guide/workloads.md", "transform"), {});
        const transforms = [];
        const { objects, errors } = await registrations(
            () => new Function("pulumi", "HaWorkload", "args", outputText)(pulumi, HaWorkload, workloadArgs()),
            { state: (resource) => (transforms.push(...resource.transforms), {}) },
        );
        assert.deepEqual([errors, transforms.length], [[], 1]);
        // As the engine does, for each child of the component.
        for (const { type, inputs } of objects) {
            const changed = await transforms[0]({ type, props: inputs, opts: {} });
            const spec = inputs.kind === "Deployment" ? { ...inputs.spec, revisionHistoryLimit: 3 } : inputs.spec;
            assert.deepEqual(
                { spec, ...(await settled(pulumi.output(changed?.props ?? inputs))) },
                { ...inputs, spec },
            );
        }
    });
});
