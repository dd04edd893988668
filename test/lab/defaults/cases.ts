import assert from "node:assert/strict";
import { COLD_BUILD_MS, untilPrinted } from "../clusterLab";
import { kubectlOk } from "../cluster/pods";
import { ensureVegeta, startPosts } from "../vegeta";
import {
    barePod,
    dataFile,
    deployment,
    IN_NAMESPACE,
    installOn,
    lastAttempt,
    removeApplications,
    statefulSet,
    withHostPath,
} from "./applications";
import { ensureServerImages, nginx, redis, REDIS_DATA, redisWithoutVolume } from "./debianServers";
import { invokeTimer, requireReboot, type Site, workersOf } from "./timer";

/** Cases for a timer that passes no option. They need a healthy cluster whose ingress controller serves any host name, and leave one. */
export function timerCases(site: Site): void {
    const { lab } = site;
    const read = (field: string, ...object: string[]) =>
        kubectlOk(lab, ...IN_NAMESPACE, "get", ...object, `--output=jsonpath={${field}}`);

    describe("loss: a worker with an emptyDir's data, a pod without a controller and a Job's last attempt", () => {
        let notice: string;

        before(async () => {
            await installOn(site, "w1", [...statefulSet("ledger", "/data"), barePod("by-hand"), lastAttempt("report")]);
            await lab.on("w1", `echo rows >${await dataFile(lab, "ledger")}`);
            await requireReboot(site, site.hosts);
        });
        after(() => removeApplications(site));

        it("is skipped and named, and every other host is rebooted", async () => {
            const pods = () => read(".items[*].metadata.uid", "pods", "--field-selector=status.phase=Running");
            const before = await pods();
            const run = await invokeTimer(site);
            notice = run.notice.text;
            assert.deepEqual(
                run.rebooted,
                site.hosts.filter((host) => host !== "w1"),
            );
            assert.equal(await pods(), before);
            assert.equal(await lab.on("w1", `cat ${await dataFile(lab, "ledger")}`), "rows");
            for (const name of [site.nodeOf("w1"), "charts/ledger", "charts/by-hand"])
                assert.ok(notice.includes(name), notice);
        });

        it("waits for the Job, also with the notification's lines", async () => {
            await site.paste(/^ *disposable:\n( +- .*\n)+/m.exec(`${notice}\n`)![0]);
            const run = await invokeTimer(site);
            assert.deepEqual(run.rebooted, []);
            assert.match(run.output, /charts\/report/);
        });

        it("is rebooted once the Job has finished, and the verdict has the StatefulSet's outage", async () => {
            const address = await read(".items[0].status.podIP", "pods", "--selector=job-name=report");
            await lab.on("w1", `curl -sS --max-time 10 http://${address}:8080/exit || true`);
            await kubectlOk(lab, ...IN_NAMESPACE, "wait", "--for=condition=Complete", "job/report", "--timeout=60s");
            const run = await invokeTimer(site);
            assert.deepEqual([run.status, run.rebooted], [0, ["w1"]]);
            assert.match(run.notice.text, /ledger[^\n]* down for \d/);
        });
    });

    describe("files: a hostPath, topics below /tmp and a container's own files, beside real servers with scratch", () => {
        const [first, second, last] = [0, -2, -1].map((index) => workersOf(site).at(index));
        const HOME = "/srv/jenkins";
        const inRedis = (...words: string[]) =>
            kubectlOk(lab, ...IN_NAMESPACE, "exec", "redis-0", "--", "/usr/bin/redis-cli", ...words);

        before(async function () {
            this.timeout(COLD_BUILD_MS);
            for (const archive of await ensureServerImages())
                for (const worker of workersOf(site)) await lab.importImage(worker, archive);
            await installOn(site, second, [
                ...statefulSet("kafka", "/tmp"),
                ...statefulSet("traces"),
                ...redisWithoutVolume(),
            ]);
            await installOn(site, last, [...nginx(), ...redis(site.nodeOf(last))]);
            await installOn(site, first, withHostPath("jenkins", HOME, "/var/jenkins_home"));
            const id = (await read(".status.containerStatuses[0].containerID", "pod/traces-0")).split("/").at(-1);
            await lab.on(first, `echo job >${HOME}/config.xml`);
            await lab.on(second, `head -c 20M /dev/zero >${await dataFile(lab, "kafka")}`);
            await lab.on(second, `echo span >/run/containerd/io.containerd.runtime.v2.task/k8s.io/${id}/rootfs/spans`);
            await inRedis("set", "order", "17");
            await requireReboot(site, workersOf(site));
        });
        after(async () => {
            await removeApplications(site);
            await kubectlOk(lab, "delete", "persistentvolume/charts", "--ignore-not-found");
            for (const worker of workersOf(site)) await lab.on(worker, `rm -rf ${HOME} ${REDIS_DATA}`);
        });

        it("refuses the hosts with data, reboots the other, and loses nothing", async () => {
            const pods = () => read(".items[*].metadata.uid", "pods", "--selector=app in (jenkins,kafka,traces,queue)");
            const before = await pods();
            const { status, rebooted, notice, output } = await invokeTimer(site);
            assert.deepEqual([status, rebooted, await pods()], [4, [last], before]);
            assert.match(notice.text, /jenkins on \S+ would lose its data in hostPath \/srv\/jenkins \(4 B, changed/);
            assert.match(notice.text, /kafka on \S+ would lose its data in emptyDir data at \/tmp \(20 MiB, changed/);
            assert.match(notice.text, /traces on \S+ would lose its data in the file system of container traces \(5 B/);
            assert.match(output, /queue on \S+ would lose its data in the file system of container queue \(\d+ B/);
            assert.doesNotMatch(notice.text, /(nginx|redis) on \S+ would lose|lost the data/);
            assert.equal(await inRedis("get", "order"), "17\n");
        });
    });

    describe("one replica:", () => {
        let vegeta: string;

        before(async function () {
            this.timeout(COLD_BUILD_MS);
            vegeta = await ensureVegeta();
            await installOn(site, "w1", [...deployment("single", 1), ...statefulSet("cache")]);
            await requireReboot(site, workersOf(site));
        });
        after(() => removeApplications(site));

        it("a Deployment fails no POST, and a StatefulSet's announced outage does not stop the run", async () => {
            const stop = startPosts(lab, vegeta, { url: "https://single.lab.test/hostname", rate: 10, http2: false });
            let posts;
            const run = await invokeTimer(site).finally(async () => (posts = await stop()));
            console.log(`      ${posts.failed} of ${posts.sent} POSTs failed`);
            assert.deepEqual([run.status, run.rebooted], [0, workersOf(site)]);
            assert.deepEqual(posts.errors, []);
            assert.ok(posts.sent > 300, `only ${posts.sent} POSTs`);
            assert.match(run.notice.text, /cache[^\n]* down for \d/);
        });
    });

    describe("broken: an application that returns 502 during the first host", () => {
        before(async () => {
            await installOn(site, "w2", deployment("shop", 2));
            await requireReboot(site, workersOf(site));
        });
        after(() => removeApplications(site));

        it("stops the run before the second, and is named", async () => {
            const cordoned = () => lab.kubectl("get", "nodes", "--field-selector=spec.unschedulable=true", "-o=name");
            const patch = JSON.stringify([{ op: "replace", path: "/spec/ports/0/targetPort", value: 9 }]);
            const run = await invokeTimer(site, async () => {
                await untilPrinted("the first cordon", 180_000, cordoned, /node/);
                await kubectlOk(lab, ...IN_NAMESPACE, "patch", "service/shop", "--type=json", `--patch=${patch}`);
            });
            assert.equal(run.rebooted.length, 1);
            assert.notEqual(run.status, 0);
            assert.match(run.notice.text, /shop/);
            assert.equal(run.notice.verdict, "over budget");
            const unpause = site.start("unpause", "--accept-faults", run.notice.runId);
            assert.equal(await new Promise((resolve) => unpause.once("close", resolve)), 0);
        });
    });
}
