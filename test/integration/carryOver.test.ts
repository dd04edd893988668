import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { copyFileSync } from "node:fs";
import path from "node:path";
import { ensureArtifact } from "../../lab/artifacts/artifact";
import { clusterArtifacts } from "../../lab/artifacts/catalogue";
import { Progress } from "../../lab/progress";
import { openRestoreControl } from "../../maintenance/adapters/host/restoreControl";
import { accountObject, NAMESPACE_OBJECT } from "../../maintenance/adapters/users/userObjects";
import { systemClock } from "../../maintenance/base/clock";
import { Duration } from "../../model/duration";
import { KubeApiServer } from "../contract/maintenance/kubeApiServer";
import { remoteTo } from "../contract/maintenance/remoteTo";
import { etcdTools } from "../contract/steps/etcdTools";
import { sampleInventory } from "../fakes/sampleCluster";
import { bashHost } from "../unit/steps/bashHost";

const ROOT = "/clusters/prod";
const [THEN, SINCE] = ["2026-01-01T01:00:00Z", "2026-01-01T02:00:00Z"];
const POD = { restartPolicy: "Never", containers: [{ name: "main", image: "work", args: ["x".repeat(20_000)] }] };
const COMPLETE = {
    startTime: THEN,
    completionTime: SINCE,
    succeeded: 1,
    conditions: ["SuccessCriteriaMet", "Complete"].map((type) => ({ type, status: "True" })),
};

describe("the users and Jobs of a restored cluster, on a real API server with --etcd-prefix", function () {
    this.timeout(10 * 60_000);
    const host = bashHost();
    let programs: string;
    let etcdctlPath: string;
    let server: KubeApiServer | undefined;
    let snapshot: readonly { key: string; value: string }[];
    let saved: string;
    let revision: number;

    const kubectlWords = () => [`--cache-dir=${path.dirname(server!.kubeconfig)}/cache`];
    const kubectl = (words: string, input?: object) =>
        execFileSync(
            path.join(programs, "kubectl"),
            [...kubectlWords(), "--kubeconfig", server!.kubeconfig, ...words.split(" ")],
            { encoding: "utf8", input: JSON.stringify(input ?? "") },
        );
    const etcdctl = (words: readonly string[], input: Buffer | string = "") =>
        execFileSync(etcdctlPath, ["--endpoints", server!.etcdUrl, "--command-timeout=60s", ...words], {
            encoding: "utf8",
            input,
        });
    const create = (object: object) => JSON.parse(kubectl("create --validate=false -o json -f -", object));
    const setStatus = (object: string, status: object) =>
        kubectl(`patch ${object} --subresource status --type merge -p ${JSON.stringify({ status })}`);
    const get = (object: string) => JSON.parse(kubectl(`get ${object} -o json`));
    const names = (kind: string) => get(kind).items.map(({ metadata }) => metadata.name);
    const ports = () =>
        openRestoreControl(remoteTo("cp1", host()), {
            inventory: sampleInventory(),
            clock: systemClock,
            timeout: Duration.seconds(60),
        });
    const carryOver = () => ports().carryOver(["cp1"], "0a", revision);

    function createJob(name: string, spec: object = {}) {
        const job = create({
            apiVersion: "batch/v1",
            kind: "Job",
            metadata: { name },
            spec: { ...spec, template: { spec: POD } },
        });
        return { apiVersion: "batch/v1", kind: "Job", name, uid: job.metadata.uid };
    }
    const createPod = (name: string, owner: object) =>
        create({ apiVersion: "v1", kind: "Pod", metadata: { name, ownerReferences: [owner] }, spec: POD });
    const addUser = (name: string) =>
        kubectl("-n quorate-users create --validate=false -f -", accountObject(name, name));

    function takeSnapshot(): void {
        create(NAMESPACE_OBJECT);
        for (const name of ["ann", "lost-laptop", "reissued"]) addUser(name);
        kubectl("-n quorate-users create serviceaccount default");
        for (const name of ["finished", "running"]) createPod(`${name}-1`, createJob(name));
        const advanced = createJob("advanced", { completions: 3 });
        for (const name of ["advanced-1", "advanced-2"]) createPod(name, advanced);
        setStatus("pod/advanced-1", { phase: "Succeeded" });
        setStatus("job/advanced", { startTime: THEN, succeeded: 1 });
        createJob("old");
        setStatus("job/old", COMPLETE);
        createJob("waiting", { suspend: true });
        const expired = createJob("expired");
        createPod("expired-1", expired);
        const spec = {
            schedule: "0 * * * *",
            concurrencyPolicy: "Forbid",
            jobTemplate: { spec: { template: { spec: POD } } },
        };
        for (const name of ["hourly", "never"])
            create({ apiVersion: "batch/v1", kind: "CronJob", metadata: { name }, spec });
        setStatus("cronjob/hourly", { lastScheduleTime: THEN, active: [expired] });
        snapshot = ["serviceaccounts", "jobs", "cronjobs", "pods"].flatMap(
            (kind) => JSON.parse(etcdctl(["get", `${ROOT}/${kind}/`, "--prefix", "-w", "json"])).kvs,
        );
    }

    function keepRunning(): void {
        kubectl("-n quorate-users delete serviceaccount lost-laptop reissued");
        addUser("reissued");
        setStatus("job/finished", COMPLETE);
        setStatus("job/advanced", { succeeded: 2 });
        kubectl("delete job expired");
        setStatus("cronjob/hourly", { lastScheduleTime: SINCE, active: [] });
    }

    function restoreData(): void {
        for (const { key, value } of snapshot)
            etcdctl(["put", Buffer.from(key, "base64").toString()], Buffer.from(value, "base64"));
        revision = JSON.parse(etcdctl(["get", "none", "-w", "json"])).header.revision;
    }

    /** @param guard bash that runs before each change */
    function fakeEtcdctl(guard = ":"): void {
        const run = `exec env -i ${etcdctlPath} --endpoints ${server!.etcdUrl} "\${@:3}"`;
        host().fake("etcdctl", `[[ $* == *" get "* ]] || { ${guard}; }\n${run}`);
    }

    before(async () => {
        const kubernetes = clusterArtifacts.find(({ name }) => name === "kubernetes");
        assert.ok(kubernetes);
        programs = await ensureArtifact(kubernetes, new Progress());
        const tools = await etcdTools();
        etcdctlPath = tools.get("etcdctl")!;
        server = await KubeApiServer.start(
            { etcd: tools.get("etcd")!, apiServer: path.join(programs, "kube-apiserver") },
            ["--service-account-issuer=https://kubernetes.default.svc", `--etcd-prefix=${ROOT}`],
        );
        takeSnapshot();
        keepRunning();
    });
    after(() => server?.stop());
    beforeEach(async () => {
        host().write("/var/lib/quorate/owner", "");
        host().write("/etc/kubernetes/admin.conf", "");
        host().write("/etc/kubernetes/quorate/kube-apiserver-manifest.yaml", `    - --etcd-prefix=${ROOT}\n`);
        copyFileSync(server!.kubeconfig, host().at("/etc/kubernetes/admin.conf"));
        const words = [...kubectlWords(), '"${@:5}"'].join(" ");
        host().fake("kubectl", `exec ${programs}/kubectl ${words}`);
        fakeEtcdctl();
        if (saved === undefined) {
            await ports().keepNodes("cp1", "0a");
            saved = host().read("/var/lib/quorate/nodes-before-0a");
        }
        host().write("/var/lib/quorate/nodes-before-0a", saved);
        restoreData();
    });

    const suspendedJobs = () => get("jobs").items.flatMap(({ metadata, spec }) => (spec.suspend ? metadata.name : []));
    const REPEATING = ["default/advanced", "default/expired", "default/finished"];

    function assertCarriedOver(): void {
        assert.deepEqual(names("serviceaccounts -n quorate-users"), ["ann", "default"]);
        assert.deepEqual(suspendedJobs(), ["advanced", "expired", "finished", "waiting"]);
        assert.deepEqual(names("pods"), ["advanced-1", "running-1"]);
        assert.deepEqual(
            get("cronjobs").items.map(({ status }) => status),
            [{ lastScheduleTime: SINCE }, {}],
        );
    }

    it("stay revoked, and do not run again, whether they have finished, advanced or expired", async () => {
        const before = get("job/finished");
        const users = ["lost-laptop", "reissued"];
        assert.deepEqual(await carryOver(), { isKnown: true, users, jobs: REPEATING, unreadable: [] });
        assertCarriedOver();
        const after = get("job/finished");
        const annotations = { ...before.metadata.annotations, "quorate.dev/suspended-by-restore": "0a" };
        assert.deepEqual(after, {
            ...before,
            metadata: { ...before.metadata, annotations, resourceVersion: after.metadata.resourceVersion },
            spec: { ...before.spec, suspend: true },
        });
    });

    it("end the same if the restore is killed after each change", async () => {
        const flag = host().at("/changed");
        fakeEtcdctl(`! rm ${flag} 2>/dev/null || exit 1; touch ${flag}`);
        let kills = 0;
        while ((await carryOver().catch(() => undefined)) === undefined) assert.ok(++kills < 20);
        assert.equal(kills, 8);
        assertCarriedOver();
        assert.deepEqual((await carryOver()).jobs, REPEATING);
    });

    it("start a CronJob's run again that the restore has ended", async () => {
        host().write(
            "/var/lib/quorate/nodes-before-0a",
            saved.replace(`${SINCE} `, `${SINCE} a-job-after-the-snapshot`),
        );
        await carryOver();
        assert.deepEqual(get("cronjob/hourly").status, { lastScheduleTime: THEN });
    });

    it("are left alone once another command has taken the host lock", async () => {
        host().write("/var/lib/quorate/restore", "the restore");
        fakeEtcdctl(`echo abort >${host().at("/var/lib/quorate/restore")}`);
        await assert.rejects(carryOver());
        assert.deepEqual(suspendedJobs(), ["waiting"]);
    });

    it("keep what an operator has changed before the restore is resumed", async () => {
        await carryOver();
        kubectl('patch job finished -p {"spec":{"suspend":false}}');
        addUser("lost-laptop");
        assert.deepEqual((await carryOver()).users, []);
        assert.deepEqual(suspendedJobs(), ["advanced", "expired", "waiting"]);
    });

    for (const [when, change] of Object.entries({
        "the API was down": () => "",
        "the snapshot is another cluster's": (text: string) => text.replace(/^users \S+/m, "users another"),
    }))
        it(`are all listed, and all suspended, if ${when}`, async () => {
            host().write("/var/lib/quorate/nodes-before-0a", change(saved));
            const started = Math.floor(Date.now() / 1000) * 1000;
            const users = ["ann", "lost-laptop", "reissued"];
            const jobs = [...REPEATING, "default/running"];
            assert.deepEqual(await carryOver(), { isKnown: false, users, jobs, unreadable: [] });
            assert.deepEqual(names("serviceaccounts -n quorate-users"), [...users, "default"].toSorted());
            assert.deepEqual(names("pods"), ["advanced-1"]);
            for (const { status } of get("cronjobs").items) assert.ok(Date.parse(status.lastScheduleTime) >= started);
        });

    // Last, because the API server cannot list Jobs afterwards.
    it("are reported if they are encrypted", async () => {
        etcdctl(["put", `${ROOT}/jobs/shop/secret`, "k8s:enc:aescbc:v1:key:abc"]);
        assert.deepEqual((await carryOver()).unreadable, [`${ROOT}/jobs/shop`]);
    });
});
