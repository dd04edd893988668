import assert from "node:assert/strict";
import { local } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { HaCluster } from "../../../components/cluster/haCluster";
import { clusterArgs, comparedWith } from "../../../components/cluster/settings/clusterArgs";
import { PLAIN_SETTINGS, resolveSettings } from "../../../components/cluster/settings/haClusterSettings";
import { findInputs, plainValueProblems } from "../../../components/inputs";
import { parseClusterConfig } from "../../../model/clusterConfig";
import { isWithin, keyPath } from "../../../model/configError";
import { parseLeaveRequest } from "../../../model/leaveRequest";
import { clusterInventory } from "../../../steps/cluster/inventory";
import { RECIPIENTS } from "../../fakes/ageKeys";
import { testKey } from "../../fakes/sshServer";
import { hostInput, inputWith, sampleInput } from "../../unit/model/sampleConfig";
import { commands, outputs, RECORDED, REMOTE } from "./support/recordedCluster";
import { awaited, isSecret, plain, publicText, RecordedProgram, settled } from "./support/recordedProgram";

const sshPrivateKey = testKey().privateKey;
const COMPONENT = "quorate:index:HaCluster";

/** Runs a program whose machine resources each output one value, which is unknown in a preview. */
async function run(settings, { preview = false, recorded = undefined, printed = {} } = {}) {
    let cluster;
    const machines = Object.fromEntries(Object.entries(printed).map(([name, stdout]) => [name, { stdout }]));
    const program = await RecordedProgram.of(
        async (options) => {
            const created = new Map();
            const vm = (name) => (created.get(name) ?? created.set(name, new local.Command(name, {})).get(name)).stdout;
            cluster = new HaCluster("sample", await settings(vm), options);
            for (const output of [cluster.inventory, cluster.kubeconfig]) settled(output).catch(() => undefined);
            await settled(cluster.clusterIdentifier);
        },
        { preview, outputs: { ...outputs, ...machines, [COMPONENT]: { inventory: recorded } } },
    );
    return { program, cluster };
}

const names = (program) => [...program.resources.keys()].sort();
const isUnknown = (program, name) => typeof plain(program.get(name).inputs["stdin"]) !== "string";
const plainSettings = () => ({ ...sampleInput(), sshPrivateKey });

const PRINTED = Object.fromEntries(
    sampleInput().hosts.flatMap(({ name, address, hostKey }) => [
        [`${name}-vm`, address],
        [`${name}-key`, hostKey],
    ]),
);
const onMachines = (vm) => ({
    ...plainSettings(),
    hosts: sampleInput().hosts.map((host) => ({
        ...host,
        address: vm(`${host.name}-vm`),
        hostKey: vm(`${host.name}-key`),
    })),
});

describe("HaCluster with settings", function () {
    this.timeout(60_000);
    // A refusal also rejects the outputs that the SDK holds; under mocks, no engine reports them.
    let listeners;
    before(() => {
        listeners = process.listeners("unhandledRejection");
        process.removeAllListeners("unhandledRejection").on("unhandledRejection", () => undefined);
    });
    after(() => {
        process.removeAllListeners("unhandledRejection");
        for (const listener of listeners) process.on("unhandledRejection", listener);
        pulumi.runtime.setAllConfig({});
    });

    it("creates the same resources from plain settings, from Outputs, and from clusterArgs", async () => {
        const texts = ({ program }) =>
            commands(program)
                .map(({ name, parent, inputs }) => `${parent} ${name} ${JSON.stringify(inputs)}`)
                .map((text) => text.replace(/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g, "RUN"))
                .sort();
        const expected = texts(await run(plainSettings));
        assert.ok(expected.length > 50);
        assert.deepEqual(texts(await run(onMachines, { printed: PRINTED })), expected);
        const read = () => {
            pulumi.runtime.setAllConfig({ "quorate:sshPrivateKey": sshPrivateKey });
            return clusterArgs(sampleInput());
        };
        assert.deepEqual(texts(await run(read)), expected);
        pulumi.runtime.setAllConfig({});
    });

    it("previews every resource while no address or host key is known, and shows no placeholder", async () => {
        const { program } = await run(onMachines, { preview: true });
        assert.deepEqual(names(program), names((await run(plainSettings)).program));
        assert.doesNotMatch(JSON.stringify(commands(program).map(({ inputs }) => inputs)), /240\.240\.|QuorateUnknown/);
    });

    it("changes only connections and requests when hosts get SSH addresses", async () => {
        const withSshAddresses = () => {
            const hosts = sampleInput().hosts.map((host) => ({ ...host, sshAddress: `${host.name}.mgmt.example` }));
            return { ...plainSettings(), hosts };
        };
        const before = (await run(plainSettings, { recorded: RECORDED })).program;
        const after = (await run(withSshAddresses, { recorded: RECORDED })).program;
        assert.deepEqual(names(after), names(before));
        const stdin = (program, name) => plain(program.get(name).inputs["stdin"]);
        for (const { name, inputs } of commands(after).filter(({ type }) => type === REMOTE)) {
            assert.match(plain(inputs["connection"]).host, /\.mgmt\.example$/, name);
            if (name !== "sample-inventory") assert.equal(stdin(after, name), stdin(before, name), name);
        }
        for (const { host } of [JSON.parse(stdin(after, "w1-accept")), parseLeaveRequest(stdin(after, "w1-departure"))])
            assert.equal(host.ssh.address, "w1.mgmt.example");
        assert.deepEqual(JSON.parse(stdin(after, "sample-replace")).replacements, []);
    });

    it("previews no replacement while a host's SSH address is unknown", async () => {
        const withSshAddresses = (vm) => {
            const hosts = sampleInput().hosts.map((host) =>
                host.name === "w1" ? { ...host, sshAddress: vm("ip") } : host,
            );
            return { ...plainSettings(), hosts };
        };
        const { program } = await run(withSshAddresses, { preview: true, recorded: RECORDED });
        assert.doesNotMatch(JSON.stringify(commands(program).map(({ inputs }) => inputs)), /QuorateUnknown/);
        // The step ignores its request only while no machine is replaced.
        assert.deepEqual(program.get("sample-replace").options.ignoreChanges, ["stdin"]);
    });

    it("keeps the steps of other hosts known when one new machine is unknown", async () => {
        const withNewWorker = (vm) => {
            const w4 = { ...hostInput("worker", "w4", 34), address: vm("w4-vm"), hostKey: vm("w4-key") };
            return { ...plainSettings(), hosts: [...sampleInput().hosts, w4] };
        };
        const { program } = await run(withNewWorker, { preview: true, recorded: RECORDED });
        assert.ok(isUnknown(program, "w4-prepare"));
        for (const name of ["w1-prepare", "w1-runtime", "cp1-member", "lb1-load-balancer"])
            assert.ok(!isUnknown(program, name), name);
    });

    it("makes a host's removal depend on its machine, and the cluster's on all of them", async () => {
        const stdins = new Map();
        await RecordedProgram.of(
            () => {
                const vm = (name) => new local.Command(name, {}).stdout;
                const transformations = [({ name, props }) => void stdins.set(name, props["stdin"])];
                return settled(new HaCluster("sample", onMachines(vm), { transformations }).clusterIdentifier);
            },
            {
                outputs: {
                    ...outputs,
                    ...Object.fromEntries(Object.entries(PRINTED).map(([n, stdout]) => [n, { stdout }])),
                },
            },
        );
        const machines = async (name) => (await awaited(stdins.get(name))).filter((one) => one.endsWith("-vm")).sort();
        assert.deepEqual(await machines("w2-departure"), ["w2-vm"]);
        assert.equal((await machines("sample-departure")).length, sampleInput().hosts.length);
    });

    it("makes a resource that depends on it wait for all of its steps", async () => {
        const program = await RecordedProgram.of(
            (options) => {
                const dependsOn = new HaCluster("sample", plainSettings(), options);
                return settled(new local.Command("after", {}, { dependsOn }).urn);
            },
            { outputs },
        );
        assert.ok(program.inTurn("w3-verify-node", "after"));
    });

    it("keeps the recorded versions with clusterArgs although the program exports no inventory", async () => {
        const recorded = { ...RECORDED, release: { ...RECORDED.release, coredns: "1.13.1" } };
        pulumi.runtime.setAllConfig({ "quorate:sshPrivateKey": sshPrivateKey });
        const { cluster } = await run(() => clusterArgs(sampleInput()), { recorded });
        pulumi.runtime.setAllConfig({});
        assert.equal((await settled(cluster.inventory)).release.coredns, "1.13.1");
    });

    it("reruns a host's steps for another instance ID", async () => {
        const withId = (instanceId) => () => ({
            ...inputWith((input) => (input.hosts[5].instanceId = instanceId)),
            sshPrivateKey,
        });
        const [one, other] = [await run(withId("a")), await run(withId("b"))];
        for (const name of ["w1-accept", "w1-prepare", "w1-runtime", "w1-verify-node"]) {
            const [before, after] = [one, other].map(({ program }) => plain(program.get(name).inputs["stdin"]));
            assert.notEqual(before, after, name);
        }
    });

    describe("that are secrets", () => {
        it("keeps them out of the state's plaintext", async () => {
            const name = "hidden.example.org";
            const settings = () => ({
                ...plainSettings(),
                endpoint: { ...sampleInput().endpoint, name: pulumi.secret(name) },
            });
            const { program, cluster } = await run(settings);
            assert.ok(JSON.stringify(commands(program).map(({ inputs }) => inputs)).includes(name));
            for (const { inputs } of commands(program)) assert.ok(!publicText(inputs).includes(name));
            assert.equal(await pulumi.isSecret(cluster.inventory), true);
            for (const step of ["sample-verify", "w1-accept", "sample-turn"])
                assert.deepEqual(
                    program.get(step).options.additionalSecretOutputs.slice(0, 2),
                    ["stdout", "stderr"],
                    step,
                );
        });

        it("leaves other steps readable for the SSH key, a registry's password and a component's file", async () => {
            const { program, cluster } = await run(() => ({
                ...sampleInput(),
                sshPrivateKey: pulumi.secret(sshPrivateKey),
                registries: [{ host: "r.example.org", username: "robot" }],
                registryPasswords: { "r.example.org": pulumi.secret("hunter2") },
                apiServer: { files: { "key.pem": pulumi.secret(sshPrivateKey) } },
            }));
            const visible = publicText(commands(program).map(({ inputs }) => inputs));
            assert.doesNotMatch(visible, /hunter2|PRIVATE KEY/);
            const steps = commands(program).filter(({ type }) => type === REMOTE);
            assert.ok(steps.some(({ inputs }) => plain(inputs["stdin"]).includes("/key.pem")));
            assert.ok(!isSecret(program.get("w1-runtime").inputs["stdin"]));
            assert.equal(await pulumi.isSecret(cluster.inventory), false);
        });

        it("does not quote an invalid secret in its error", () =>
            assert.rejects(
                run(() => ({ ...plainSettings(), ssh: { user: pulumi.secret("hunter 2") } })),
                ({ message }) => /ssh\.user: is not valid/.test(message) && !message.includes("hunter"),
            ));
    });

    describe("refuses", () => {
        it("an Output where a plain value is needed, and explains why", () =>
            assert.rejects(
                run((vm) => ({ ...plainSettings(), hosts: [{ ...sampleInput().hosts[0], name: vm("vm") }] })),
                /hosts\[0\]\.name: is an Output or a promise, .*pass a plain value/,
            ));

        it("an invalid plain value, without waiting for the Outputs", () =>
            assert.rejects(
                run(() => ({ ...onMachines(() => new Promise(() => undefined)), protect: "perhaps", dsn: {} })),
                /2 problems.*protect: .*dsn/s,
            ));

        it("an invalid Output, once it resolves", () =>
            assert.rejects(
                run(onMachines, { printed: { ...PRINTED, "w1-vm": "192.168.0.1" } }),
                /hosts\[5\]\.address: 192\.168\.0\.1 is outside/,
            ));

        const otherNetwork = () => inputWith((input) => (input.network.pods = "10.200.0.0/16"));

        it("a changed pod network, even if the program exports no inventory", () =>
            assert.rejects(
                run(() => ({ ...otherNetwork(), sshPrivateKey }), { recorded: RECORDED }),
                /network\.pods: .* cannot be changed/,
            ));

        it("a changed pod network with clusterArgs", () =>
            assert.rejects(
                run(() => clusterArgs(otherNetwork()), { recorded: RECORDED, preview: true }),
                /network\.pods: .* cannot be changed/,
            ));

        it("a second cluster in the stack", async () => {
            const two = async (create) => {
                await create("sample");
                await create("other");
            };
            const component = (name) => settled(new HaCluster(name, { ...plainSettings(), name }).clusterIdentifier);
            const read = (name) => clusterArgs({ ...sampleInput(), name });
            for (const create of [component, read])
                await assert.rejects(
                    RecordedProgram.of(() => two(create), { preview: true }),
                    /other, but this program already has .* sample; .*one cluster per stack/,
                );
        });
    });

    describe("with unknown values", () => {
        const rich = () => ({
            ...inputWith((input) => {
                input.ssh = { user: "admin", port: 22, proxy: { host: "bastion", hostKey: input.hosts[0].hostKey } };
                input.endpoint = {
                    ...input.endpoint,
                    name: "k8s.example.org",
                    port: 6443,
                    localBalancer: true,
                    ingressHosts: ["w1", "w2"],
                };
                input.pools = [{ name: "gpu", labels: { a: "b" } }];
                input.hosts[7] = { ...input.hosts[7], pool: "gpu", zone: "a", sshPort: 2222, instanceId: "1" };
                input.registries = [{ host: "r.example.org", username: "robot", mirrors: ["https://m.example.org"] }];
                input.proxy = { https: "http://proxy.example.org:3128" };
                input.apiServer = { extraArgs: { v: "2" }, files: { "a.txt": "a" } };
                input.dns = { replicas: 3 };
                input.snapshots = {
                    recipients: RECIPIENTS,
                    stores: [
                        {
                            kind: "s3",
                            name: "s",
                            endpoint: "https://s3.example.org",
                            bucket: "etcd",
                            accessKeyId: "id",
                        },
                    ],
                };
            }),
            sshPrivateKey,
            registryPasswords: { "r.example.org": "hunter2" },
            snapshotSecrets: { stores: { s: "hunter2" } },
        });
        const recorded = () => {
            const { sshPrivateKey, registryPasswords, snapshotSecrets, ...cluster } = rich();
            return clusterInventory(parseClusterConfig(cluster), "sha256:0a");
        };
        const below = (value, keys = []) => [
            ...(keys.length > 0 ? [keys] : []),
            ...(typeof value === "object"
                ? Object.keys(value).flatMap((key) =>
                      below(value[key], [...keys, Array.isArray(value) ? Number(key) : key]),
                  )
                : []),
        ];
        const withValueAt = (paths, value) => {
            const copy = structuredClone(rich());
            for (const keys of paths) keys.slice(0, -1).reduce((at, key) => at[key], copy)[keys.at(-1)] = value;
            return copy;
        };
        const mayBeOutputs = () =>
            below(rich()).filter((keys) => {
                const inputs = findInputs(withValueAt([keys], pulumi.output("")));
                return plainValueProblems(inputs, PLAIN_SETTINGS).length === 0;
            });
        const isAbove = (one, other) => one !== other && isWithin(keyPath(other), keyPath(one));

        it("reports no error when any one value is unknown", async () => {
            await RecordedProgram.of(() => undefined, { preview: true });
            const unknown = new local.Command("vm", {}).stdout;
            const inventory = recorded();
            assert.ok(mayBeOutputs().length > 50);
            for (const keys of mayBeOutputs()) {
                const read = resolveSettings("sample", withValueAt([keys], unknown), inventory);
                await assert.doesNotReject(
                    read.then((settings) => comparedWith({ inventory }, settings)),
                    keyPath(keys),
                );
            }
        });

        it("lists the same resources, also when every value, or every section, is unknown", async () => {
            const expected = names((await run(rich)).program);
            const all = mayBeOutputs();
            const values = all.filter((keys) => !all.some((other) => isAbove(keys, other)));
            const sections = all.filter((keys) => !all.some((other) => isAbove(other, keys)));
            for (const paths of [values, sections]) {
                const { program } = await run((vm) => withValueAt(paths, vm("vm")), { preview: true });
                assert.deepEqual(names(program), expected);
            }
        });
    });
});
