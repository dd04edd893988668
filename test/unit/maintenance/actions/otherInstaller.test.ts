import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ApiError } from "../../../../maintenance/ports/apiErrors";
import type { ApiCaller } from "../../../../maintenance/adapters/kubernetes/client/apiCaller";
import { readRebooters } from "../../../../maintenance/adapters/kubernetes/rebooters";
import { EXIT } from "../../../../maintenance/base/exitCodes";
import { rebootCluster, upgradeCluster } from "../../../../maintenance/cli/session";
import { statusReport } from "../../../../maintenance/report/statusReport";
import { unitsOf } from "../../../../steps/host/hostUnits";
import { fakeIo } from "../../../fakes/fakeIo";
import { kubeadmInventory } from "../../../fakes/kubeadmCluster";
import { sampleInventory } from "../../../fakes/sampleCluster";
import { observation } from "../../../fakes/sampleFacts";
import { OLD_RELEASE } from "../../../fakes/sampleReleases";
import { simCluster } from "../cli/simExecution";
import { assertNothingBroken, assertNothingLeft } from "../engine/simulation/invariants";
import { random } from "../engine/simulation/random";
import { simPorts } from "../engine/simulation/simPorts";
import { stage } from "../engine/simulation/simReleases";
import { idleWorld } from "../engine/simulation/world";
import { REBOOT_W1 } from "./reboot/sampleRebootOptions";

const KURED = { kind: "kured", namespace: "kube-system", name: "kured" } as const;

describe("another installer's cluster", () => {
    let directory: string;
    beforeEach(() => (directory = mkdtempSync(join(tmpdir(), "state-"))));
    afterEach(() => rmSync(directory, { recursive: true }));

    function setUp(inventory = kubeadmInventory()) {
        const world = idleWorld(inventory);
        const { hosts } = stage(world, OLD_RELEASE, OLD_RELEASE);
        const ports = simPorts(world, random(1), () => undefined);
        const { io, printed } = fakeIo({ environment: { XDG_STATE_HOME: directory } });
        const cluster = simCluster(world, ports);
        const choices = { host: [], packages: "all", reboot: "required", snapshot: true } as const;
        const reboot = () => rebootCluster(cluster, REBOOT_W1, io);
        const upgrade = () => upgradeCluster(cluster, { ...REBOOT_W1, ...choices }, io);
        return { world, hosts, ports, printed, reboot, upgrade };
    }

    it("gets package updates without a release, and a reboot only where they require one", async () => {
        const { world, hosts, ports, upgrade } = setUp();
        for (const name of ["lb1", "cp1", "cp2", "w1"]) hosts[name].updates = ["openssl"];
        hosts["cp2"].hasKernelUpdate = true;
        for (const reading of ["inspect", "running", "cluster", "canary"])
            ports.releases[reading] = () => assert.fail(`${reading} needs quorate's files on the host`);
        assert.equal(await upgrade(), EXIT.ok);
        assertNothingBroken(world);
        assertNothingLeft(world);
        assert.deepEqual(
            Object.values(hosts).flatMap(({ updates }) => updates),
            [],
        );
        assert.deepEqual(
            [...world.hosts].filter(([, { boots }]) => boots > 0).map(([name]) => name),
            ["cp2"],
        );
    });

    it("reboots an updated host that cannot report whether it needs that", async () => {
        const { world, hosts, ports, upgrade } = setUp();
        hosts["w1"].updates = ["openssl"];
        ports.hosts.rebootRequired = async () => undefined;
        assert.equal(await upgrade(), EXIT.ok);
        assert.equal(world.hosts.get("w1").boots, 1);
    });

    it("refuses to run next to kured, as on a cluster that quorate created", async () => {
        const [other, own] = [setUp(), setUp(sampleInventory())];
        for (const { ports } of [other, own]) ports.nodes.rebooters = async () => [KURED];
        other.hosts["w1"].updates = ["openssl"];
        for (const run of [other.reboot, other.upgrade, own.reboot])
            await assert.rejects(run(), /kured .*`kubectl -n kube-system patch daemonset kured/);
        own.ports.nodes.rebooters = async () => [];
        assert.equal(await own.reboot(), EXIT.ok);
    });

    it("refuses a host that would not come back", async () => {
        const { hosts, ports, reboot, upgrade } = setUp();
        hosts["w1"].updates = ["openssl"];
        ports.hosts.rebootObstacles = async () => ({ problems: ["kubelet would not start at boot"], warnings: [] });
        for (const run of [reboot, upgrade]) await assert.rejects(run(), /w1: kubelet would not start at boot/);
    });

    it("refuses a service that would not start again, on quorate's own cluster too", async () => {
        const { ports, reboot } = setUp(sampleInventory());
        ports.hosts.rebootObstacles = async () => ({ problems: ["sshd would not start again"], warnings: [] });
        await assert.rejects(reboot(), /w1: sshd would not start again/);
    });

    it("does not reboot a host whose configuration breaks after the plan, or with its packages", async () => {
        const [edited, updated] = [setUp(), setUp()];
        const broken = ["sshd would not start again"];
        let checks = 0;
        edited.ports.hosts.rebootObstacles = async () => ({ problems: checks++ === 0 ? [] : broken, warnings: [] });
        Object.assign(updated.hosts["w1"], { updates: ["openssh"], needsReboot: true });
        updated.ports.hosts.rebootObstacles = async () => ({
            problems: updated.hosts["w1"].updates.length > 0 ? [] : broken,
            warnings: [],
        });
        assert.deepEqual([await edited.reboot(), await updated.upgrade()], [4, 4]);
        for (const { world } of [edited, updated]) {
            assert.equal(world.hosts.get("w1")!.boots, 0);
            assertNothingLeft(world);
        }
    });

    it("refuses an SSH destination that is another node, and changes nothing", async () => {
        const { world, ports, reboot } = setUp();
        world.hosts.get("w2")!.boots = 7;
        const { bootId } = ports.hosts;
        ports.hosts.bootId = (name) => bootId(name === "w1" ? "w2" : name);
        ports.nodes.cordon = () => assert.fail("cordoned");
        await assert.rejects(reboot(), /w1: SSH reached the node w2 instead/);
    });

    it("rolls a host back whose SSH destination changes during its drain", async () => {
        const { world, ports, reboot, printed } = setUp();
        const { bootId } = ports.hosts;
        const w1 = world.hosts.get("w1")!;
        ports.hosts.bootId = async (name) => (name === "w1" && w1.cordonedBy ? "other" : bootId(name));
        const result = await reboot().catch(String);
        assert.match(`${result}${printed().out}${printed().err}`, /check that SSH reaches the right host/);
        assert.deepEqual([w1.boots, w1.cordonedBy], [0, undefined]);
    });

    it("is healthy in any version", () => {
        const { inventory, facts } = observation(undefined, kubeadmInventory());
        const versions = { kubernetes: "1.30.0", etcd: "3.5.0", containerd: "1.7.0" };
        const report = statusReport({ inventory: { ...inventory, versions }, facts });
        assert.deepEqual(report.findings, statusReport({ inventory, facts }).findings);
        assert.ok(report.findings.every(({ check }) => check === "snapshots"));
    });

    it("has the units of its layout", () => {
        const inventory = kubeadmInventory({ runtimeUnit: "crio", etcdUnit: "etcd" });
        const units = (name: string) =>
            unitsOf(
                inventory,
                inventory.hosts.find((host) => host.name === name)!,
            );
        assert.deepEqual(
            [units("cp1"), units("w1")],
            [
                ["etcd", "crio", "kubelet"],
                ["crio", "kubelet"],
            ],
        );
    });

    it("reports other reboot tools only while kured has pods, or a Plan is being applied", async () => {
        const metadata = (name: string) => ({ namespace: "ops", name });
        const set = (name: string, image: string, desiredNumberScheduled: number) => ({
            metadata: metadata(name),
            spec: { template: { spec: { containers: [{ image }] } } },
            status: { desiredNumberScheduled },
        });
        const sets = [set("a", "mirror:5000/kubereboot/kured:1.20", 3), set("b", "kured", 0), set("c", "kured/x:1", 3)];
        const items = [{ metadata: metadata("idle") }, { metadata: metadata("os"), status: { applying: ["w1"] } }];
        const names = async (call: () => Promise<Buffer>) =>
            (await readRebooters({ call } as ApiCaller, { list: async () => sets })).map(({ name }) => name);
        assert.deepEqual(await names(async () => Buffer.from(JSON.stringify({ items }))), ["a", "os"]);
        assert.deepEqual(await names(() => Promise.reject(new ApiError(404, "not found", []))), ["a"]);
        // The list is forbidden even where its resource does not exist. Discovery then tells the two apart.
        const forbidden = (discovery) => {
            let calls = 0;
            return () => (calls++ === 0 ? Promise.reject(new ApiError(403, "forbidden", [])) : discovery());
        };
        assert.deepEqual(await names(forbidden(() => Promise.reject(new ApiError(404, "not found", [])))), ["a"]);
        const served = async () => Buffer.from('{"kind":"APIResourceList"}');
        await assert.rejects(names(forbidden(served)), /allow .* plans\.upgrade\.cattle\.io/);
    });
});
