import assert from "node:assert/strict";
import { upgradeJob } from "../../../../../maintenance/actions/upgrade/upgrade";
import { versionWarnings } from "../../../../../maintenance/actions/upgrade/upgradeRules";
import { upgradeText } from "../../../../../maintenance/actions/upgrade/upgradeText";
import { fakeIo } from "../../../../fakes/fakeIo";
import { inventoryWithExternalEtcd, sampleInventory } from "../../../../fakes/sampleCluster";
import { CLEAN_PACKAGES, NEXT_MINOR, OLD_RELEASE } from "../../../../fakes/sampleReleases";
import { simCluster } from "../../cli/simExecution";
import { random } from "../../engine/simulation/random";
import { simPorts } from "../../engine/simulation/simPorts";
import { clusterObjects, stage } from "../../engine/simulation/simReleases";
import { planIn } from "../../engine/simulation/simUpgrade";
import { idleWorld } from "../../engine/simulation/world";
import { REBOOT_W1 } from "../reboot/sampleRebootOptions";

const STACKED = sampleInventory();
const EXTERNAL = inventoryWithExternalEtcd();
const PATCH = { kubernetes: "1.35.5" };
const MINOR = { kubernetes: "1.36.3" };

/**
 * Builds a simulated cluster. Releases are given as differences from the old release: `from` for all hosts, `on` for
 * single hosts, and `objects` for what etcd stores.
 */
function worldOf({ to = {}, from = {}, on = {}, objects = from, inventory = STACKED, updates = [] }) {
    const world = idleWorld(inventory);
    const releases = stage(world, { ...OLD_RELEASE, ...from }, { ...OLD_RELEASE, ...to });
    Object.assign(releases, clusterObjects(world, { ...OLD_RELEASE, ...objects }));
    for (const [name, change] of Object.entries(on)) {
        const host = releases.hosts[name];
        host.files = { ...OLD_RELEASE, ...change };
        for (const service of Object.keys(host.running)) host.running[service] = host.files;
    }
    for (const name of updates) releases.hosts[name].updates = ["openssl"];
    return world;
}

const plan = (given) => planIn(worldOf(given), given.options, given.edit);
/** The plan's hosts in order. `~` marks a host that is not drained. */
const order = ({ steps }) =>
    steps
        .map(({ hosts, role, sequence }) => (role ? `${role === sequence ? "" : "~"}${hosts.join("+")}` : sequence))
        .join(" ");
const onHost = (name, change) => (facts) => ({
    ...facts,
    hosts: facts.hosts.map((each) => (each.host.name === name ? { ...each, ...change(each) } : each)),
});
const withReportedReleases = (name, found) => onHost(name, ({ releases }) => ({ releases: { ...releases, ...found } }));

describe("the plan of an upgrade after earlier package updates", () => {
    const planAfterUpdates = (state, options = {}) => {
        const needsReboot = options.reboot !== "never";
        const edit = onHost("lb1", () => ({ needsReboot, packageState: { ...CLEAN_PACKAGES, ...state } }));
        return plan({ options, edit });
    };
    const KERNEL = { unconfigured: ["linux-image-6"], bootFaults: ["linux-image-6 is half-configured"] };

    it("names the services that map a deleted library, in a warning if their host is not rebooted", async () => {
        const rebooting = await planAfterUpdates({ staleServices: ["haproxy"] });
        assert.match(upgradeText(rebooting.plan), /^lb1:\n {2}services with deleted libraries: haproxy\n {2}reboot$/m);
        assert.doesNotMatch(rebooting.warnings.join(), /haproxy/);
        const { warnings } = await planAfterUpdates({ staleServices: ["haproxy"] }, { reboot: "never" });
        assert.match(warnings.join(), /^lb1: a deleted library is still mapped by haproxy/);
    });

    it("reports why a host may miss updates, also when there is nothing to upgrade", async () => {
        const { warnings } = await plan({ edit: onHost("w1", () => ({ updateWarnings: ["no advisories"] })) });
        assert.deepEqual(warnings, ["w1: no advisories"]);
    });

    it("reports a repository once for all hosts that cannot use it", async () => {
        const withSkippedRepository = (name) => onHost(name, () => ({ updateWarnings: ["expired key"] }));
        const { warnings } = await plan({
            edit: (facts) => withSkippedRepository("w1")(withSkippedRepository("w3")(facts)),
        });
        assert.deepEqual(warnings, ["w1, w3: expired key"]);
        const world = worldOf({});
        for (const name of ["w1", "w3"]) world.releases.hosts[name].sourceFault = "refresh";
        const { blockers } = await planIn(world, { packages: "all" });
        assert.deepEqual(blockers, ["w1, w3: the repository is unreachable"]);
    });

    it("refuses a reboot into a half-configured kernel, unless --packages finishes its installation first", async () => {
        assert.match(
            (await planAfterUpdates(KERNEL)).blockers.join(),
            /^lb1: its next boot may fail: linux-image-6 is half/,
        );
        assert.match(
            (await planAfterUpdates(KERNEL, { reboot: "never" })).warnings.join(),
            /^lb1: its next boot may fail/,
        );
        for (const reboot of ["required", "never"]) {
            const planned = await planAfterUpdates(KERNEL, { packages: "security", reboot });
            assert.equal(planned.upgrade.hosts.lb1.packages, "security");
            assert.deepEqual(planned.plan.hosts[0].packages, ["linux-image-6"]);
        }
        const withoutInitramfs = await planAfterUpdates(
            { bootFaults: ["kernel 6 has no initramfs"] },
            { packages: "all" },
        );
        assert.equal(withoutInitramfs.kind, "refused");
    });
});

describe("the plan of an upgrade", () => {
    it("drains only the hosts with staged kubelet fields, and names those", async () => {
        const edit = withReportedReleases("w2", { stagedKubeletFields: ["maxPods", "systemReserved"] });
        const planned = await plan({ edit });
        assert.equal(order(planned.plan), "w2");
        assert.match(upgradeText(planned.plan), /^w2:\n {2}kubelet fields: maxPods, systemReserved\n/m);
        assert.equal(order((await plan({ edit, to: PATCH })).plan), "snapshot ~cp2 ~cp3 ~cp1 cluster ~w1 ~w3 w2");
    });

    for (const [title, given, expected] of [
        ["nothing", {}, ""],
        ["a minor version", { to: MINOR }, "snapshot cp2 cp3 cp1 cluster w1 w2 w3"],
        ["a patch version", { to: PATCH }, "snapshot ~cp2 ~cp3 ~cp1 cluster ~w1 ~w2 ~w3"],
        ["containerd", { to: { containerd: "2.3.4" } }, "cp2 cp3 cp1 w1 w2 w3"],
        [
            "containerd from LTS to LTS",
            { from: { containerd: "2.0.11" }, to: { containerd: "2.3.4" } },
            "cp2 cp3 cp1 w1 w2 w3",
        ],
        ["kubelet settings", { to: { kubeletSettings: "k2" } }, "cp2 cp3 cp1 w1 w2 w3"],
        ["etcd settings", { to: { etcdSettings: "e2" } }, "~cp2 ~cp3 ~cp1 ~w1 ~w2 ~w3"],
        ["external etcd", { to: NEXT_MINOR, inventory: EXTERNAL }, "snapshot e2 e3 e1 cp1 cp2 cluster w1 w2 w3"],
        [
            "parallel workers",
            { to: MINOR, options: { maxParallelWorkers: 2 } },
            "snapshot cp2 cp3 cp1 cluster w1 w2+w3",
        ],
        ["packages", { updates: ["lb1", "lb2", "w2", "cp1"], options: { packages: "all" } }, "cp1 w2 lb2 lb1"],
        ["updates without --packages", { updates: ["w2"] }, ""],
        ["--reboot always", { options: { reboot: "always" } }, "cp2 cp3 cp1 w1 w2 w3 lb2 lb1"],
        ["--no-snapshot", { to: MINOR, options: { snapshot: false, selected: ["cp1"] } }, "cp1"],
        ["the last control plane", { to: MINOR, on: { cp1: MINOR, cp2: MINOR } }, "snapshot cp3 cluster w1 w2 w3"],
        ["the last worker", { to: MINOR, from: MINOR, on: { w2: {} } }, "w2"],
        ["a restored older snapshot", { to: MINOR, from: MINOR, objects: {} }, "cluster"],
        ["the downgrade after that restore", { from: MINOR, objects: {} }, "snapshot w1 w2 w3 cp2 cp3 cp1"],
        ["the downgrade of one control plane", { on: { cp2: MINOR } }, "snapshot cp2"],
        ["the downgrade of one etcd member", { on: { cp2: { etcd: "3.7.5" } } }, "snapshot ~cp2"],
        [
            "no new version without a snapshot policy",
            { to: { runc: "1.4.0" }, inventory: { ...STACKED, snapshotPolicy: null } },
            "cp2 cp3 cp1 w1 w2 w3",
        ],
        [
            "a kubelet that is older than its files",
            { to: PATCH, from: PATCH, edit: onHost("w1", () => ({ from: OLD_RELEASE })) },
            "~w1",
        ],
    ])
        it(`has the steps for ${title}`, async () => {
            const planned = await plan(given);
            assert.equal(planned.blockers ?? order(planned.plan), expected);
        });

    for (const [expected, given] of [
        [/^Kubernetes 1.37.1 skips a minor version \(cp1, .*w3 run 1.35.4/, { to: { kubernetes: "1.37.1" } }],
        [/skips a minor version \(w1 runs 1.34.3\)/, { to: MINOR, on: { w1: { kubernetes: "1.34.3" } } }],
        [/w1 runs 1.33.3\): remove each such worker/, { to: PATCH, on: { w1: { kubernetes: "1.33.3" } } }],
        [/older minor version .*restore a snapshot of 1.35$/, { from: MINOR }],
        [
            /^kubelet on w1 would be newer than the API server of cp3/,
            { to: MINOR, options: { selected: ["cp1", "cp2", "w1"] } },
        ],
        [/^etcd 3.8.0 .* skips a minor version/, { to: { etcd: "3.8.0" } }],
        [/^etcd 3.6.11 .* is an older minor version/, { from: { etcd: "3.7.5" } }],
        [/cp2 runs 3.6.10\) needs 3.6.11 or newer/, { to: { etcd: "3.7.5" }, on: { cp2: { etcd: "3.6.10" } } }],
        [/^etcd 3.6.11 .* needs 3.5.26 or newer/, { from: { etcd: "3.5.21" } }],
        [/needs an upgrade of its own/, { to: { ...MINOR, etcd: "3.7.5" } }],
        [/^containerd 2.4.3 skips a minor version/, { to: { containerd: "2.4.3" } }],
        [/^containerd 2.3.4 skips a minor/, { from: { containerd: "2.1.9" }, to: { containerd: "2.3.4" } }],
        [/^containerd 2.2.3 skips a minor/, { from: { containerd: "2.0.11" }, to: { containerd: "2.2.3" } }],
        [/takes no snapshots.*--no-snapshot/, { to: PATCH, inventory: { ...STACKED, snapshotPolicy: null } }],
        [/^w1 has not recorded its active release/, { to: PATCH, edit: onHost("w1", () => ({ from: undefined })) }],
        [/not staged on w1: .*::w1-prepare'`$/, { to: PATCH, edit: withReportedReleases("w1", { staged: undefined }) }],
        [/not staged on w1/, { to: PATCH, edit: withReportedReleases("w1", { staged: OLD_RELEASE }) }],
        [/^kubelet on w1 is damaged/, { to: PATCH, edit: withReportedReleases("w1", { damaged: ["kubelet"] }) }],
        [
            /^w1 lacks the image pause: .*w1-runtime/,
            { to: PATCH, edit: withReportedReleases("w1", { missingImages: ["pause"] }) },
        ],
        [
            /^the staged kubeadm on w1 is 1.35.4, not 1.35.5/,
            {
                to: PATCH,
                edit: withReportedReleases("w1", {
                    binaries: [{ component: "kubeadm", key: "kubernetes", version: "1.35.4" }],
                }),
            },
        ],
    ])
        it(`is refused with ${expected}`, async () => {
            const { blockers } = await plan(given);
            assert.equal(blockers?.length, 1, String(blockers));
            assert.match(blockers[0], expected);
        });

    it("is refused with all problems together", async () => {
        const to = { kubernetes: "1.37.1", containerd: "2.4.3" };
        const world = worldOf({ to, inventory: { ...STACKED, snapshotPolicy: null } });
        world.hosts.get("w3").upAt = Infinity;
        const { blockers } = await planIn(world, {}, withReportedReleases("w1", { damaged: ["kubelet"] }));
        for (const part of [
            "w3: no response",
            "Kubernetes 1.37.1",
            "containerd 2.4.3",
            "damaged",
            "no snapshots",
            "check its power",
        ])
            assert.ok(blockers.join().includes(part), `${part} in ${blockers.join("\n")}`);
    });

    it("marks only the member that completes a new etcd minor version as irreversible", async () => {
        const irreversibleHosts = async (given) =>
            Object.entries((await plan(given)).upgrade.hosts).flatMap(([name, work]) =>
                work.isIrreversible ? [name] : [],
            );
        assert.deepEqual(await irreversibleHosts({ to: { etcd: "3.7.5" } }), ["cp1"]);
        assert.deepEqual(await irreversibleHosts({ to: { etcd: "3.7.5" }, inventory: EXTERNAL }), ["e1"]);
        assert.deepEqual(await irreversibleHosts({ to: { etcd: "3.7.5" }, options: { selected: ["cp1", "cp2"] } }), []);
        assert.deepEqual(await irreversibleHosts({ to: { etcd: "3.6.13" } }), []);
    });

    it("warns of a containerd that is older than recommended", () => {
        assert.deepEqual(versionWarnings(OLD_RELEASE), []);
        assert.match(versionWarnings({ ...OLD_RELEASE, kubernetes: "1.37.1" })[0], /^containerd 2.3.0 or newer/);
    });

    describe("from the command line", () => {
        const planFor = async (request, isRecorded = true) => {
            const release = isRecorded ? { ...OLD_RELEASE, ...MINOR } : undefined;
            const world = worldOf({ to: MINOR, inventory: { ...STACKED, release } });
            const cluster = simCluster(
                world,
                simPorts(world, random(1), () => undefined),
            );
            const upgradeOptions = { ...REBOOT_W1, host: [], reboot: "required", snapshot: true, ...request };
            return order((await upgradeJob(cluster, upgradeOptions, fakeIo().io).plan(undefined, "run-1")).plan);
        };

        it("has the hosts of --host and --role", async () => {
            assert.equal(await planFor({ host: ["cp3"] }), "snapshot cp3");
            assert.equal(await planFor({ role: ["control-plane"] }), "snapshot cp2 cp3 cp1 cluster");
            assert.equal(await planFor({ host: ["cp3", "w1"], role: ["control-plane"] }), "snapshot cp3");
            assert.equal(await planFor({ role: ["load-balancer"] }), "");
        });

        it("is refused for an unknown host, and before `pulumi up` has recorded a release", async () => {
            await assert.rejects(planFor({ host: ["cp9"] }), /cp9: is no host of sample/);
            await assert.rejects(planFor({}, false), /have not recorded their active release/);
        });
    });

    describe("as text", () => {
        it("reports when there is nothing to do", async () => {
            assert.equal(upgradeText((await plan({})).plan), "Nothing to upgrade.");
        });

        it("has the steps, each change once, and the diff of the manifests that are replaced", async () => {
            const manifestDiff = ["etcd.yaml + --initial-cluster-state", "kube-apiserver.yaml + image: new"];
            const planned = await plan({
                ...{ to: PATCH, updates: ["lb1"], edit: withReportedReleases("cp2", { manifestDiff }) },
                options: { packages: "all", selected: ["cp1", "cp2", "cp3", "lb1"] },
            });
            assert.deepEqual(upgradeText(planned.plan).split("\n"), [
                "  1. an etcd snapshot",
                "  2. cp2 (control-plane, no drain)",
                "  3. cp3 (control-plane, no drain)",
                "  4. cp1 (control-plane, no drain)",
                "  5. kubeadm's configuration and the add-ons",
                "  6. lb1 (load-balancer)",
                "For each host, check that the cluster is healthy, then:",
                "  control-plane, no drain: move API traffic away, upgrade and restart it, verify it, and return it to service",
                "  load-balancer: move the VIP away, upgrade it, and wait until it can serve again",
                "cp2, cp3, cp1:",
                "  kubernetes: 1.35.4 -> 1.35.5",
                "lb1:",
                "  packages: openssl",
                "  reboot if required",
                "The cluster:",
                "  kubeadm-config kubernetes: 1.35.4 -> 1.35.5",
                "  kube-proxy: registry.k8s.io/kube-proxy:v1.35.4 -> registry.k8s.io/kube-proxy:v1.35.5",
                "Static pod manifests:",
                "  kube-apiserver.yaml + image: new",
            ]);
        });

        it("names changed settings without their hashes", async () => {
            const text = upgradeText((await plan({ to: { etcdSettings: "e2" } })).plan);
            assert.match(text, /cp1:\n {2}etcd settings\nw1, w2, w3:\n {2}command-line tools only$/);
        });
    });
});
