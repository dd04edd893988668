import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdirSync, readdirSync } from "node:fs";
import path from "node:path";
import { imageRecipes } from "../../../lab/artifacts/imageCatalogue";
import { timerSlackNs } from "../../../lab/hosts/supervisor";
import { quoratePackages } from "../../../lab/image/packageRepository";
import { machineFacts, machineFindings } from "../../../lab/machine";
import { type PreparedLab, prepareLab } from "../../../lab/prepare";
import { Progress } from "../../../lab/progress";
import { until } from "../../../lab/wait";
import { HostsLab } from "../hostsLab";
import { assertNothingLeft, labProcesses } from "../leftovers";

const bootId = "cat /proc/sys/kernel/random/boot_id";
const coldBuild = 80 * 60_000;

describe("lab hosts", function () {
    this.timeout(120_000);
    let hosts: HostsLab;
    let prepared: PreparedLab;

    before(async function () {
        this.timeout(coldBuild);
        const [refused] = machineFindings(await machineFacts()).filter(({ kind }) => kind === "refused");
        if (refused) {
            console.log(`    skipped: ${refused.text}`);
            return this.skip();
        }
        prepared = await prepareLab(new Progress());
        hosts = new HostsLab();
        await hosts.start();
    });
    after(async () => hosts?.stop());

    it("boot and respond to SSH within seconds", async () => {
        const started = Date.now();
        const { status, stderr } = await hosts.lab("power", "w1", "on");
        assert.equal(status, 0, stderr);
        assert.ok(Date.now() - started < 30_000);
        assert.equal(await hosts.on("w1", "hostname; hostname -I"), "vm-31\n10.89.0.31");
    });

    it("start with every unit healthy", async () => {
        assert.equal(await hosts.on("w1", "systemctl is-system-running --wait || systemctl --failed"), "running");
    });

    it("lack the packages that quorate installs, and can install them without a network", async () => {
        const installedPackages = async () => {
            const all = await hosts.on("w1", "dpkg --get-selections | cut -f1");
            return quoratePackages.filter((name) => all.split("\n").includes(name));
        };
        assert.deepEqual(await installedPackages(), ["tar"]);
        await hosts.install("w1", ...quoratePackages);
        assert.deepEqual(await installedPackages(), quoratePackages);
    });

    it("allow their programs timer slack", async () => {
        assert.equal(await hosts.on("w1", "cat /proc/self/timerslack_ns"), String(timerSlackNs));
    });

    it("contain the bundle with the published checksums", async () => {
        const bundle = "/opt/quorate/bundle";
        assert.equal(await hosts.on("w1", `cd ${bundle} && sha256sum --quiet --check SHA256SUMS && echo good`), "good");
        const sums = await hosts.on("w1", `sha256sum ${bundle}/SHA256SUMS`);
        assert.equal(sums.split(" ")[0], prepared.bundle.sha256sums);
        assert.equal(await hosts.on("w1", `${bundle}/bin/kubelet --version`), "Kubernetes v1.36.3");
    });

    it("have the cluster's images imported", async () => {
        const containerd = "systemd-run --quiet --unit=containerd-try /opt/quorate/bundle/bin/containerd";
        const ctr = "/opt/quorate/bundle/bin/ctr --namespace k8s.io";
        const ready = `timeout 30 sh -c 'until ${ctr} version >/dev/null 2>&1; do sleep 0.1; done'`;
        const images = await hosts.on("w1", `${containerd} && ${ready} && ${ctr} images check | awk '{print $1, $NF}'`);
        for (const { reference } of imageRecipes)
            assert.ok(images.split("\n").includes(`${reference} true`), reference);
        await hosts.on("w1", "systemctl stop containerd-try");
    });

    it("come back from a reboot with a new boot id and the same files", async () => {
        const before = await hosts.on("w1", `echo kept > /root/note; ${bootId}`);
        await hosts.lab("ssh", "w1", "systemctl reboot");
        const after = await until({
            what: "w1 to have rebooted",
            deadlineMs: 30_000,
            observe: () => hosts.on("w1", bootId).catch((error: Error) => error.message),
            satisfied: (answer) => /^[0-9a-f-]{36}$/.test(answer) && answer !== before,
            describe: (answer) => answer,
        });
        assert.notEqual(after, before);
        assert.equal(await hosts.on("w1", "cat /root/note"), "kept");
    });

    it("are not restarted by a start while they are running", async () => {
        const before = await hosts.on("w1", bootId);
        assert.equal((await hosts.lab("power", "w1", "on")).status, 0);
        assert.equal(await hosts.on("w1", bootId), before);
    });

    it("lose power without closing their connections", async () => {
        const connection = hosts.watchConnection("10.89.0.31");
        await waitForState(connection, /open/);
        assert.equal((await hosts.lab("power", "w1", "off")).status, 0);
        const { status, stdout } = await hosts.lab("status");
        assert.equal(status, 4);
        assert.match(stdout, /w1 .* off .* no answer/);
        assert.doesNotMatch(connection.seen, /closed/);
        connection.stop();
    });

    it("close their connections at a shutdown, and stay down", async () => {
        assert.equal((await hosts.lab("power", "w1", "on")).status, 0);
        assert.equal(await hosts.on("w1", "cat /root/note"), "kept");
        const connection = hosts.watchConnection("10.89.0.31");
        await waitForState(connection, /open/);
        await hosts.lab("ssh", "w1", "systemctl poweroff");
        await waitForState(connection, /closed/);
        connection.stop();
        await until({
            what: "w1 to be off",
            deadlineMs: 20_000,
            observe: async () => (await hosts.lab("status")).stdout,
            satisfied: (table) => /w1 .* off /.test(table),
            describe: (table) => table,
        });
    });

    it("keep their files when the machine itself was restarted", async () => {
        const root = path.join(hosts.state, "hosts/w1/root");
        assert.equal((await hosts.inNamespace(["umount", root])).status, 0);
        assert.equal((await hosts.inNamespace(["ip", "link", "del", "lab0"])).status, 0);
        assert.equal((await hosts.lab("power", "w1", "on")).status, 0);
        assert.equal(await hosts.on("w1", "cat /root/note"), "kept");
    });

    it("include spare hosts, which are started by name", async () => {
        assert.equal((await hosts.lab("power", "w4", "on")).status, 0);
        assert.equal(await hosts.on("w4", "hostname -I"), "10.89.0.34");
        assert.match((await hosts.lab("status")).stdout, /w4 .* on .* answers/);
    });

    it("are new after a reset, but keep their SSH host key", async () => {
        const key = "cut -d' ' -f1,2 /etc/ssh/ssh_host_ed25519_key.pub";
        await hosts.on("w4", "echo old > /root/note");
        const before = await hosts.on("w4", key);
        assert.equal((await hosts.lab("reset", "w4")).status, 0);
        assert.equal(await hosts.on("w4", "ls /root"), "");
        assert.equal(await hosts.on("w4", key), before);
    });

    it("return the exit status of a command that is run on them", async () => {
        assert.equal((await hosts.lab("ssh", "w4", "exit", "7")).status, 7);
    });

    it("are all gone after down, and down again finds nothing to do", async () => {
        assert.equal((await hosts.lab("down")).status, 0);
        await assertNothingLeft(hosts);
        assert.equal((await hosts.lab("down")).status, 0);
    });

    it("are all gone after down when a start was killed in the middle", async () => {
        const start = hosts.startLab(["up"]);
        await until({
            what: "the first host to be started",
            deadlineMs: 30_000,
            intervalMs: 5,
            observe: () => labProcesses(hosts.state),
            satisfied: (processes) => processes.length > 0,
            describe: () => "no process",
        });
        start.kill("SIGKILL");
        await once(start, "exit");
        assert.equal((await hosts.lab("down")).status, 0);
        await assertNothingLeft(hosts);
    });

    it("leave nothing half built when the first start is interrupted, which exits with 130", async () => {
        const cache = path.join(path.dirname(hosts.state), "empty-cache");
        mkdirSync(cache);
        const start = hosts.startLab(["up"], { QUORATE_CACHE: cache });
        let output = "";
        start.stderr?.on("data", (data: Buffer) => (output += data.toString()));
        await until({
            what: "a step that lasts",
            deadlineMs: 60_000,
            observe: () => output,
            satisfied: (text) => /\.\.\.$/m.test(text),
            describe: (text) => text,
        });
        start.kill("SIGINT"); // twice, as from a terminal through npm
        start.kill("SIGINT");
        const [status] = (await once(start, "exit")) as [number];
        assert.equal(status, 130, output);
        const entries = [...readdirSync(cache), ...readdirSync(path.join(cache, "artifacts"))];
        assert.deepEqual(
            entries.filter((entry) => entry.includes(".partial-")),
            [],
        );
    });
});

function waitForState(connection: { seen: string }, expected: RegExp): Promise<string> {
    return until({
        what: `the connection to be ${expected.source}`,
        deadlineMs: 20_000,
        observe: () => connection.seen,
        satisfied: (text) => expected.test(text),
        describe: (text) => text || "nothing",
    });
}
