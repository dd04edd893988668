import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { parse, stringify } from "yaml";
import { finish } from "../../../lab/process";
import { ensurePrograms } from "../../../lab/programs";
import { Progress } from "../../../lab/progress";
import { findHost, labNetwork } from "../../../lab/topology";
import { until } from "../../../lab/wait";
import { ageKeys } from "../../contract/steps/snapshotHost";
import { printedGaps } from "../../fakes/printedGaps";
import { root } from "../../unit/docs/manualText";
import { untilExpired } from "../cluster/broken";
import { CHECK_TIMES } from "../../../maintenance/adapters/loadBalancers/gaps/checkGaps";
import { runDrill } from "../cluster/drilled";
import { kubectlOk } from "../cluster/pods";
import { journal, newestRun, runs } from "../cluster/runFolders";
import { bootIds } from "../cluster/traces";
import { type ClusterLab, describeProfile, suiteCluster } from "../clusterLab";
import { certifiedLogin, SUDO_PASSWORD } from "../existing/certifiedLogin";
import { dataDirectory, replacementCase } from "../existing/etcdRepairs";
import { embeddedCertificateCase, recoveryCases } from "../existing/recovery";
import { assertEtcUnchanged, closeGaps, CONTROL_PLANES, etcOfHosts, HOSTS, NODES, onEach } from "../existing/hosts";
import { dualStackCases } from "../existing/dualStack";
import { jumpHostCase } from "../existing/jumpHost";
import { Operator } from "../existing/operator";
import { killWhen, LOAD, nothingLeft, rebootsAll, withoutFailedRequest } from "../existing/runs";
import { countedText, ROUTE } from "../probing";

const GUIDE = path.join(root, "docs/guide/existing-cluster.md");

let operator: Operator;

for (const profile of ["kubeadm", "kubespray"] as const) {
    describeProfile(profile, 60 * 60_000, () => {
        const lab = suiteCluster("--profile", profile);
        let environment: Operator["environment"] | undefined;

        before(() => {
            operator = new Operator(lab);
            environment = operator.environment;
        });
        beforeEach(async () => {
            operator.environment = environment!;
            await operator.discover();
            await operator.awaitHealthy();
        });
        after(() => environment && operator.remove());

        discovery(lab, profile);
        availability(lab);
        packages(lab);
        jumpHostCase(() => operator);
        restore(lab);
        replacementCase(() => operator, profile);
        if (profile !== "kubeadm") return;
        dualStackCases(() => operator);
        data(lab);
        ssh(lab);
        drills(lab);
        embeddedCertificateCase(() => operator);
        recoveryCases(() => operator);
    });
}

function discovery(lab: ClusterLab, installer: string): void {
    it("discovery: the guide's commands work without Pulumi and without an edit, and change nothing", async () => {
        assert.notEqual((await operator.shell("command -v pulumi")).status, 0);
        const [, commands] = /```sh\n(quorate discover[^`]*--dry-run\n)```/.exec(readFileSync(GUIDE, "utf8")) ?? [];
        assert.ok(commands, `no such commands in ${GUIDE}`);
        const [etc, boots] = [await etcOfHosts(lab), await bootIds(lab, HOSTS)];
        const { status, stdout, stderr } = await operator.shell(commands);
        assert.equal(status, 0, stderr + stdout);
        assert.doesNotMatch(stdout + stderr, /pulumi/i);
        const file = parse(operator.clusterFile) as { installer: string; hosts: { name: string }[] };
        assert.equal(file.installer, installer);
        const names = HOSTS.map((host) => (NODES.includes(host) ? `${host}.lab.test` : host));
        assert.deepEqual(file.hosts.map(({ name }) => name).sort(), names.sort());
        assert.deepEqual(await bootIds(lab, HOSTS), boots);
        await assertEtcUnchanged(lab, etc);
    });
}

function availability(lab: ClusterLab): void {
    it("availability: without the printed lines, the plan says what will fail, and a reboot finishes", async function () {
        const ids = printedGaps(await operator.discover()).map(({ id }) => id);
        // An earlier run on this lab has added them.
        if (lab.isExisting && ids.length === 0) return this.skip();
        for (const id of ["admin-socket", "nopreempt", "shutdown-delay"]) assert.ok(ids.includes(id), ids.join());
        const { stdout, stderr } = await operator.succeeds("reboot", "--dry-run");
        for (const warning of [/no usable admin socket/, /take the VIP back/, /stops before its clients have left/])
            assert.match((stdout + stderr).replace(/\s+/g, " "), warning);
        await rebootsAll(operator, () => operator.succeeds("reboot", ...ROUTE, ...LOAD, "--budget-failed", "100000"));
        console.log(`      ${countedText(operator)}`);
    });

    it("availability: with the printed lines, a reboot of all hosts fails no request", async () => {
        await closeGaps(operator);
        await rebootsAll(operator, () => withoutFailedRequest(operator, "reboot", ...ROUTE));
    });
}

function packages(lab: ClusterLab): void {
    it("packages: an upgrade patches every host, and leaves kubelet and held packages alone", async () => {
        await closeGaps(operator);
        const updates = readFileSync(path.join(root, "test/lab/cluster/updates.sh"), "utf8");
        await onEach(lab, HOSTS, `rm -rf /srv/updates; apt-mark unhold kept\n${updates}`);
        const versions = "dpkg-query --show kubelet kubeadm kubectl";
        const before = await onEach(lab, NODES, versions);
        await withoutFailedRequest(operator, "upgrade", "--packages", "all", ...ROUTE);
        assert.deepEqual(await onEach(lab, NODES, versions), before);
        for (const host of HOSTS)
            assert.equal(
                await lab.on(host, "dpkg-query --show kept patched; apt-mark showhold"),
                "kept\t1\npatched\t2\nkept",
                host,
            );
        for (const host of NODES)
            assert.match(await lab.on(host, "apt-get --simulate upgrade"), /^Inst kubelet /m, host);
    });

    it("packages: /etc is unchanged after a reboot that is killed in the middle of each kind of host", async () => {
        await closeGaps(operator);
        const etc = await etcOfHosts(lab);
        const hosts = ["lb1", "lb2", "cp2.lab.test", "w1.lab.test"];
        const before = await bootIds(lab, HOSTS);
        const earlier = runs(operator).length;
        const rebooting = () =>
            runs(operator).length === earlier
                ? 0
                : new Set(
                      journal(operator).flatMap((entry) =>
                          entry.kind === "note" && entry.key === "boot-id" ? [entry.host] : [],
                      ),
                  ).size;
        for (const [index] of hosts.entries()) {
            const words = index === 0 ? ["reboot", "--host", hosts.join(), ...ROUTE] : ["resume"];
            await killWhen(operator, () => rebooting() > index, words);
        }
        await operator.succeeds("resume", "--no-probe");
        const after = await bootIds(lab, HOSTS);
        assert.deepEqual(
            HOSTS.filter((host) => after.get(host) !== before.get(host)),
            ["lb1", "lb2", "cp2", "w1"],
        );
        await assertEtcUnchanged(lab, etc);
        await nothingLeft(operator);
    });
}

function data(lab: ClusterLab): void {
    it("data: certificates are renewed without a failed request", async () => {
        await closeGaps(operator);
        const served = `curl -sk -o /dev/null -w '%{certs}' https://127.0.0.1:6443/readyz | grep -i '^Serial Number'`;
        const stored = (name: string) => `openssl x509 -noout -serial -in /etc/kubernetes/pki/${name}.crt`;
        const serials = async () => {
            const commands = [
                served,
                ...["apiserver", "apiserver-etcd-client", "etcd/server", "etcd/peer"].map(stored),
            ];
            return Object.values(await onEach(lab, CONTROL_PLANES, commands.join(" && "))).flatMap((text) =>
                text.split("\n"),
            );
        };
        const before = await serials();
        await withoutFailedRequest(operator, "certs", "renew");
        assert.deepEqual(
            (await serials()).filter((serial) => before.includes(serial)),
            [],
        );
        await nothingLeft(operator);
    });

    it("data: expired certificates are renewed without an earlier cluster file", async () => {
        const config =
            "apiVersion: kubeadm.k8s.io/v1beta4\\nkind: ClusterConfiguration\\nkubernetesVersion: %s\\ncertificateValidityPeriod: 30s\\n";
        const expire = `printf '${config}' "$(kubeadm version -o short)" >/run/short.yaml && kubeadm certs renew apiserver --config /run/short.yaml`;
        await onEach(lab, CONTROL_PLANES, expire);
        await untilExpired(lab);
        assert.match((await operator.shell("quorate discover")).stderr, /--control-plane HOST/);
        const { status, stderr } = await operator.shell(`
            quorate discover ${CONTROL_PLANES.map((host) => `--control-plane ${host}`).join(" ")} --save expired.yaml
            quorate certs renew --cluster expired.yaml --yes`);
        assert.equal(status, 0, stderr);
        await untilLeadersRenew(lab);
        await operator.awaitHealthy();
        const completed = await operator.shell(`
            quorate discover --balancer lb1 --balancer lb2 --save expired.yaml
            quorate status --cluster expired.yaml`);
        assert.equal(completed.status, 0, completed.stderr + completed.stdout);
    });
}

function restore(lab: ClusterLab): void {
    it("data: a snapshot is restored, and its encrypted Secrets are readable", async () => {
        await ensurePrograms(["age"], new Progress());
        for (const host of CONTROL_PLANES) await lab.install(host, "age", "zstd");
        const { identity, recipient } = ageKeys();
        writeFileSync(operator.file("snapshots.key"), identity, { mode: 0o600 });
        operator.clusterFile += stringify({ snapshots: { recipients: [recipient] } });
        const name = `test-${Date.now()}`;
        await kubectlOk(lab, "create", "secret", "generic", name, "--from-literal=key=readable");
        await lab.on("cp1", `grep -rqaE "k8s:enc:(aescbc|secretbox)" ${dataDirectory(operator, "cp1")}/member`);
        const snapshot = (await operator.succeeds("snapshot", "create")).stdout.trim();
        await kubectlOk(lab, "delete", "secret", name);
        await kubectlOk(lab, "create", "configmap", name);
        await operator.succeeds("restore", snapshot, "--key", "snapshots.key", "--yes");
        await operator.awaitHealthy();
        const value = await kubectlOk(lab, "get", "secret", name, "--output=jsonpath={.data.key}");
        assert.equal(Buffer.from(value, "base64").toString(), "readable");
        assert.equal((await kubectlOk(lab, "get", "configmap", name, "--ignore-not-found")).trim(), "");
    });
}

/** `status` accepts a stopped leader's Lease for twice its duration, so it can pass before an election, and fail during it. */
async function untilLeadersRenew(lab: ClusterLab): Promise<void> {
    const since = Date.now();
    for (const name of ["kube-controller-manager", "kube-scheduler"]) {
        await until({
            what: `${name} to renew its Lease`,
            deadlineMs: 120_000,
            intervalMs: 500,
            observe: () =>
                lab.kubectl("get", "lease", name, "--namespace=kube-system", "--output=jsonpath={.spec.renewTime}"),
            satisfied: ({ stdout }) => Date.parse(stdout.trim()) > since,
            describe: ({ stdout, stderr }) => stdout + stderr,
        });
    }
    console.log(`      both Leases were renewed after ${Math.round((Date.now() - since) / 1000)} s`);
}

function ssh(lab: ClusterLab): void {
    for (const [alias, other] of [
        ["w1.lab.test", "w2"],
        ["cp1.lab.test", "cp2"],
        ["lb1", "lb2"],
    ] as const) {
        it(`SSH: an alias ${alias} that points at ${other} is refused before anything changes`, async () => {
            const right = readFileSync(operator.environment["QUORATE_SSH_CONFIG"]!, "utf8");
            const wrong = operator.file("wrong_config");
            writeFileSync(wrong, `Host ${alias}\n    HostName ${findHost(other).address}\n${right}`);
            const state = async () => [await bootIds(lab, HOSTS), await kubectlOk(lab, "get", "pods", "--output=name")];
            const before = await state();
            const { status, stdout, stderr } = await operator.quorate(
                "reboot",
                "--host",
                alias,
                "--no-probe",
                "--ssh-config",
                wrong,
            );
            assert.equal(status, 4, stderr + stdout);
            assert.match(stdout + stderr, /SSH (reache[sd]|destination)/);
            assert.deepEqual(await state(), before);
            await nothingLeft(operator);
        });
    }

    it("SSH: a certificate works through a jump host, with a sudo password that no log gets", async () => {
        operator.environment = { ...operator.environment, ...(await certifiedLogin(operator)) };
        await operator.discover();
        writeFileSync(operator.file("wrong"), "wrong\n");
        const refused = await operator.quorate("reboot", "--no-probe", "--sudo-password-file", "wrong");
        assert.equal(refused.status, 4, refused.stderr);
        assert.match(refused.stderr, /rejected the password/);
        const before = await bootIds(lab, ["w2"]);
        const { stdout, stderr } = await operator.succeeds("reboot", "--host", "w2.lab.test", ...ROUTE, ...LOAD);
        assert.notDeepEqual(await bootIds(lab, ["w2"]), before);
        const logs = await onEach(
            lab,
            HOSTS,
            "journalctl --identifier sudo --identifier sshd --identifier sshd-session",
        );
        assert.match(logs["w2"]!, /Accepted publickey for maintainer from 10\.89\.0\.5 .*-CERT/);
        assert.ok(![stdout, stderr, ...Object.values(logs)].join().includes(SUDO_PASSWORD));
        assert.equal((await finish("grep", ["-rF", SUDO_PASSWORD, newestRun(operator)])).status, 1);
    });
}

/** Last, because it changes the applications' health checks. */
function drills(lab: ClusterLab): void {
    const HAPROXY = "/etc/haproxy/haproxy.cfg";
    const onBalancers = (command: string) => onEach(lab, operator.balancers, command);
    const allowDrills = () => (operator.clusterFile += "allowDrills: true\n");

    it("drills: with a TCP check, api-server-hung fails and names the /readyz gap", async () => {
        await closeGaps(operator);
        assert.equal((await operator.quorate("drill", "--yes")).status, 4);
        allowDrills();
        const withoutHttp = "/^backend kube_api/,/^frontend/ { /httpchk\\|http-check\\|check-ssl/d }";
        await onBalancers(`sed -i.checked '${withoutHttp}' ${HAPROXY} && systemctl reload haproxy`);
        try {
            const [{ reasons, gaps }] = await runDrill(operator, 5, "api-server-hung");
            assert.match(reasons.join(), /the likely cause is the availability gap readyz-check/);
            assert.match(JSON.stringify(gaps), /GET \/readyz/);
        } finally {
            await onBalancers(`mv ${HAPROXY}.checked ${HAPROXY} && systemctl reload haproxy`);
        }
    });

    it("drills: with the printed lines, a hung API server or HAProxy is noticed in time", async () => {
        await closeGaps(operator);
        allowDrills();
        const drills = await runDrill(operator, 0, "api-server-hung", "haproxy-hung");
        assert.deepEqual(
            drills.map(({ verdict }) => verdict),
            ["passed", "passed"],
        );
    });

    it("drills: with the gaps closed and the advised settings, every drill that applies passes", async () => {
        await closeGaps(operator);
        allowDrills();
        const flush = `ip -4 address flush scope global to ${labNetwork.virtualAddress}/32`;
        await onBalancers(`set -e
            sed -i 's/^backend \\(web\\)$/&\\n    ${CHECK_TIMES.join("\\n    ")}/' ${HAPROXY}
            mkdir -p /etc/systemd/system/keepalived.service.d
            printf '%s\\n' '[Service]' Restart=always RestartSec=5 'ExecStartPre=-${flush}' \\
                >/etc/systemd/system/keepalived.service.d/override.conf
            systemctl daemon-reload
            systemctl reload haproxy keepalived`);
        // As a failed worker-isolated advises.
        await kubectlOk(lab, "patch", "service/web", "--patch", '{"spec":{"externalTrafficPolicy":"Local"}}');
        await operator.awaitHealthy();
        const notPassed = (await runDrill(operator, 0)).filter(({ verdict }) => verdict !== "passed");
        assert.deepEqual(
            notPassed.map(({ name, verdict }) => [name, verdict]),
            [["disk-full", "skipped"]],
        );
        await operator.awaitHealthy();
    });
}
