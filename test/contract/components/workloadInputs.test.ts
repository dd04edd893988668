import assert from "node:assert/strict";
import { inspect } from "node:util";
import * as pulumi from "@pulumi/pulumi";
import { HaIngress } from "../../../components/workload/haIngress";
import { HaWorkload } from "../../../components/workload/haWorkload";
import { VeleroBackups } from "../../../components/workload/veleroBackups";
import { keyPath } from "../../../model/configError";
import { defined } from "../../../model/records";
import {
    backupsArgs,
    type Changeable,
    ingressArgs,
    problemsOf,
    workloadArgs,
} from "../../unit/components/workload/sampleArgs";
import { isSecret, plain, publicText } from "./support/recordedProgram";
import { type Registration, registrations, Source } from "./support/registrations";
import { RICH } from "./support/richArgs";

const UNKNOWN = pulumi.runtime.unknownValue;
const isNested = (value: unknown): value is object => typeof value === "object" && value !== null;
const unknown = (): Changeable => pulumi.output(pulumi.unknown);
const unwrapSecrets = (value: unknown) => JSON.parse(JSON.stringify(value, (_, inner) => plain(inner)));

/** Every value, list and map in the arguments. */
function partsOf(parent: object, above: (string | number)[] = []): { keys: (string | number)[]; value: unknown }[] {
    return Object.entries(parent).flatMap(([key, value]) => {
        const keys = [...above, Array.isArray(parent) ? Number(key) : key];
        return [{ keys, value }, ...(isNested(value) ? partsOf(value, keys) : [])];
    });
}

function withPart(args: Changeable, keys: (string | number)[], part: unknown): Changeable {
    const copy = structuredClone(args);
    keys.slice(0, -1).reduce((inner, key) => inner[key], copy)[keys.at(-1)!] = part;
    return copy;
}

/** The paths of the unknown and secret values. */
function hiddenIn(value: unknown, path = ""): string[] {
    if (value === UNKNOWN || isSecret(value)) return [path];
    if (!isNested(value)) return [];
    return Object.entries(value).flatMap(([key, item]) => hiddenIn(item, path === "" ? key : `${path}.${key}`));
}

/** A preview with the values of the update in place of its unknown ones, which the update may also leave out. */
function completed(previewed: Changeable, updated: Changeable): unknown {
    if (previewed === UNKNOWN) return updated;
    if (!isNested(previewed)) return previewed;
    const entries = Object.entries(previewed).map(([key, item]) => [key, completed(item, updated?.[key])]);
    return Array.isArray(previewed) ? entries.map(([, item]) => item) : defined(Object.fromEntries(entries));
}

const inputsOf = (objects: Registration[]) => Object.fromEntries(objects.map(({ name, inputs }) => [name, inputs]));

async function run(program: () => unknown, preview = false) {
    const { objects, errors } = await registrations(program, { preview });
    assert.deepEqual(errors, []);
    return inputsOf(objects);
}

/** The paths that name an object or that Kubernetes never lets change, and the arguments that may decide each. */
const IDENTITY: readonly [property: RegExp, args: RegExp][] = [
    [/^[\w-]+\.metadata(\.name)?$/, /^(name|namespace|ingressClass|ingressClass\.name)$/],
    [/^[\w-]+\.metadata\.namespace$/, /^namespace$/],
    [/^[\w-]+\.spec(\.selector.*|\.serviceName)?$/, /^name$/],
    [/volumeClaimTemplates/, /^volumes/],
    [/\.containers(\.0)?(\.name)?$/, /^(name|container|pod\.containers)$/],
    [/\.env\.\d+(\.name)?$/, /^container\.env\[\d+\](\.name)?$/],
];

function assertIdentityIsVisible(inputs: object, path: string): void {
    const hidden = hiddenIn(inputs).filter((at) => IDENTITY.some(([one, args]) => one.test(at) && !args.test(path)));
    assert.deepEqual(hidden, [], path);
}

for (const { Component, args, plain: plainArgs } of RICH) {
    describe(`${Component.name} with Outputs`, () => {
        const parts = partsOf(args).filter(({ keys }) => !plainArgs.includes(keyPath(keys)));
        let expected: Changeable;
        before(async () => (expected = await run(() => new Component("app", args))));

        async function forEachPart(check: (part: (typeof parts)[number]) => Promise<void>): Promise<void> {
            const failures: string[] = [];
            for (const part of parts)
                await check(part).catch((error: Error) => failures.push(`${keyPath(part.keys)}: ${error.message}`));
            assert.ok(failures.length === 0, failures.join("\n"));
        }

        it("previews what the update creates when any one argument is unknown", async () => {
            await forEachPart(async ({ keys, value }) => {
                const inputs = await run(() => new Component("app", withPart(args, keys, unknown())), true);
                assertIdentityIsVisible(inputs, keyPath(keys));
                // An unknown variable is previewed as `value`, also if it turns out to be a reference.
                if (keys[0] === "env" && keys.length === 2 && isNested(value)) return;
                // A port is previewed as the application's, also if a sidecar turns out to declare its name.
                if (JSON.stringify(value).includes('"front"')) return;
                assert.deepEqual(completed(inputs, expected), expected);
            });
        });

        it("creates the same objects, and leaks nothing, when any one argument is a secret", async () => {
            await forEachPart(async ({ keys, value }) => {
                const path = keyPath(keys);
                const inputs = await run(() => new Component("app", withPart(args, keys, pulumi.secret(value))));
                assert.deepEqual(unwrapSecrets(inputs), unwrapSecrets(expected), path);
                assertIdentityIsVisible(inputs, path);
                // These are validated, but are in no object.
                if (!/^(balancerNotices|criticalAddon|drain(\.app)?|resources\.qos)$/.test(path))
                    assert.ok(
                        /^store\.\w*ccessKey|^volumePassword$/.test(path) ||
                            publicText(inputs) !== publicText(expected),
                        path,
                    );
                const texts = partsOf([value]).flatMap((part) => (typeof part.value === "string" ? [part.value] : []));
                const elsewhere = JSON.stringify(withPart(args, keys, null));
                for (const text of texts.filter((one) => !elsewhere.includes(one) && !/^(required|\d+s)$/.test(one))) {
                    const encoded = Buffer.from(text).toString("base64").slice(0, -4);
                    for (const form of [text, ...(text.length > 20 ? [encoded] : [])])
                        assert.ok(!publicText(inputs).includes(form), `${path}: ${form}`);
                }
            });
        });

        it("previews the same objects when all values are unknown, and creates them when all are known", async () => {
            const leaves = parts.filter(({ value }) => !isNested(value));
            const program = () => {
                const given = JSON.parse(JSON.stringify(args));
                for (const { keys, value } of leaves)
                    keys.slice(0, -1).reduce((inner, key) => inner[key], given)[keys.at(-1)!] = new Source(
                        keyPath(keys),
                        value,
                    ).value;
                return new Component("app", given);
            };
            assert.deepEqual(completed(await run(program, true), expected), expected);
            assert.deepEqual(await run(program), expected);
        });

        it("refuses an Output that decides which resources are created", () => {
            for (const keys of [[], ...plainArgs.map((key) => [key])]) {
                const given = keys.length === 0 ? pulumi.output(args) : withPart(args, keys, unknown());
                const problems = problemsOf(() => new Component("app", given));
                assert.deepEqual(
                    problems.map(({ path }) => path),
                    [keys[0] ?? "(top level)"],
                );
                assert.match(problems[0]!.message, /is an Output or a promise, .* pass a plain value/);
            }
        });
    });
}

describe("a workload component with Outputs", () => {
    const shop = (changes: Changeable) => new HaWorkload("shop", { ...workloadArgs(), ...changes });

    /** What Pulumi prints for the only error of a program that creates no object. */
    async function refusal(program: () => unknown, preview = false): Promise<string> {
        const { objects, errors } = await registrations(program, { preview });
        assert.deepEqual(objects, []);
        assert.equal(errors.length, 1, errors.join("\n"));
        assert.ok(pulumi.RunError.isInstance(errors[0]), "Pulumi prints any other error with a stack trace");
        return inspect(errors[0]);
    }

    it("hides only the image and the value of a variable", async () => {
        const inputs = await run(() => shop({ image: unknown(), env: { A: pulumi.secret("b"), C: "d" } }), true);
        const container = "shop-deployment.spec.template.spec.containers.0";
        assert.deepEqual(hiddenIn(inputs).sort(), [`${container}.env.0.value`, `${container}.image`]);
    });

    it("makes each property depend on the resources that its values come from", async () => {
        const { objects } = await registrations(() =>
            shop({ namespace: new Source("ns", "shop").value, image: new Source("built", "shop:1").value }),
        );
        assert.deepEqual(
            objects.map(({ name, dependencies: { metadata, spec = [] } }) => [name, metadata, spec]),
            [
                ["shop-account", ["ns"], []],
                ["shop-budget", ["ns"], []],
                ["shop-deployment", ["ns"], ["built"]],
                ["shop-service", ["ns"], []],
            ],
        );
    });

    it("takes promises, quoted numbers, and Outputs of undefined for omitted arguments", async () => {
        const given = { replicas: pulumi.output("4"), image: Promise.resolve("shop:2"), env: pulumi.output(undefined) };
        assert.deepEqual(await run(() => shop(given)), await run(() => shop({ replicas: 4, image: "shop:2" })));
    });

    it("reports all invalid plain values together", () => {
        const wrong = { replicas: -1, minReady: "soon", priorityClassName: "system-node-critical", imag: unknown() };
        const resources = { qos: unknown(), requests: { cpu: "1", memory: "1Gi" }, limits: { memory: "2Gi" } };
        const problems = problemsOf(() => shop({ ...wrong, resources, namespace: unknown(), ingress: unknown() }));
        assert.deepEqual(problems.map(({ path }) => path).sort(), [
            "(top level)",
            "ingress",
            "minReady",
            "priorityClassName",
            "replicas",
        ]);
    });

    it("refuses nothing that depends on an unknown value", async () => {
        await run(() => shop({ criticalAddon: true, namespace: unknown(), priorityClassName: unknown() }), true);
        const ports = [{ name: "health-check", containerPort: 9090, hostPort: 80 }];
        const health = { port: unknown(), path: "/" };
        await run(() => new HaIngress("proxy", { ...ingressArgs(), ports, health }), true);
    });

    it("reports invalid Outputs when they resolve, before any object is created", async () => {
        const invalidOutputs = () => ({ image: pulumi.output("shop:latest"), replicas: pulumi.output(-1) });
        const message = /HaWorkload shop: 2 problems\n {2}image: "shop:latest" has the mutable.*\n {2}replicas: -1 is/;
        assert.match(await refusal(() => shop(invalidOutputs())), message);
        assert.match(await refusal(() => shop({ ...invalidOutputs(), namespace: unknown() }), true), message);
    });

    it("shows no secret in an error", async () => {
        const store = { ...backupsArgs().store, folder: pulumi.secret("hunter2 hunter2") };
        for (const [program, path] of [
            [() => new VeleroBackups("velero", { ...backupsArgs(), store }), "store.folder"],
            [() => shop({ labels: pulumi.secret({ "hunter2 key": "a" }) }), "labels"],
            [() => shop({ env: { A: { secret: { name: pulumi.secret("hunter2\n"), key: "a" } } } }), "env.A"],
            [() => shop({ container: pulumi.secret({ hunter2: "a" }) }), "container"],
            [
                () => shop({ container: { volumeMounts: pulumi.secret([{ name: "hunter2" }]) } }),
                "container.volumeMounts",
            ],
            [() => shop({ pod: { initContainers: [{ name: "a", image: pulumi.secret("hunter2") }] } }), "pod.init"],
            [() => shop({ security: { root: true, user: pulumi.secret(4711) } }), "security.root"],
            [() => shop({ drain: { preStop: pulumi.secret("4711s"), grace: "9s" } }), "drain.grace"],
        ] as const) {
            const message = await refusal(program);
            assert.ok(message.includes(`\n  ${path}`), message);
            assert.doesNotMatch(message, /hunter2|4711|18m/);
        }
    });
});
