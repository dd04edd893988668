import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { findHost } from "../../../lab/topology";
import type { ClusterInventory } from "../../../model/inventory";
import { memberNames } from "../cluster/changed";
import { healthy } from "../cluster/healthy";
import { assertWithout, secretsOf } from "../cluster/secrets";
import { orSkip, untilPrinted } from "../clusterLab";
import { MachinesLab, succeeded } from "../machines/machinesLab";
import { type PlannedHost, deletionsFile } from "../machines/plan";
import { whileProbing } from "../probing";

const CONTROL_PLANES = ["cp1", "cp2", "cp3"];
const DEFAULT_PROVIDER = /::pulumi:providers:\w+::default/;

const worker = (machine: string, generation: number): PlannedHost => ({ role: "worker", machine, generation });

/** Control planes keep their addresses, so the previous machine is deleted first. */
function controlPlanes(names: readonly string[], generation: number): Record<string, PlannedHost> {
    const host = { role: "control-plane", generation, deleteBeforeReplace: true } as const;
    return Object.fromEntries(names.map((name) => [name, { ...host, machine: name }]));
}

/** One stack for all tests, in this order. */
describe("a program that creates its machines, a cluster and a workload", function () {
    this.timeout(20 * 60_000);
    const lab = new MachinesLab();
    let deploymentUid: string;

    before(async function () {
        await orSkip(this);
        await lab.start();
        await lab.initialize({ ...controlPlanes(CONTROL_PLANES, 1), w1: worker("w1", 1), w2: worker("w2", 1) });
    });
    after(() => lab.stop());

    async function outputs(): Promise<{ description: ClusterInventory; namespace: string }> {
        return JSON.parse(succeeded(await lab.pulumi("stack", "output", "--json")));
    }

    /** Waits until the workload's pods are ready. @returns the UID of its Deployment */
    async function readyDeployment(): Promise<string> {
        const get = ["get", "deployment", "web", "--namespace", (await outputs()).namespace];
        const observe = () => lab.kubectl(...get, "--output", "jsonpath={.status.readyReplicas} {.metadata.uid}");
        return (await untilPrinted("two ready pods", 180_000, observe, /^2 /)).stdout.slice(2);
    }

    /**
     * Asserts that the cluster is healthy, has the control planes and exactly these hosts on these machines, and has
     * kept its objects.
     */
    async function assertRunsOn(hosts: Readonly<Record<string, string>>): Promise<void> {
        const machines = Object.entries({ cp1: "cp1", cp2: "cp2", cp3: "cp3", ...hosts });
        assert.deepEqual(lab.machines(), machines.map(([, machine]) => machine).sort());
        assert.equal(await readyDeployment(), deploymentUid, "the Deployment was recreated");
        await healthy(lab);
        const node = '{.metadata.name} {.status.addresses[?(@.type=="InternalIP")].address}';
        const nodes = await lab.kubectl("get", "nodes", "--output", `jsonpath={range .items[*]}${node}{"\\n"}{end}`);
        assert.deepEqual(
            succeeded(nodes).trim().split("\n").sort(),
            machines.map(([name, machine]) => `${name} ${findHost(machine).address}`).sort(),
        );
    }

    const hostKeyOf = (machine: string) => lab.on(machine, "cat /etc/ssh/ssh_host_ed25519_key.pub");

    it("previews the resources that one up creates, before any machine exists", async () => {
        const preview = succeeded(await lab.pulumi("preview", "--json"));
        assert.deepEqual(lab.machines(), []);
        await lab.deploy();
        const { steps } = JSON.parse(preview) as { steps: { op: string; urn: string }[] };
        const urns = (resources: readonly { urn: string }[]) =>
            resources.flatMap(({ urn }) => (DEFAULT_PROVIDER.test(urn) ? [] : urn)).sort();
        assert.deepEqual(
            urns(steps.filter(({ op }) => op === "create")),
            urns((await lab.resources()).filter(({ external }) => external !== true)),
        );
    });

    it("runs the workload in the namespace that it has created", async () => {
        deploymentUid = await readyDeployment();
        assert.match((await outputs()).namespace, /^shop-/);
    });

    it("stores no secret in plaintext", async () => {
        const [secrets, files] = [await secretsOf(lab), lab.stateFiles()];
        assert.ok(files.some((file) => file.endsWith(`${lab.stack}.json`)));
        for (const file of files) assertWithout(readFileSync(file, "utf8"), secrets, file);
    });

    it("previews no change afterward", async () => {
        succeeded(await lab.pulumi("preview", "--diff", "--expect-no-changes"));
    });

    it("is healthy for quorate status --stack, without an output named inventory", async () => {
        assert.deepEqual(Object.keys(await outputs()).sort(), ["description", "kubeconfig", "namespace"]);
        await assertRunsOn({ w1: "w1", w2: "w2" });
    });

    it("moves a worker to a machine with a new address and key in one up, while the previous one runs", async () => {
        lab.planHosts((hosts) => ({ ...hosts, w1: worker("w3", 2) }));
        await lab.deploy();
        await assertRunsOn({ w1: "w3", w2: "w2" });
    });

    it("replaces the first control plane's machine in one up, and etcd has three voters", async () => {
        const previousKey = await hostKeyOf("cp1");
        lab.planHosts((hosts) => ({ ...hosts, ...controlPlanes(["cp1"], 2) }));
        await lab.deploy();
        assert.notEqual(await hostKeyOf("cp1"), previousKey);
        for (const host of ["cp1", "cp2"]) assert.deepEqual(await memberNames(lab, host), CONTROL_PLANES);
        await assertRunsOn({ w1: "w3", w2: "w2" });
    });

    it("replaces a lost worker by one with another name and key at the same address in one up", async () => {
        const previousKey = await hostKeyOf("w2");
        succeeded(await lab.lab("power", "w2", "off"));
        lab.planHosts(({ w2, ...hosts }) => ({ ...hosts, w9: worker("w2", 1) }));
        await lab.deploy();
        assert.notEqual(await hostKeyOf("w2"), previousKey);
        await assertRunsOn({ w1: "w3", w9: "w2" });
    });

    it("refuses in the preview to replace the machines of all control planes", async () => {
        lab.planHosts((hosts) => ({ ...hosts, ...controlPlanes(CONTROL_PLANES, 3) }));
        const { status, stdout, stderr } = await lab.pulumi("preview");
        lab.planHosts((hosts) => ({ ...hosts, ...controlPlanes(CONTROL_PLANES, 1), ...controlPlanes(["cp1"], 2) }));
        const output = stdout + stderr;
        assert.notEqual(status, 0, output);
        for (const remedy of [/\brestore\b/, /\brecover\b/]) assert.match(output, remedy, output);
    });

    it("moves a control plane to a machine with a new address, and no API request fails", async () => {
        lab.planHosts((hosts) => ({ ...hosts, cp3: { role: "control-plane", machine: "cp4", generation: 2 } }));
        await whileProbing(lab, "control-plane-moved", () => lab.deploy(), ["--api-rate", "10"]);
        assert.deepEqual(await memberNames(lab, "cp1"), CONTROL_PLANES);
        await assertRunsOn({ cp3: "cp4", w1: "w3", w9: "w2" });
    });

    it("resets every host before it deletes the machines, and leaves an empty stack", async () => {
        const machines = lab.machines();
        writeFileSync(deletionsFile(lab.state), "");
        const output = succeeded(await lab.pulumi("destroy", "--yes"));
        assert.deepEqual(await lab.resources(), []);
        assert.deepEqual(lab.machines(), []);
        const deletions = readFileSync(deletionsFile(lab.state), "utf8");
        assert.deepEqual(
            deletions.trim().split("\n").sort(),
            machines.map((machine) => `${machine} reset`),
            deletions + output,
        );
    });
});
