import assert from "node:assert/strict";
import { gatherKubeadmFacts } from "../../../../../maintenance/actions/upgrade/kubeadmFacts";
import { addonTarget, etcdTarget } from "../../../../../maintenance/actions/upgrade/kubeadmRules";
import { upgradeJob } from "../../../../../maintenance/actions/upgrade/upgrade";
import { upgradeText } from "../../../../../maintenance/actions/upgrade/upgradeText";
import { limitOf } from "../../../../../model/installers";
import { packagedRelease } from "../../../../../model/release";
import { fakeIo } from "../../../../fakes/fakeIo";
import { sampleInventory } from "../../../../fakes/sampleCluster";
import { simCluster } from "../../cli/simExecution";
import { random } from "../../engine/simulation/random";
import { shapedWorld } from "../../engine/simulation/shapedWorld";
import { simPorts } from "../../engine/simulation/simPorts";
import { stage } from "../../engine/simulation/simReleases";
import { Killed } from "../../engine/simulation/simSession";
import { assertConsistent, hostsWith, planIn, upgradeOf } from "../../engine/simulation/simUpgrade";
import { REBOOT_W1 } from "../reboot/sampleRebootOptions";

const [OLD, NEW] = [packagedRelease("1.35.4", "3.6.6"), packagedRelease("1.36.3", "3.6.8")];
const NEXT = packagedRelease("1.37.3", "3.7.0");
const NODES = ["cp1", "cp2", "cp3", "w1", "w2"];
const BEFORE_NEXT = { ...NEW, etcd: "3.6.11" };
const SINGLE = "lb1 lb2 cp1* w1+ w2+";

function cluster({ from = OLD, to = NEW, shape = "lb1 lb2 cp1* cp2* cp3* w1+ w2+", recipients = ["age1x"] } = {}) {
    const shaped = shapedWorld(shape);
    const inventory = {
        ...shaped.inventory,
        installer: "kubeadm",
        snapshotPolicy: null,
        snapshotRecipients: recipients,
    };
    const world = { ...shaped, inventory, hasOutages: !shape.includes("cp3") };
    const releases = Object.assign(stage(world, from, to), {
        images: { "kube-proxy": `mirror:5000/kube-proxy:v${from.kubernetes}`, coredns: "mirror:5000/coredns:v1.13.1" },
        kubeadm: { cache: new Map(), pulled: new Set(), repositories: {}, previews: {} },
    });
    return { world, ...releases };
}

function setRelease(host, release, services = Object.keys(host.running)): void {
    host.files = release;
    for (const service of services) host.running[service] = release;
}

async function assertUpgraded(world, nodes = NODES): Promise<void> {
    const { staged, recorded, images, hosts, kubeadm } = world.releases;
    assertConsistent(world);
    assert.deepEqual(hostsWith(world, staged), nodes);
    assert.deepEqual(
        [recorded.kubernetes, ...Object.values(images)],
        [staged.kubernetes, `mirror:5000/kube-proxy:v${staged.kubernetes}`, "mirror:5000/coredns:v1.14.2"],
    );
    for (const name of nodes) assert.ok(hosts[name].cordons <= 1, `${name} was cordoned twice`);
    assert.deepEqual((await planIn(world)).plan.steps, []);
    assert.equal(kubeadm.cache.size, 0);
}

const refusalOf = (world, options = {}) =>
    planIn(world, options).then(
        ({ blockers }) => blockers?.join("\n") ?? "",
        ({ seen }) => seen.join("\n"),
    );

describe("the upgrade of a kubeadm cluster", () => {
    it("shares each node's drain with its packages and its reboot", async () => {
        const { world, hosts } = cluster();
        for (const name of NODES) Object.assign(hosts[name], { updates: ["linux"], hasKernelUpdate: true });
        assert.equal((await (await upgradeOf(world, { packages: "all" })).run()).kind, "finished");
        await assertUpgraded(world);
        for (const name of NODES) assert.deepEqual([hosts[name].updates, world.hosts.get(name).boots], [[], 1]);
    });

    for (const [title, shape, nodes] of [
        ["leaves external etcd alone", "lb1 lb2 e1* e2* e3* cp1 cp2 cp3 w1+ w2+", NODES],
        ["completes with one control plane", SINGLE, ["cp1", "w1", "w2"]],
    ])
        it(title, async () => {
            const { world } = cluster({ shape });
            const { run, drive } = await upgradeOf(world);
            drive.settings.acceptDowntime = world.hasOutages;
            assert.equal((await run()).kind, "finished");
            await assertUpgraded(world, nodes);
        });

    for (const [title, areStatic, to, withdrawn] of [
        [
            "withdraws a worker's static pods from their Services before a new minor version recreates them",
            true,
            NEW,
            true,
        ],
        ["leaves them in their Services for a patch version", true, packagedRelease("1.35.5", OLD.etcd), false],
        ["leaves a worker's DaemonSet pods in their Services", false, NEW, false],
    ])
        it(title, async () => {
            const world = Object.assign(cluster({ to }).world, { hasDaemonSet: true, areStatic });
            assert.equal((await (await upgradeOf(world)).run()).kind, "finished");
            await assertUpgraded(world);
            const { markedAt, disconnectedUntil } = world.hosts.get("w2");
            assert.deepEqual([markedAt !== undefined, disconnectedUntil], [withdrawn, undefined]);
        });

    describe("of a worker with an etcd member, while its static pods leave their Services", () => {
        async function upgradeWith(event) {
            const { world } = cluster({ shape: "lb1 lb2 cp1* cp2* w1*+ w2+" });
            Object.assign(world, { hasDaemonSet: true, areStatic: true });
            const worker = world.hosts.get("w1");
            const set = (value) => {
                Object.defineProperty(worker, "disconnectedUntil", { value, writable: true });
                event(world);
            };
            Object.defineProperty(worker, "disconnectedUntil", { set, configurable: true });
            const outcome = await (await upgradeOf(world)).run().catch((error) => error);
            assert.deepEqual(
                world.violations.filter((text) => text.includes("restarted etcd")),
                [],
            );
            return outcome;
        }

        it("transfers etcd leadership again if it has returned", async () => {
            assert.equal((await upgradeWith((world) => (world.leader = "w1"))).kind, "finished");
        });

        it("stops if another member fails", async () => {
            const { message } = await upgradeWith((world) => (world.hosts.get("cp2").upAt = Infinity));
            assert.match(message, /etcd would lose quorum.*cp2/);
        });
    });

    it("finishes an upgrade that was started by hand", async () => {
        const { world, hosts } = cluster();
        setRelease(hosts.cp1, NEW);
        setRelease(hosts.cp2, NEW, ["etcd", "control-plane"]);
        world.releases.recorded = { kubernetes: NEW.kubernetes };
        assert.equal((await (await upgradeOf(world)).run()).kind, "finished");
        await assertUpgraded(world);
        assert.deepEqual([hosts.cp1.cordons, hosts.cp2.cordons], [0, 1]);
    });

    it("lets a worker catch up that is two minor versions behind", async () => {
        const { world, hosts } = cluster({ from: NEW, to: OLD });
        setRelease(hosts.w1, packagedRelease("1.34.3"));
        assert.equal((await (await upgradeOf(world, { selected: ["w1"] })).run()).kind, "finished");
        assert.deepEqual([hostsWith(world, OLD), world.releases.recorded.kubernetes], [["w1"], NEW.kubernetes]);
    });

    it("plans with each edit once, and leaves only the control planes' images on the hosts", async () => {
        const { world, kubeadm } = cluster();
        const edits = [{ file: "config.yaml", field: "maxPods", change: "added" }];
        Object.assign(kubeadm.previews, { w1: { edits }, w2: { edits } });
        const { plan, warnings } = await planIn(world);
        assert.match(upgradeText(plan), /would discard:\n {2}config.yaml on w1, w2:\n {4}maxPods \(added\)$/);
        assert.doesNotMatch(`${upgradeText(plan)} ${warnings}`, /0\.0\.0/);
        assert.deepEqual([kubeadm.cache.size, kubeadm.pulled.size], [0, 3]);
    });

    it("warns once about the nodes with containerd 1, and refuses nothing", async () => {
        const { world } = cluster();
        const runtimes = { cp1: "containerd://1.7.24~ds1", w1: "containerd://1.7.24~ds1", w2: "cri-o://1.35.0" };
        const ports = simPorts(world, random(1), () => undefined);
        const list = async () =>
            (await ports.nodes.list()).map((node) => ({
                ...node,
                containerRuntimeVersion: runtimes[node.name] ?? "containerd://2.1.4",
            }));
        const { kubeadm, findings } = await gatherKubeadmFacts({
            inventory: world.inventory,
            version: NEW.kubernetes,
            choices: { selected: NODES },
            ports: { ...ports, nodes: { ...ports.nodes, list } },
            report: () => undefined,
        });
        const warnings = kubeadm.warnings.filter((line) => line.includes("containerd"));
        assert.match(
            warnings.join("\n"),
            /^containerd 1\.7\.24~ds1 on cp1, w1: .*1\.38.*containerd 2\.0 or newer[^\n]*$/,
        );
        assert.deepEqual(findings, []);
    });

    for (const [title, expected, settings, change, options] of [
        [
            "a skipped minor version",
            /1.37.0 skips a minor version \(1.35.4 on cp1, /,
            { to: packagedRelease("1.37.0") },
        ],
        ["a downgrade", /1.35.1 would be a downgrade/, { to: packagedRelease("1.35.1") }],
        ["an unsupported version", /1.34 or newer/, { to: packagedRelease("1.33.1") }],
        [
            "an etcd that is too old for a version without a known upgrade path",
            /3.9.0 needs the previous minor version .*set etcd.local.imageTag/,
            { to: packagedRelease("1.36.3", "3.9.0") },
        ],
        ["a cluster without a snapshot key", /recipients` in the cluster file/, { recipients: [] }],
        [
            "a repository",
            /^w1, w2: unsigned: fix it$/,
            {},
            ({ repositories }) => (repositories.w1 = repositories.w2 = "unsigned"),
        ],
        ["a conflict", /^cp3: a conflict$/, {}, ({ previews }) => (previews.cp3 = { blockers: ["a conflict"] })],
        [
            "a setting that the new binaries reject, once for all hosts",
            /^cp2: a flag\ncp2, w1, w2: a gate$/,
            {},
            (kubeadm) => (kubeadm.rejected = { cp2: ["a flag", "a gate"], w1: ["a gate"], w2: ["a gate"] }),
        ],
        [
            "a control plane's image that cannot be pulled",
            /^cp3: cannot pull kube-apiserver:v1.36.3$/,
            {},
            (kubeadm) => (kubeadm.unpullable = /cp3 kube-apiserver/),
        ],
        ["a worker before the control planes", /kubelet on w1 would be newer/, {}, undefined, { selected: ["w1"] }],
    ])
        it(`refuses ${title}`, async () => {
            const { world, kubeadm } = cluster(settings);
            change?.(kubeadm);
            assert.match(await refusalOf(world, options), expected);
            assert.equal(kubeadm.cache.size, 0);
        });

    for (const [from, between, to] of [
        [NEW, "3.6.11", NEXT],
        [packagedRelease("1.35.4", "3.5.21"), "3.5.26", NEW],
    ])
        it(`reaches ${to.kubernetes} with etcd ${between}, and etcd ${to.etcd} in a second run without a drain`, async () => {
            const { world, hosts, kubeadm } = cluster({ from, to: { ...to, etcd: between } });
            kubeadm.etcd = to.etcd;
            const { warnings } = await planIn(world);
            const announced = `etcd gets ${between} instead of kubeadm's ${to.etcd}.* run the same command again`;
            assert.match(warnings.join("\n"), new RegExp(announced));
            for (const staged of [world.releases.staged, to]) {
                world.releases.staged = staged;
                assert.equal((await (await upgradeOf(world)).run()).kind, "finished");
                assertConsistent(world);
                for (const name of NODES) assert.equal(hosts[name].running.kubelet.kubernetes, to.kubernetes);
                for (const name of NODES.slice(0, 3)) assert.equal(hosts[name].running.etcd.etcd, staged.etcd);
            }
            assert.equal(hosts.w1.cordons, 1);
            const last = await planIn(world);
            assert.deepEqual([last.plan.steps, last.warnings.filter((line) => line.includes("etcd gets"))], [[], []]);
        });

    it("does not advise a pinned etcd tag once a member has a newer one", async () => {
        const { world, hosts } = cluster({ from: packagedRelease("1.35.4", "3.5.21") });
        setRelease(hosts.cp1, NEW);
        assert.match(await refusalOf(world), /on cp2, cp3\): set the image tag to 3.5.26-0 in \S+etcd.yaml/);
    });

    it("explains how to skip a worker that is off, and then plans without it", async () => {
        const { world } = cluster({ shape: "lb1 lb2 cp1* cp2* cp3* w1+ w2+ w3+" });
        world.hosts.get("w3").upAt = Infinity;
        const ports = simPorts(world, random(1), () => undefined);
        const request = { ...REBOOT_W1, host: [], reboot: "required", kubernetes: NEW.kubernetes };
        const plan = (outOfService) =>
            upgradeJob(simCluster(world, ports), { ...request, outOfService }, fakeIo().io).plan(undefined, "run-1");
        await assert.rejects(plan([]), /pass --out-of-service w3/);
        const { context } = await plan(["w3"]);
        assert.deepEqual(Object.keys(context.settings.upgrade.kubeadm.staged), NODES);
    });

    it("lists the edits of a plan that is refused", async () => {
        const { world, kubeadm } = cluster();
        kubeadm.previews.cp3 = { blockers: ["a conflict"] };
        kubeadm.previews.w1 = { edits: [{ file: "config.yaml", field: "maxPods", change: "added" }] };
        const ports = simPorts(world, random(1), () => undefined);
        const request = { ...REBOOT_W1, host: [], reboot: "required", kubernetes: NEW.kubernetes };
        const { io, printed } = fakeIo();
        await assert.rejects(upgradeJob(simCluster(world, ports), request, io).plan(undefined, "run-1"), /a conflict/);
        assert.match(printed().err, /config.yaml on w1:\n +maxPods/);
    });

    it("refuses a stack and Kubespray", () => {
        assert.throws(() => upgradeJob({ inventory: sampleInventory() }, { kubernetes: "1.36.3" }), /needs --cluster/);
        assert.match(limitOf("upgrade --kubernetes", "kubespray").instead, /upgrade-cluster.yml/);
        assert.equal(limitOf("upgrade --kubernetes", "kubeadm"), undefined);
    });

    for (const [host, image] of [
        ["cp3", "kube-apiserver"],
        ["w2", "kube-proxy"],
    ])
        it(`stops before any host leaves service if ${host} cannot pull ${image}, and resumes`, async () => {
            const { world, kubeadm, hosts } = cluster();
            const { run } = await upgradeOf(world);
            kubeadm.unpullable = new RegExp(`${host} .*${image}`);
            const { kind, why } = await run();
            assert.match(`${kind} ${why}`, new RegExp(`^refused .*${host}: cannot pull .*${image}:v1.36.3`));
            assert.ok(NODES.every((name) => hosts[name].cordons === 0));
            delete kubeadm.unpullable;
            await run();
            await assertUpgraded(world);
        });

    it("rolls back an API server that crash-loops, without sending it traffic", async () => {
        const { world, hosts } = cluster();
        hosts.cp2.fault = "crash-loop";
        assert.match((await (await upgradeOf(world)).run()).why, /cp2 was rolled back: .*crash-looping/);
        assertConsistent(world);
        assert.deepEqual(hostsWith(world, NEW), []);
    });

    for (const [shape, reboot] of [
        [SINGLE, "required"],
        [SINGLE, "always"],
        [undefined, "required"],
    ])
        it(`keeps only a new etcd minor version if the API server of ${shape ? "the only" : "the last"} member crash-loops, with --reboot ${reboot}`, async () => {
            const { world, hosts } = cluster({ from: BEFORE_NEXT, to: NEXT, shape });
            hosts.cp1.fault = "crash-loop";
            const { plan } = await planIn(world, { reboot });
            assert.match(upgradeText(plan), /etcd 3.7.0 cannot be rolled back once it has started on cp1/);
            const { run, drive } = await upgradeOf(world, { reboot });
            drive.settings.acceptDowntime = world.hasOutages;
            assert.match((await run()).why, /cp1 was rolled back, except for etcd 3.7.0.*crash-looping/);
            assertConsistent(world);
            assert.deepEqual(hosts.cp1.files, { ...BEFORE_NEXT, etcd: NEXT.etcd });
            delete hosts.cp1.fault;
            assert.equal((await run()).kind, "finished");
            assertConsistent(world);
            assert.equal(hosts.cp1.running["control-plane"], NEXT);
        });

    it("never lowers the version of etcd or an add-on, and leaves add-ons of others alone", () => {
        assert.equal(etcdTarget([{ etcd: { tag: "3.6.6-0" } }, { etcd: { tag: "3.6.10-0" } }], "3.6.8-0"), "3.6.10-0");
        const target = (image, leftAlone?) => addonTarget({ name: "coredns", image, leftAlone }, "v1.14.2");
        assert.deepEqual(target("coredns:v1.14.10"), {});
        assert.deepEqual(target("coredns/coredns:1.9.0"), { image: "coredns/coredns:1.14.2" });
        for (const found of [target("c:v1.9.0", "Helm manages it"), target("c:v1.9.0@sha256:ab"), target("c:latest")])
            assert.deepEqual(Object.keys(found), ["warning"]);
    });
});

describe("a killed upgrade of a kubeadm cluster @simulation", function () {
    this.timeout(0);
    const pointOf = ({ host, phase, state }) => `${host?.replace(/\d/, "")} ${phase} ${state}`;

    for (const [title, to, fault] of [
        ["a minor version", NEW],
        ["a patch version", packagedRelease("1.35.5", OLD.etcd)],
        ["an API server that crash-loops", NEW, "crash-loop"],
    ])
        for (const next of ["run", "abort"])
            it(`to ${title} survives ${next === "run" ? "resume" : next} at the start and the end of every phase`, async () => {
                const start = async () => {
                    const { world, hosts } = cluster({ to });
                    hosts.cp2.fault = fault;
                    return { world, ...(await upgradeOf(world)) };
                };
                const whole = await start();
                await whole.run();
                const points = whole.drive.entries.map(pointOf);
                assert.ok(points.includes("@stage stage-release finished"));
                for (const [entry, { kind, state }] of whole.drive.entries.entries()) {
                    if (kind !== "phase" || points.indexOf(points[entry]) < entry) continue;
                    const { world, ...upgrade } = await start();
                    const killed = upgrade.run({ killedAt: { entry, written: state === "started" } });
                    await assert.rejects(killed, (error) => (error.cause ?? error) instanceof Killed, points[entry]);
                    await upgrade[next]();
                    assertConsistent(world);
                    if (fault) assert.deepEqual(hostsWith(world, to), [], points[entry]);
                    else if (next === "run") await assertUpgraded(world);
                }
            });

    for (const next of ["run", "abort"])
        it(`gets the only API server back from a crash loop on a new etcd with ${next === "run" ? "resume" : next}`, async () => {
            const start = async () => {
                const { world, hosts } = cluster({ from: BEFORE_NEXT, to: NEXT, shape: SINGLE });
                hosts.cp1.fault = "crash-loop";
                const upgrade = await upgradeOf(world);
                upgrade.drive.settings.acceptDowntime = true;
                return { world, hosts, ...upgrade };
            };
            const whole = await start();
            await whole.run();
            for (const [entry, found] of whole.drive.entries.entries()) {
                if (found.kind !== "phase" || found.host !== "cp1") continue;
                const { world, hosts, ...upgrade } = await start();
                const killed = upgrade.run({ killedAt: { entry, written: found.state === "started" } });
                await assert.rejects(killed, (error) => (error.cause ?? error) instanceof Killed, pointOf(found));
                await upgrade[next]();
                assertConsistent(world);
                assert.equal(hosts.cp1.running["control-plane"].kubernetes, NEW.kubernetes, pointOf(found));
            }
        });
});
