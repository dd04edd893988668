import assert from "node:assert/strict";
import { globSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { departureOf } from "../../../maintenance/actions/leave/departure";
import { rebootCluster } from "../../../maintenance/cli/session";
import { REBOOT_W1 } from "../../unit/maintenance/actions/reboot/sampleRebootOptions";
import { SETTINGS } from "../../unit/maintenance/engine/simulation/simSession";
import { RebootingHost } from "../../unit/maintenance/phases/rebootingHost";
import { WORKERS } from "./clusterInUse";
import { ClusterWithState } from "./clusterWithState";
import { ManagementHost } from "./managementHost";
import { refusal } from "./rebootApi";
import { changeObjects, patchPods } from "../../fakes/memoryReads";

const SAFE = "cluster-autoscaler.kubernetes.io/safe-to-evict";
const TIMER = ["reboot", "--role", "worker", "--unattended"];
const REBOOT = ["reboot", "--role", "worker", "--yes"];
const container = (more) => ({ containers: [{ name: "app", ...more }] });
const mounting = (source, mountPath) => ({
    spec: { volumes: [{ name: "data", ...source }], ...container({ volumeMounts: [{ name: "data", mountPath }] }) },
});
const DATA = mounting({ emptyDir: {} }, "/data");
const showing =
    (files, bytes = files) =>
    async (_host, places) =>
        places.map(() => ({ files, bytes, ageSeconds: 180 }));
const ONCE = { spec: { restartPolicy: "Never" } };
const requesting = (cpu, more = {}) => ({ spec: { ...container({ resources: { requests: { cpu } } }), ...more } });

describe("a drain that would destroy something", () => {
    let cluster, host;
    beforeEach(async () => {
        cluster = await new ClusterWithState().start();
        host = await new ManagementHost().start(cluster.world, cluster.ports);
        cluster.ports.hosts.rebootRequired = async (name) => cluster.world.hosts.get(name).boots === 0;
    });
    afterEach(() => Promise.all([cluster.close(), host.close()]));

    async function exits(code, ...args) {
        const result = await host.quorate(...args);
        assert.equal(result.code, code, result.text);
        return result.text;
    }
    const removed = () => cluster.removed.map(({ name }) => name);
    const linesIn = (text) => /^( *)disposable:(\n\1 {2}- .*)+$/m.exec(text)[0];
    const paste = (text) => Object.assign(cluster.world.inventory, parse(linesIn(text)));
    /** Runs a callback once, before the first such request for a host. */
    function before(wanted, name, work) {
        host.before = (request, subject) => {
            if (request !== wanted || subject !== name) return;
            host.before = () => undefined;
            work();
        };
    }

    it("is skipped by a timer, whose notification has the lines that let a later run do it", async () => {
        cluster.add("StatefulSet/db", "db-0", "w1", DATA);
        cluster.add("Pod/debug", "debug", "w1");
        const job = cluster.add("Job/report", "report-x", "w1");
        const start = cluster.world.now;
        await exits(4, ...TIMER);
        assert.deepEqual([cluster.boots(), removed()], [[0, 1, 1], []]);
        assert.ok(cluster.world.now - start < 20 * 60_000, "it does not wait for the Job of a host that it skips");
        const { text } = host.notices.at(-1);
        assert.match(text, /shop\/db on w1 would lose its data in emptyDir data at \/data.*not rebooted: w1/s);
        assert.match(text, /`pulumi up`:\n {4}disposable:\n {6}- shop\/db\/data\n {6}- shop\/debug\n/);
        assert.equal(linesIn(await exits(4, ...TIMER)), linesIn(text));

        paste(text);
        assert.match(await exits(4, ...TIMER), /Job shop\/report on w1 .*last attempt.*wait until the Job/s);
        job.endsAt = 0;
        await exits(0, ...TIMER);
        assert.deepEqual(cluster.boots(), [1, 1, 1]);
    });

    it("does not hold up a timer's other zones", async () => {
        WORKERS.forEach((name) => (cluster.nodes[name].labels["topology.kubernetes.io/zone"] = name));
        cluster.add("Pod/debug", "debug", "w1");
        await exits(4, ...TIMER);
        assert.deepEqual(cluster.boots(), [0, 1, 1]);
    });

    for (const [title, owner, more, expected] of [
        ["data in an emptyDir", "StatefulSet/app", DATA, /would lose its data/],
        ["a pod without a controller", "Pod/app", {}, /has no controller/],
        ["a do-not-evict pod", "StatefulSet/app", { annotations: { [SAFE]: "false" } }, /is marked safe-to-evict/],
    ])
        it(`is refused for ${title}, despite --yes and --policy force, until the printed option is passed`, async () => {
            cluster.add(owner, "app", "w2", more);
            await exits(4, "drain", "w2", "--yes");
            await exits(4, ...REBOOT, "--disposable", "shop/ap,other/*");
            const text = await exits(4, ...REBOOT, "--policy", "force");
            assert.match(text, expected);
            assert.deepEqual([cluster.boots(), removed()], [[0, 0, 0], []]);
            await exits(0, ...REBOOT, "--disposable", /`--disposable '(.*?)'`/.exec(text)[1]);
        });

    it("prints a cluster file's whole key, and rejects an entry without a namespace", async () => {
        Object.assign(cluster.world.inventory, { installer: "kubeadm", disposable: ["*/cache"] });
        cluster.add("Pod/debug", "debug", "w1");
        assert.match(await exits(4, ...REBOOT), /cluster file:\ndisposable:\n {2}- "\*\/cache"\n {2}- shop\/debug\n/);
        assert.match(await exits(2, ...REBOOT, "--disposable", "debug"), /expected namespace\/name/);
    });

    it("needs no consent for an annotated pod, a probe pod, or a volume that the host shows to be empty", async () => {
        cluster.add("Pod/debug", "debug", "w1", { annotations: { [SAFE]: "true" } });
        cluster.add("Pod/probe", "probe", "w1");
        cluster.budgets.push({ name: "quorate.dev/network-probe", selects: () => true, maxUnavailable: 9 });
        cluster.ports.hosts.volumeUsage = showing(0);
        await exits(0, "reboot", "w1", "--yes");
        cluster.budgets = [];
        cluster.add("StatefulSet/db", "db-0", "w2", DATA);
        await exits(0, "reboot", "w2", "--yes");
        cluster.ports.hosts.volumeUsage = () => Promise.reject(new Error("no answer"));
        await exits(4, ...REBOOT);
    });

    it("waits for a Job after the other hosts, also for one that starts just before the cordon", async () => {
        before("nodes.cordon", "w1", () =>
            cluster.add("Job/report", "report-x", "w1", { endsAt: cluster.world.now + 900_000 }),
        );
        const text = await exits(0, ...REBOOT);
        assert.match(text, /waiting: Job shop\/report on w1/);
        assert.deepEqual([cluster.boots(), removed()], [[1, 1, 1], []]);
    });

    it("counts all pods of a Job on the host against its backoffLimit", async () => {
        cluster.backoffLimit = 1;
        cluster.add("Job/report", "report-x", "w1");
        await exits(0, "reboot", "w1", "--dry-run");
        cluster.add("Job/report", "report-y", "w1");
        assert.match(await exits(4, "reboot", "w1", "--dry-run"), /give it up with `--disposable 'shop\/report'`/);
        await exits(0, "reboot", "w1", "--dry-run", "--disposable", "shop/report");
    });

    for (const [owner, more] of [
        ["Job/app", { annotations: { [SAFE]: "false" } }],
        ["Workflow/app", ONCE],
        ["TaskRun/app", { spec: { ...DATA.spec, ...ONCE.spec } }],
        ["EphemeralRunner/app", ONCE],
        ["DataUpload/app", { spec: { restartPolicy: "OnFailure" } }],
        ["Pod/app", ONCE],
    ])
        it(`defers the host of a running ${owner}, also if it is marked or has data`, async () => {
            cluster.backoffLimit = 6;
            cluster.add(owner, "app", "w1", more);
            assert.match(await exits(0, ...REBOOT, "--dry-run"), /w1 is deferred: .*shop\/app on w1/);
        });

    for (const [kind, first, second] of [
        ["Job", "app-29384756", "app-29384816"],
        ["ReplicaSet", "app-6f7d9c5b84", "app-79bdc44f5"],
    ])
        it(`is accepted for each later ${kind} of the same owner, and for no other workload`, async () => {
            const dryRun = (code, ...more) => exits(code, "reboot", "w1", "--dry-run", ...more);
            const pod = cluster.add(`${kind}/${first}`, "app-x", "w1", DATA);
            const [, entry] = /`--disposable '(.*?)'`/.exec(await dryRun(4));
            await dryRun(0, "--disposable", `shop/${first}`);
            pod.owner = `${kind}/${second}`;
            await dryRun(0, "--disposable", entry);
            cluster.add("StatefulSet/app-db", "app-db-0", "w1", DATA);
            await dryRun(4, "--disposable", entry);
        });

    it("is in the plan only if it will happen", async () => {
        const plan = (...more) => exits(0, ...TIMER, "--dry-run", ...more);
        cluster.add("StatefulSet/db", "db-0", "w1", DATA);
        cluster.add("Job/report", "report-x", "w2");
        assert.doesNotMatch(await plan(), /Loses/);
        assert.match(await plan("--disposable", "shop/*"), /Loses local data.*Loses running work/s);
        cluster.ports.hosts.volumeUsage = showing(0);
        assert.doesNotMatch(await plan("--disposable", "shop/*"), /Loses local data/);
    });

    it("is refused for a claim on a hostPath that does not keep its pod on the node", async () => {
        const spec = { claimRef: { namespace: "shop", name: "files" }, hostPath: { path: "/mnt/files" } };
        cluster.extra.persistentvolumes.push({ metadata: { name: "files" }, spec, status: { phase: "Bound" } });
        const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "files" } }];
        const pod = cluster.add("StatefulSet/db", "db-0", "w1", { spec: { ...DATA.spec, volumes } });
        assert.match(await exits(4, "reboot", "w1", "--dry-run"), /shop\/db on w1 .* data in hostPath \/mnt\/files/);
        await exits(4, "reboot", "w1", "--dry-run", "--disposable", "*/*");
        await exits(0, "reboot", "w1", "--dry-run", "--disposable", "pvc:shop/files");
        pod.pin = "selector";
        await exits(0, "reboot", "w1", "--dry-run");
    });

    for (const [what, term, code] of [
        [
            "the node's label",
            { matchExpressions: [{ key: "kubernetes.io/hostname", operator: "In", values: ["w1"] }] },
            0,
        ],
        ["a pool", { matchExpressions: [{ key: "kubernetes.io/hostname", operator: "In", values: ["w1", "w2"] }] }, 4],
        [
            "a field, which the scheduler ignores",
            { matchFields: [{ key: "metadata.name", operator: "In", values: ["w1"] }] },
            4,
        ],
    ])
        it(`is ${code ? "refused" : "allowed"} for a local volume whose affinity selects ${what}`, async () => {
            const nodeAffinity = { required: { nodeSelectorTerms: [term] } };
            const spec = { claimRef: { namespace: "shop", name: "files" }, local: { path: "/mnt/a" }, nodeAffinity };
            cluster.extra.persistentvolumes.push({ metadata: { name: "files" }, spec, status: { phase: "Bound" } });
            cluster.add(
                "StatefulSet/db",
                "db-0",
                "w1",
                mounting({ persistentVolumeClaim: { claimName: "files" } }, "/db"),
            );
            assert.equal(
                /would lose its data in local volume/.test(await exits(code, "reboot", "w1", "--dry-run")),
                code > 0,
            );
        });

    for (const owner of ["Deployment/app", "Engine/app"])
        it(`is refused for the files in a hostPath of ${owner}, unless no other node could run it`, async () => {
            cluster.ports.hosts.volumeUsage = showing(3, 5 * 2 ** 20);
            const pod = cluster.add(
                owner,
                "app",
                "w1",
                mounting({ hostPath: { path: "/srv/j" } }, "/var/jenkins_home"),
            );
            const dryRun = (code) => exits(code, "reboot", "w1", "--dry-run");
            assert.match(await dryRun(4), /shop\/app on w1 .* hostPath \/srv\/j \(5 MiB, changed 3m ago\)/);
            pod.pin = "selector";
            await dryRun(0);
        });

    it("is refused for a hostPath if only the old pod is pinned, or only a taint keeps it from other nodes", async () => {
        const { spec } = mounting({ hostPath: { path: "/srv/db" } }, "/db");
        const pod = cluster.add("StatefulSet/db", "db-0", "w1", { spec });
        patchPods(
            cluster.ports.reads,
            () => pod.isOld && { spec: { nodeSelector: { "kubernetes.io/hostname": "w1" } } },
        );
        pod.isOld = true;
        assert.match(await exits(4, "reboot", "w1", "--dry-run"), /would lose its data in hostPath/);
        pod.isOld = false;
        const taints = [{ key: "node.cilium.io/agent-not-ready", effect: "NoSchedule" }];
        changeObjects(cluster.ports.reads, "v1/nodes", (nodes) => nodes.map((node) => ({ ...node, spec: { taints } })));
        assert.match(await exits(4, "reboot", "w1", "--dry-run"), /would lose its data in hostPath/);
    });

    it("prints an entry that is safe to paste, whatever the name of the pod's owner", async () => {
        cluster.add("Engine/a'b\nc: d", "app", "w1", DATA);
        const [, entry] = /`--disposable '(.*?)'`/.exec(await exits(4, "reboot", "w1", "--dry-run"));
        assert.equal(entry, "shop/a_b_c:_d/data");
        await exits(0, "reboot", "w1", "--dry-run", "--disposable", entry);
    });

    it("is refused for a StatefulSet without a claim that has more than 10 MiB below /tmp", async () => {
        cluster.add("StatefulSet/kafka", "kafka-0", "w1", mounting({ emptyDir: {} }, "/tmp"));
        cluster.add("Deployment/web", "web-0", "w1", mounting({ emptyDir: {} }, "/tmp"));
        cluster.ports.hosts.volumeUsage = showing(9, 10 * 2 ** 20);
        await exits(0, "reboot", "w1", "--dry-run");
        cluster.ports.hosts.volumeUsage = showing(9, 20 * 2 ** 20);
        const text = await exits(4, "reboot", "w1", "--dry-run");
        assert.match(text, /shop\/kafka on w1 would lose its data in emptyDir data at \/tmp \(20 MiB/);
        assert.doesNotMatch(text, /shop\/web on w1 would lose/);
        cluster.ports.hosts.volumeUsage = async () => [{ files: 20_000, bytes: 9, ageSeconds: 0, isPartial: true }];
        assert.match(await exits(4, "reboot", "w1", "--dry-run"), /at \/tmp \(over 9 B/);
    });

    it("is refused for a StatefulSet without a claim that writes to its container's file system", async () => {
        const containerStatuses = [{ name: "app", containerID: "containerd://c0ffee", state: { running: {} } }];
        cluster.add("StatefulSet/traces", "traces-0", "w1", { spec: container(), status: { containerStatuses } });
        const asked = [];
        cluster.ports.hosts.volumeUsage = (host, places) => (asked.push(...places), showing(1)(host, places));
        assert.match(
            await exits(4, "reboot", "w1", "--dry-run"),
            /file system of container app.*'shop\/traces\/container:app'/s,
        );
        assert.deepEqual(asked[0], { container: "c0ffee" });
        cluster.ports.hosts.volumeUsage = showing(0, 4096);
        await exits(0, "reboot", "w1", "--dry-run");
    });

    it("is accepted for one volume, and not for the workload's other volumes", async () => {
        const volumes = ["index", "data"].map((name) => ({ name, emptyDir: {} }));
        const volumeMounts = volumes.map(({ name }) => ({ name, mountPath: `/${name}` }));
        cluster.add("Deployment/search", "search-0", "w1", { spec: { volumes, ...container({ volumeMounts }) } });
        const dryRun = (code, entries) => exits(code, "reboot", "w1", "--dry-run", "--disposable", entries);
        assert.match(await dryRun(4, "shop/search/index"), /`--disposable 'shop\/search\/data'`/);
        for (const entries of ["shop/search/index,shop/search/data", "shop/search", "shop/*"]) await dryRun(0, entries);
    });

    it("stops at a pod that arrives after the drain, despite --policy force", async () => {
        cluster.ports.etcd.view = ((view) => () => {
            if (cluster.isCordoned("w1") && cluster.pods.length === 0) cluster.add("Pod/debug", "debug", "w1");
            return view();
        })(cluster.ports.etcd.view);
        assert.match(await exits(4, "reboot", "w1", "--yes", "--policy", "force"), /debug on w1 has no controller/);
        assert.deepEqual(cluster.boots(), [0, 0, 0]);
    });

    it("is found on a later host, before that host is touched", async () => {
        before("hosts.reboot", "w1", () => cluster.add("StatefulSet/db", "db-0", "w2", DATA));
        const text = await exits(4, ...REBOOT);
        assert.deepEqual([cluster.boots(), removed()], [[1, 0, 1], []]);
        assert.doesNotMatch(text, /cordon w2/);
        paste(text);
        await exits(0, "resume", "--yes");
        assert.deepEqual(cluster.boots(), [1, 1, 1]);
    });

    it("stops at a pod that arrives during the drain", async () => {
        cluster.add("StatefulSet/web", "web-0", "w1");
        cluster.webhook = (_pod, isDryRun) => void (isDryRun || cluster.add("Pod/debug", "debug", "w1"));
        assert.match(await exits(4, ...REBOOT), /shop\/debug on w1 has no controller/);
        assert.deepEqual([cluster.boots(), removed(), cluster.isCordoned("w1")], [[0, 1, 0], ["web-0"], false]);
    });

    it("shows its plan in a dry run that is refused", async () => {
        cluster.add("Deployment/db", "db-0", "w1", DATA);
        assert.match(
            await exits(4, ...REBOOT, "--dry-run"),
            /this plan is refused\n.*w2.*w1.*w3.*would lose its data/s,
        );
    });

    it("is not notified again only because the volume has grown", async () => {
        cluster.add("Deployment/db", "db-0", "w1", DATA);
        for (const bytes of [10, 10, 2 ** 30]) {
            const sent = host.notices.length;
            cluster.ports.hosts.volumeUsage = showing(1, bytes);
            await exits(4, ...TIMER);
            if (bytes > 10) assert.equal(host.notices.length, sent);
        }
    });

    describe("with consent", () => {
        const LOST = /lost the data of Deployment shop\/db on w1 in emptyDir data at \/data \(5 B.*; accepted by (.*)/;
        beforeEach(() => {
            cluster.ports.hosts.volumeUsage = showing(1, 5);
            cluster.add("Deployment/db", "db-0", "w1", DATA);
            cluster.add("Deployment/db", "db-1", "w2");
        });

        it("is named at the run's end, in its log and in an Event, also after an interruption", async () => {
            const events = [];
            cluster.webhook = (_pod, isDryRun) => void (isDryRun || cluster.interrupt());
            const options = { ...REBOOT_W1, disposable: ["shop/db/data"] };
            const nodeEvents = () => async (event) => void events.push(event);
            const { code, text } = await cluster.command((opened, io) =>
                rebootCluster({ ...opened, nodeEvents }, options, io),
            );
            assert.equal(code, 130, text);
            assert.match(LOST.exec(text.slice(text.indexOf("half done")))[1], /^\S+@\S+ with --disposable$/);
            assert.match(readFileSync(globSync(join(cluster.folder, "**/run.log"))[0], "utf8"), LOST);
            const { node, message } = events.find(({ reason }) => reason === "LocalStateLost");
            assert.deepEqual([node, LOST.test(message)], ["w1", true]);
        });

        it("is in a timer's notification", async () => {
            cluster.world.inventory.disposable = ["shop/db"];
            await exits(0, ...TIMER);
            assert.equal(LOST.exec(host.notices.at(-1).text)[1], "the key `disposable`");
        });

        it("is named if only the pod's annotation has accepted it", async () => {
            cluster.pods[0].annotations = { [SAFE]: "true" };
            assert.equal(LOST.exec(await exits(0, "reboot", "w1", "--yes"))[1], "the pod's annotation safe-to-evict");
        });

        it("is not named if the pod has stayed", async () => {
            cluster.webhook = (_pod, isDryRun) => !isDryRun && "not now";
            assert.doesNotMatch(await exits(4, "reboot", "w1", "--yes", "--disposable", "shop/db"), LOST);
        });
    });

    describe("at the prompt", () => {
        const confirming = (meanwhile, more = {}) => {
            const questions = [];
            const ask = async (question) => (questions.push(question), meanwhile(), "yes");
            const options = { ...REBOOT_W1, host: [], role: ["worker"], yes: false, ...more };
            return cluster
                .command((opened, io) => rebootCluster(opened, options, { ...io, ask }))
                .then((result) => ({ ...result, questions }));
        };
        beforeEach(() => cluster.add("StatefulSet/db", "db-0", "w1", DATA));

        it("is accepted by a yes, also when the pod moves to a later host", async () => {
            for (const node of ["w2", "w3"]) cluster.add(`StatefulSet/on-${node}`, `on-${node}-0`, node);
            const { code, text, questions } = await confirming(() => undefined);
            assert.equal(code, 0, text);
            assert.match(questions[0], /"yes" accepts these losses:\n {2}StatefulSet shop\/db on w1 would lose/);
            assert.ok(removed().filter((name) => name.startsWith("db-")).length > 1);
            assert.match(text, /in every run, set this under `quorate:cluster`.*- shop\/db\/data\n/s);
            assert.match(text, /lost the data of StatefulSet shop\/db on w1 .*; accepted by \S+@\S+ at the prompt/);
        });

        it("is saved in the cluster file by a second yes, which keeps the rest of the file", async () => {
            const path = join(cluster.folder, "cluster.yaml");
            const before = `# mine\n${readFileSync("test/fixtures/released/cluster-file/0.5.0-disposable.yaml", "utf8")}`;
            writeFileSync(path, before);
            const { code, text, questions } = await confirming(() => undefined, { cluster: path });
            assert.equal(code, 0, text);
            assert.match(questions[1], /add shop\/db\/data to `disposable` in .*cluster.yaml\? $/);
            const after = readFileSync(path, "utf8");
            assert.deepEqual(parse(after), {
                ...parse(before),
                disposable: [...parse(before).disposable, "shop/db/data"],
            });
            assert.match(after, /^# mine\n/);
        });

        for (const seconds of [1, 120])
            it(`is not accepted if the plan of ${seconds} s ago did not show it`, async () => {
                const { code, text } = await confirming(() => {
                    cluster.add("Pod/debug", "debug", "w3");
                    cluster.world.now += seconds * 1000;
                });
                assert.deepEqual([code, removed().includes("debug")], [4, false], text);
            });
    });

    describe("because a new pod could not start", () => {
        const SECRET = { spec: container({ envFrom: [{ secretRef: { name: "db" } }] }) };

        it("is refused if admission rejects it, also if that begins during the run", async () => {
            cluster.add("StatefulSet/web", "web-0", "w2");
            before("hosts.reboot", "w1", () => (cluster.admission = () => refusal(403, "violates PodSecurity")));
            assert.match(await exits(4, ...REBOOT), /new pods of StatefulSet shop\/web could not start.*PodSecurity/);
            await exits(4, ...REBOOT, "--disposable", "*/*");
            assert.deepEqual([cluster.boots(), removed()], [[1, 0, 1], []]);
        });

        it("is refused while the dry run fails, or this kubeconfig may not make one", async () => {
            cluster.add("StatefulSet/web", "web-0", "w1");
            cluster.admission = () => refusal(500, "Timeout: request did not complete within the allotted timeout");
            assert.match(await exits(4, "reboot", "w1", "--yes"), /shop\/web could not be tried in a dry run/);
            assert.deepEqual(removed(), []);
            cluster.admission = () => refusal(403, 'User "ann" cannot create resource "pods"');
            assert.match(await exits(4, "reboot", "w1", "--dry-run"), /could not be tried .*may not create pods/);
        });

        it("is refused if the plan has had no time for its dry run", async () => {
            // The first four dry runs, which are concurrent, use up the time.
            cluster.admission = () => ((cluster.world.now += 20_000), { body: {} });
            for (const name of ["a", "b", "c", "d"]) cluster.add(`StatefulSet/${name}`, `${name}-0`, "w1");
            cluster.add("Deployment/web", "web-0", "w1", SECRET);
            assert.match(await exits(4, "reboot", "w1", "--yes"), /missing Secret db/);
            assert.deepEqual(removed(), []);
        });

        it("is refused until its Secret exists, unless its pod is broken already", async () => {
            const pod = cluster.add("Deployment/web", "web-0", "w1", { ...SECRET, isBroken: true });
            await exits(0, ...REBOOT, "--dry-run");
            pod.isBroken = false;
            assert.match(await exits(4, ...REBOOT), /shop\/web could not start .*\(missing Secret db\)/);
            cluster.extra.secrets.push({ metadata: { namespace: "shop", name: "db" } });
            await exits(0, ...REBOOT, "--dry-run");
        });

        it("is refused if the pods fit one by one and in total, but not together", async () => {
            for (const name of ["a", "b"])
                cluster.add(`StatefulSet/${name}`, name, "w1", requesting("2", { priority: 9 }));
            cluster.add("StatefulSet/small", "small", "w2", requesting("1"));
            const large = cluster.add("StatefulSet/large", "large", "w3", requesting("2500m"));
            assert.match(await exits(4, "reboot", "w1", "--yes"), /shop\/a, shop\/b could preempt other pods/);
            Object.assign(large, requesting("2"));
            await exits(0, "reboot", "w1", "--dry-run");
        });

        it("is refused if only a node that the pod does not select has room", async () => {
            for (const name of ["w1", "w2"]) cluster.nodes[name].labels.pool = "a";
            cluster.add("StatefulSet/a", "a", "w1", requesting("2", { priority: 9, nodeSelector: { pool: "a" } }));
            cluster.add("StatefulSet/large", "large", "w2", requesting("3"));
            assert.match(await exits(4, "reboot", "w1", "--yes"), /shop\/a could preempt other pods/);
        });
    });

    for (const when of ["before", "after"])
        it(`is rolled back if the scheduler's preemptions cannot be read ${when} the evictions`, async () => {
            cluster.add("StatefulSet/urgent", "urgent-0", "w1", { spec: { priority: 9 } });
            const answer = cluster.answer.bind(cluster);
            cluster.answer = (request) =>
                request.query.get("fieldSelector") === "reason=Preempted" && (when === "before" || removed().length > 0)
                    ? refusal(403, "events is forbidden")
                    : answer(request);
            assert.match(await exits(4, "reboot", "w1", "--yes"), /events is forbidden/);
            assert.deepEqual([cluster.boots(), cluster.isCordoned("w1")], [[0, 0, 0], false]);
        });

    describe("of one workload that is stuck", () => {
        const STUCK = {
            "its PDB": (name) =>
                cluster.budgets.push({ name, selects: ({ owner }) => owner.endsWith(name), maxUnavailable: 0 }),
            admission(name) {
                const { admission } = cluster;
                cluster.admission = (pod) =>
                    pod.metadata.labels.app === name ? refusal(403, "denied") : admission(pod);
                cluster.operator = () => cluster.pods.forEach((pod) => (pod.isBroken = pod.uid.endsWith("+")));
            },
            capacity: (name) =>
                cluster.pods.forEach((pod) => pod.owner.endsWith(name) && Object.assign(pod, requesting("5"))),
        };
        for (const [behind, stick] of Object.entries(STUCK))
            it(`behind ${behind} is accepted by the printed entry, which covers no other workload and no data`, async () => {
                for (const node of ["w1", "w2"]) cluster.add("Deployment/app", `app-${node}`, node);
                stick("app");
                const reboot = (code, entries) => exits(code, "reboot", "w1", "--yes", "--disposable", entries);
                const [printed] = /force:\S+/.exec(await reboot(4, "*/*,force:shop/other"));
                const entry = printed.replace("NAMESPACE/NAME", "shop/app");
                const data = cluster.add("StatefulSet/app", "data-0", "w1", DATA);
                assert.match(await reboot(4, entry), /would lose its data/);
                cluster.pods.splice(cluster.pods.indexOf(data), 1);
                await reboot(0, entry);
                assert.deepEqual([cluster.boots(), removed()], [[1, 0, 0], ["app-w1"]]);
            });
    });

    it("is rolled back after a preemption, which stops timers and stays a fault until the victim is back", async () => {
        const event = (uid, name, by = "urgent-0+") => ({
            metadata: { uid },
            involvedObject: { namespace: "shop", name },
            message: `Preempted by pod ${by} on node w3`,
        });
        cluster.add("StatefulSet/urgent", "urgent-0", "w1", { spec: { priority: 9 } });
        cluster.add("StatefulSet/urgent", "urgent-1", "w2");
        cluster.add("Deployment/placeholder", "placeholder-b", "w3", { spec: { priority: -1 } });
        const victim = cluster.add("Deployment/web", "web-b", "w3");
        cluster.extra.events.push(event("earlier", "web-z", "urgent-1"));
        cluster.webhook = (_pod, isDryRun) => {
            if (isDryRun) return;
            cluster.extra.events.push(event("1", "web-a"), event("2", "placeholder-a"));
            victim.isBroken = true;
        };
        const text = await exits(4, ...TIMER);
        assert.match(text, /refused: the scheduler has preempted pod shop\/web-a to make room for shop\/urgent-0; add/);
        assert.deepEqual([cluster.boots(), cluster.isCordoned("w1")], [[0, 0, 0], false]);
        assert.match(await exits(4, ...REBOOT), /Deployment shop\/web.*--accept-faults/);
        victim.isBroken = false;
        await exits(0, ...REBOOT, "--dry-run");
        assert.match(await exits(4, ...TIMER), /during the drain of w1.*quorate unpause/);
    });

    describe("in a host's removal", () => {
        const volume = (name, key, value, phase = "Bound") => ({
            metadata: { name },
            spec: {
                claimRef: { namespace: "shop", name },
                nodeAffinity: {
                    required: { nodeSelectorTerms: [{ matchExpressions: [{ key, operator: "In", values: [value] }] }] },
                },
            },
            status: { phase },
        });
        async function check(nodeReady = true, onHost = true) {
            const action = departureOf({ role: "worker", onHost, node: true, nodeReady });
            const { scope, warnings } = new RebootingHost("w1");
            const { ports, world } = cluster;
            const [[first]] = action.sequences.worker.away;
            await first.run({ ...scope, settings: SETTINGS, inventory: world.inventory, ports, action });
            return warnings;
        }

        for (const [state, nodeReady, onHost] of [
            ["Ready", true, true],
            ["NotReady", false, true],
            ["unreachable", false, false],
        ])
            it(`is refused for an idle claim on a node that is ${state}`, async () => {
                cluster.nodes.w1.labels["topology.kubernetes.io/zone"] = "a";
                cluster.extra.persistentvolumes.push(
                    volume("reports", "kubernetes.io/hostname", "w1"),
                    volume("deleted", "kubernetes.io/hostname", "w1", "Released"),
                    volume("elsewhere", "kubernetes.io/hostname", "w2"),
                    volume("network", "topology.kubernetes.io/zone", "a"),
                );
                cluster.add("Pod/debug", "debug", "w1");
                const { message } = await check(nodeReady, onHost).then(
                    () => assert.fail("passed"),
                    (error) => error,
                );
                assert.match(message, /PersistentVolumeClaim shop\/reports would lose its data/);
                assert.doesNotMatch(message, /--disposable/);
                assert.deepEqual(paste(message).disposable, ["pvc:shop/reports", "shop/debug"]);
                assert.match(
                    (await check(nodeReady, onHost)).join("\n"),
                    /shop\/reports.*disposable\n.*shop\/debug.*disposable$/,
                );
            });

        it("is refused for a claim, although an entry names a workload of that name, or every workload", async () => {
            cluster.extra.persistentvolumes.push(volume("grafana", "kubernetes.io/hostname", "w1"));
            cluster.world.inventory.disposable = ["shop/grafana", "*/*", "*/*/*"];
            await assert.rejects(check(), /- pvc:shop\/grafana\n/);
        });

        it("runs nothing on a host that is not the cluster's, and takes none of its volumes for empty", async () => {
            cluster.ports.hosts.volumeUsage = showing(0);
            cluster.add("Deployment/app", "app-0", "w1", DATA);
            await check(false, true);
            await assert.rejects(check(false, false), /would lose its data in emptyDir data/);
        });

        it("is refused for the hostPath of a pod that would wait for the node", async () => {
            const volumes = [{ name: "data", hostPath: { path: "/srv/db" } }];
            cluster.add("StatefulSet/db", "db-0", "w1", { pin: "selector", spec: { ...DATA.spec, volumes } });
            await assert.rejects(check(false), /would lose its data in hostPath \/srv\/db/);
        });

        it("is refused for the hostPath of a pod that is stuck in Terminating, or is marked safe to evict", async () => {
            const { spec } = mounting({ hostPath: { path: "/srv/db" } }, "/db");
            cluster.add("StatefulSet/db", "db-0", "w1", { spec, annotations: { [SAFE]: "true" } });
            patchPods(cluster.ports.reads, () => ({ metadata: { deletionTimestamp: "2026-01-01T00:00:00Z" } }));
            await assert.rejects(check(false, false), /would lose its data in hostPath \/srv\/db/);
        });

        it("waits for a Job, and is refused for a rejected replacement", async () => {
            const { endsAt } = cluster.add("Job/report", "report-x", "w1", { endsAt: cluster.world.now + 10_000 });
            await check();
            assert.ok(cluster.world.now >= endsAt);
            cluster.add("StatefulSet/web", "web-0", "w1");
            cluster.admission = () => refusal(403, "violates PodSecurity");
            await assert.rejects(check(), /shop\/web could not start/);
        });
    });
});
