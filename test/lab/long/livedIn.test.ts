import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { releaseVersions } from "../../../lab/artifacts/labReleases";
import { HISTORY, SLOW_BOOT_SECONDS, VENDOR_KEYRING } from "../../../lab/kubeadm/history";
import { NETWORK_PACKAGE, VENDOR_PACKAGE, VENDOR_REPOSITORY } from "../../../lab/kubeadm/historyLayer";
import { putFile } from "../../../lab/kubeadm/hostShell";
import { prepareLab } from "../../../lab/prepare";
import { run } from "../../../lab/process";
import { Progress } from "../../../lab/progress";
import { kubectlOk } from "../cluster/pods";
import { bootIds } from "../cluster/traces";
import { orSkip, suiteCluster } from "../clusterLab";
import { closeGaps, HOSTS, NODES, onEach } from "../existing/hosts";
import { Operator } from "../existing/operator";
import { nothingLeft, withoutFailedRequest } from "../existing/runs";
import { MEASURED, RUNS, TimerHost } from "../existing/timerHost";
import { ROUTE } from "../probing";

const PATCH = "quorate-patch.service";
const PATCHED = `v${releaseVersions("patched").kubernetes}`;
/** The packets that a rule of ufw has matched in this boot. */
const matches = (chain: string, rule: string) => `iptables -nvxL ${chain} | awk '/${rule}/ { print $1 }'`;

describe("hosts with a history", function () {
    this.timeout(30 * 60_000);
    let built: string;
    before(async function () {
        await orSkip(this);
        // The lab's network namespace cannot download anything.
        await prepareLab(new Progress(), "unpatched");
        built = mkdtempSync(path.join(tmpdir(), "quorate-packages-"));
        await run("npm", ["run", "build:cli", "--", built, "--packages"]);
    });
    const lab = suiteCluster("--profile", "kubeadm", "--release", "unpatched");
    // ufw does not exempt this host.
    const spare = new TimerHost(lab, "cp4");
    let operator: Operator;

    before(async () => {
        operator = new Operator(lab);
        await closeGaps(operator);
    });
    after(async () => {
        if (built !== undefined) rmSync(built, { recursive: true });
        if (operator !== undefined) await spare.powerOff();
        operator?.remove();
    });

    const ofNodes = async (field: string) =>
        (await kubectlOk(lab, "get", "nodes", `--output=jsonpath={.items[*].status${field}}`)).split(" ");

    it("history: the nodes run containerd 1.7 and kube-proxy's iptables mode, one of them behind firewalld", async () => {
        for (const runtime of await ofNodes(".nodeInfo.containerRuntimeVersion")) assert.match(runtime, /\/1\.7\./);
        for (const mode of Object.values(await onEach(lab, NODES, "curl -fsS http://127.0.0.1:10249/proxyMode")))
            assert.equal(mode, "iptables");
        await onEach(lab, HISTORY.firewalld, "firewall-cmd --state");
    });

    it("refusal: a security source with an expired key stops the run before any host leaves service", async () => {
        const [suite, source] = ["/srv/stale/dists/site-security", "/etc/apt/sources.list.d/stale.list"];
        await lab.on(
            "w2",
            `set -e; install -D ${VENDOR_REPOSITORY}/InRelease ${suite}/InRelease
            echo 'deb [signed-by=${VENDOR_KEYRING}] file:/srv/stale site-security main' >${source}`,
        );
        const state = async () => [await bootIds(lab, HOSTS), await kubectlOk(lab, "get", "pods", "--output=name")];
        const before = await state();
        const { status, stdout, stderr } = await operator
            .quorate("upgrade", "--packages", "all", "--no-probe")
            .finally(() => lab.on("w2", `rm -r /srv/stale ${source}`));
        assert.equal(status, 4, stderr + stdout);
        assert.match(
            (stdout + stderr).replace(/\s+/g, " "),
            /w2.*security updates are unavailable.*\/srv\/stale.*Expired/,
        );
        assert.deepEqual(await state(), before);
        await nothingLeft(operator);
    });

    it("packages: the .deb's timer patches and reboots every host, fails no request, and warns once", async () => {
        await spare.createFromPackage(built);
        assert.equal(await spare.user("command -v node nodejs || command -v quorate"), "/usr/bin/quorate");
        await spare.user("QUORATE_CLUSTER= quorate discover --balancer lb1 --balancer lb2 >cluster.yaml");
        const before = await bootIds(lab, HOSTS);
        const settings = `QUORATE_CLUSTER=cluster.yaml\nPATCH_OPTIONS="--packages all ${MEASURED}"`;
        await spare.root(
            `${putFile("/etc/quorate.env", settings, "0600")}\nsystemctl enable --now quorate-patch.timer`,
        );
        await spare.until(`systemctl is-active ${PATCH} | grep -q activating`);
        await spare.invoke(PATCH);

        await spare.assertNoFailedRequest(1);
        const after = await bootIds(lab, HOSTS);
        for (const host of HOSTS) {
            assert.notEqual(after.get(host), before.get(host), host);
            const versions = await lab.on(host, `dpkg-query --show ${NETWORK_PACKAGE} ${VENDOR_PACKAGE} | cut -f2`);
            assert.equal(versions, "2\n1", host);
        }
        const log = (await spare.root(`journalctl -o cat -u ${PATCH}`)).replace(/\s+/g, " ");
        assert.equal(log.split(`file:${VENDOR_REPOSITORY}`).length, 2, log);
        assert.ok(log.includes(`install the repository's current signing key (${VENDOR_KEYRING})`), log);
        for (const host of HISTORY.ufw) {
            assert.notEqual(await lab.on(host, matches("ufw-user-input", "recent: SET")), "0", host);
            assert.equal(await lab.on(host, matches("ufw-user-limit", "REJECT")), "0", host);
        }
        for (const host of HISTORY.slowBoot) {
            const filter = `select(.host == "${host}.lab.test" and .phase == "restart") | .time`;
            const [start, end] = (await spare.root(`jq -r '${filter}' ${RUNS}/journal.ndjson`)).split("\n");
            assert.ok(Date.parse(end) - Date.parse(start) > SLOW_BOOT_SECONDS * 1000, `${start} to ${end}`);
        }
        await nothingLeft(operator);
    });

    it("packages: removing the .deb stops its timer, and leaves the user's files", async () => {
        const files = "find ~quorate /etc/quorate.env -type f -exec sha256sum {} + | sort";
        const before = await spare.root(files);
        assert.match(before, /cluster\.yaml/);
        await spare.root("apt-get purge --yes quorate; test ! -e /usr/bin/quorate");
        assert.equal(await spare.root("systemctl is-active quorate-patch.timer || true"), "inactive");
        assert.equal(await spare.root(files), before);
    });

    it("key: with the vendor's current key, the warning is gone and the update is found", async () => {
        await lab.on("lb1", `cp ${VENDOR_REPOSITORY}/Release.key ${VENDOR_KEYRING}`);
        const { stdout, stderr } = await operator
            .succeeds("upgrade", "--packages", "all", "--host", "lb1", "--dry-run")
            .finally(() => lab.on("lb1", `cp ${VENDOR_REPOSITORY}/expired.key ${VENDOR_KEYRING}`));
        assert.ok(stdout.includes(VENDOR_PACKAGE), stdout);
        assert.doesNotMatch(stdout + stderr, /signing key/);
    });

    it("patch: an upgrade by a patch version fails no request, and leaves every node Ready throughout", async () => {
        const transitions = () => ofNodes('.conditions[?(@.type=="Ready")].lastTransitionTime');
        const before = await transitions();
        await withoutFailedRequest(operator, "upgrade", "--kubernetes", PATCHED, "--no-snapshot", ...ROUTE);
        assert.deepEqual(await ofNodes(".nodeInfo.kubeletVersion"), Array(NODES.length).fill(PATCHED));
        assert.deepEqual(await transitions(), before);
        await nothingLeft(operator);
    });
});
