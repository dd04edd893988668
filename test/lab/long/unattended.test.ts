import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import path from "node:path";
import { ensurePrograms } from "../../../lab/programs";
import { Progress } from "../../../lab/progress";
import { labNetwork } from "../../../lab/topology";
import { untilSucceeds } from "../../../lab/wait";
import { ageKeys } from "../../contract/steps/snapshotHost";
import { kubectlOk } from "../cluster/pods";
import { bootIds } from "../cluster/traces";
import { Webhook } from "../cluster/webhook";
import { suiteCluster } from "../clusterLab";
import { closeGaps, CONTROL_PLANES, HOSTS, onEach } from "../existing/hosts";
import { Operator } from "../existing/operator";
import { nothingLeft } from "../existing/runs";
import { MEASURED, RUNS, TimerHost } from "../existing/timerHost";

const PATCH = "quorate-patch.service";
const DISCOVER = "discover --balancer lb1 --balancer lb2";
const WORKERS = ["w1", "w2"];
const VERSION = "dpkg-query --show --showformat='${Version}' patched";

/** A maintenance window between two times, given in minutes from now and rounded down to a full minute. */
function window(...minutes: readonly [number, number]): string {
    return `daily ${minutes.map((each) => new Date(Date.now() + each * 60_000).toISOString().slice(11, 16)).join("-")} UTC`;
}

describe("the executable and the example units, on a machine outside a kubeadm cluster", function () {
    this.timeout(30 * 60_000);
    const lab = suiteCluster("--profile", "kubeadm");
    const host = new TimerHost(lab);
    let operator: Operator;
    let webhook: Webhook;

    before(async () => {
        operator = new Operator(lab);
        await Promise.all([closeGaps(operator), host.create(operator.file("out"))]);
        await host.user(`QUORATE_CLUSTER= quorate ${DISCOVER} >cluster.yaml`);
    });
    beforeEach(async () => {
        webhook = await Webhook.open(lab, labNetwork.gateway);
        await kubectlOk(lab, "-n", "kube-system", "delete", "configmap", "quorate-unattended", "--ignore-not-found");
        await operator.awaitHealthy();
        await host.user("rm -rf .local/state");
    });
    afterEach(() => webhook.close());
    after(async () => {
        if (operator !== undefined) await host.powerOff();
        operator?.remove();
    });

    const configure = (open: string, options: string) =>
        host.configure({
            QUORATE_WINDOW: open,
            QUORATE_NOTIFY: webhook.url,
            PATCH_OPTIONS: `--packages security ${options}`,
        });
    const cordonedNodes = async () =>
        (await kubectlOk(lab, "get", "nodes", "--field-selector=spec.unschedulable=true", "-o", "name")).trim();

    /** Offers version 2 of the package `patched`, with this postinst. */
    function publish(hosts: readonly string[], postinst = "touch /run/reboot-required") {
        const script = readFileSync(path.join(__dirname, "../cluster/updates.sh"), "utf8")
            .replace("$(apt-mark showhold)", "")
            .replace("touch /run/reboot-required", postinst);
        return onEach(lab, hosts, `rm -rf /srv/updates /run/repaired; apt-mark unhold kept\n${script}`);
    }

    async function rebootedBy(work: () => Promise<unknown>): Promise<string[]> {
        const before = await bootIds(lab, HOSTS);
        await work();
        const after = await bootIds(lab, HOSTS);
        return HOSTS.filter((name) => before.get(name) !== after.get(name));
    }

    it("one file: without Node.js or privileges, discover, status and a measured reboot work", async () => {
        assert.equal(await host.user("command -v node nodejs || sudo -n true || id -un"), "quorate");
        const commands = `unset QUORATE_CLUSTER
cp /var/tmp/quorate .
./quorate ${DISCOVER} >own.yaml
./quorate status --cluster own.yaml --timeout 20s
./quorate reboot w1.lab.test --cluster own.yaml --yes ${MEASURED}`;
        assert.deepEqual(await rebootedBy(() => host.user(commands)), ["w1"]);
        await host.assertNoFailedRequest(1);
    });

    it("windows: two of them patch every host exactly once, and fail no request", async () => {
        await publish(HOSTS);
        const first = await rebootedBy(async () => {
            await configure(window(0, 3), MEASURED);
            await host.root("systemctl start quorate-patch.timer");
            await host.until(`systemctl is-active ${PATCH} | grep -q activating`);
            await host.root("systemctl stop quorate-patch.timer");
            await host.invoke(PATCH);
        });
        assert.ok(first.length > 0 && first.length < HOSTS.length, `the first window reached [${first}]`);
        assert.deepEqual(await rebootedBy(() => host.invoke(PATCH)), [], "between the windows");
        await configure(window(0, 25), MEASURED);
        const second = await rebootedBy(() => host.invoke(PATCH));
        assert.deepEqual([...first, ...second].sort(), HOSTS.toSorted());
        assert.deepEqual(await rebootedBy(() => host.invoke(PATCH)), [], "with nothing to do");
        assert.deepEqual(new Set(Object.values(await onEach(lab, HOSTS, VERSION))), new Set(["2"]));
        await host.assertNoFailedRequest(2);
        assert.deepEqual(
            webhook.notices.map(({ state, verdict }) => `${state}, ${verdict}`),
            ["stopped, within budget", "finished, within budget"],
        );
        await nothingLeft(operator);
    });

    it("kill: after SIGKILL in a drain, the next invocation returns the host, even during a pause", async () => {
        const node = await kubectlOk(lab, "get", "pods", "-l", "app=web", "-o", "jsonpath={.items[0].spec.nodeName}");
        const [worker] = node.split(".");
        await lab.on(worker, "touch /run/reboot-required");
        await configure(window(0, 25), `--host ${node} --no-probe`);
        const signal = (name: string) => `systemctl kill --kill-whom=main --signal=${name} ${PATCH}`;
        const rebooted = await rebootedBy(async () => {
            await host.root(`systemctl reset-failed; systemctl start --no-block ${PATCH}`);
            // The stopped process stays in its drain while the test checks that and sets the pause.
            await host.until(`grep -qs '"phase":"surge"' ${RUNS}/journal.ndjson && ${signal("STOP")}`);
            assert.equal(await cordonedNodes(), `node/${node}`);
            await host.user("quorate pause --for 1h --reason freeze");
            await host.root(signal("KILL"));
            await host.until(`grep -qs '"outcome":"aborted"' ${RUNS}/journal.ndjson`);
            await untilSucceeds("the notice", 60_000, async () => assert.match(webhook.bodies.join(), /has died/));
        });
        assert.deepEqual([rebooted, webhook.notices.length], [[], 1]);
        await nothingLeft(operator);
        assert.match(await host.user("quorate status --timeout 20s || true"), /paused by quorate@[^]*freeze/);
        const metrics = await host.user("quorate status -o prometheus --timeout 20s");
        assert.match(metrics, new RegExp(`^quorate_host_reboot_required.*"${node}"} 1$`, "m"));
        await lab.on(worker, "rm /run/reboot-required");
        await host.user("quorate unpause");
    });

    it("snapshots: the unit downloads one, and deletes old downloads", async () => {
        await ensurePrograms(["age"], new Progress());
        await Promise.all(CONTROL_PLANES.map((name) => lab.install(name, "age", "zstd")));
        await host.configure({});
        await host.user(`echo 'snapshots: { recipients: [${ageKeys().recipient}] }' >>cluster.yaml
mkdir snapshots; touch -d '8 days ago' snapshots/old.tar.zst.age`);
        await host.invoke("quorate-snapshot.service");
        assert.match(await host.user("ls snapshots"), /^(\S+)\.json\n\1\.tar\.zst\.age$/);
    });

    it("broken: after an update fails on one host, ten invocations touch no other, and one notice arrives", async () => {
        await publish(WORKERS, "test -e /run/repaired");
        await configure(window(0, 25), "--role worker --no-probe");
        await host.invoke(PATCH, 1);
        for (let count = 0; count < 10; count++) await host.invoke(PATCH, 4);
        assert.equal(webhook.notices.length, 1);
        assert.match(webhook.notices[0].text, /w1\.lab\.test failed in phase install-packages/);
        assert.deepEqual([await cordonedNodes(), await lab.on("w2", VERSION)], ["node/w1.lab.test", "1"]);

        await onEach(
            lab,
            WORKERS,
            "touch /run/repaired; dpkg --configure -a && dpkg --install /srv/updates/patched.deb",
        );
        await host.user(`quorate abort --no-probe; ${/`(quorate unpause [^`]+)`/.exec(webhook.notices[0].text)![1]}`);
        await host.invoke(PATCH);
        await nothingLeft(operator);
    });
});
