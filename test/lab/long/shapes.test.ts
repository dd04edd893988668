import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { parse, stringify } from "yaml";
import type { VariantName } from "../../../lab/kubeadm/variants";
import { ensurePrograms } from "../../../lab/programs";
import { Progress } from "../../../lab/progress";
import { findHost } from "../../../lab/topology";
import { ageKeys } from "../../contract/steps/snapshotHost";
import { batchSizes, journal, runs } from "../cluster/runFolders";
import { bootIds } from "../cluster/traces";
import { describeProfile, suiteCluster } from "../clusterLab";
import { withApiClients } from "../existing/apiClient";
import { etcdMaintenanceCase } from "../existing/etcdMaintenance";
import { closeGaps, onEach } from "../existing/hosts";
import { jumpHostCase } from "../existing/jumpHost";
import { Operator } from "../existing/operator";
import { withQuorumWatch } from "../existing/quorum";
import { killWhen, nothingLeft, rebootsAll, withoutFailedRequest } from "../existing/runs";
import { movesVip } from "../existing/vipMoves";
import { APPLICATION, whileProbing } from "../probing";

/** Clients outside the cluster name one control plane. */
const INHERENT_GAPS = ["single-endpoint"];

let operator: Operator;

for (const profile of ["keepalived", "kube-vip"] as const) {
    describeShape(profile, () => {
        it("reboot: with the printed lines, all hosts fail no request", async () => {
            await closeGaps(operator);
            await rebootsAll(operator, () => withoutFailedRequest(operator, "reboot"));
        });

        if (profile === "keepalived")
            it("VIP: ten moves in a row between backups of equal priority fail no request", async () => {
                await closeGaps(operator);
                const priorities = await onEach(
                    operator.lab,
                    controlPlanes(),
                    "grep -w priority /etc/keepalived/*.conf",
                );
                assert.equal(new Set(Object.values(priorities).map((line) => /\d+/.exec(line)![0])).size, 1);
                await movesVip(operator, 10);
            });

        it("certs: with the printed lines, a renewal fails no request", async () => {
            await closeGaps(operator);
            await renews(() => withoutFailedRequest(operator, "certs", "renew"));
        });
    });
}

describeShape("kubespray-defaults", () => {
    it("reboot: with batches allowed, etcd keeps its quorum and no request fails", async () => {
        await closeGaps(operator, INHERENT_GAPS);
        const reboot = () => withoutFailedRequest(operator, "reboot", "--max-parallel-workers", "2");
        await rebootsAll(operator, () =>
            withApiClients(operator, () => withQuorumWatch(operator, ["cp1", "cp2", "w1"], reboot)),
        );
        assert.equal(batchSizes(journal(operator))[0], 1);
    });

    it("certs: a renewal fails no request", async () => {
        await closeGaps(operator, INHERENT_GAPS);
        await renews(() => withApiClients(operator, () => withoutFailedRequest(operator, "certs", "renew")));
    });
});

describeShape("single", () => {
    const reboot = ["reboot", "--role", "control-plane"];

    it("reboot: needs --accept-downtime, and the application keeps serving", async () => {
        const { status, stdout, stderr } = await operator.quorate(...reboot);
        assert.equal(status, 4, stderr + stdout);
        assert.match(stderr + stdout, /--accept-downtime/);
        await rebootsControlPlane(() => operator.succeeds(...reboot, "--accept-downtime"));
    });

    it("kill: a run that is killed while the API is down resumes", () =>
        rebootsControlPlane(async () => {
            await killWhen(operator, isApiDown, [...reboot, "--accept-downtime"]);
            assert.ok(await isApiDown(), "the API was up again at the kill");
            await operator.succeeds("resume", "--no-probe");
        }));

    it("certs: the application keeps serving during a renewal", () =>
        renews(() => whileServing(() => operator.succeeds("certs", "renew", "--accept-downtime"))));
});

/** A lab of this profile, with the cases that all shapes have. No case depends on another. */
function describeShape(profile: VariantName, cases: () => void): void {
    describeProfile(profile, 30 * 60_000, () => {
        const lab = suiteCluster("--profile", profile);
        before(async () => {
            operator = new Operator(lab, profile);
            await operator.discover();
        });
        beforeEach(() => operator.awaitHealthy());
        after(() => operator?.remove());

        commonCases();
        etcdMaintenanceCase(() => operator);
        jumpHostCase(() => operator);
        cases();
    });
}

function commonCases(): void {
    it("status: the discovered file has every node, and status and doctor find no fault", async () => {
        const { hosts } = parse(operator.clusterFile) as { hosts: { name: string }[] };
        assert.deepEqual(
            hosts.map(({ name }) => name).sort(),
            operator.hosts.map((host) => `${host}.lab.test`),
        );
        await operator.succeeds("status");
        await operator.succeeds("doctor");
    });

    it("snapshot: is created and decrypted", async () => {
        await ensurePrograms(["age"], new Progress());
        await Promise.all(controlPlanes().map((host) => operator.lab.install(host, "age", "zstd")));
        const { identity, recipient } = ageKeys();
        writeFileSync(operator.file("snapshots.key"), identity, { mode: 0o600 });
        operator.clusterFile += stringify({ snapshots: { recipients: [recipient] } });
        const name = (await operator.succeeds("snapshot", "create")).stdout.trim();
        await operator.succeeds("snapshot", "verify", name, "--key", "snapshots.key");
    });

    it("packages: an upgrade patches the first control plane", async () => {
        const updates = readFileSync(path.join(__dirname, "../cluster/updates.sh"), "utf8");
        await operator.lab.on("cp1", `rm -rf /srv/updates; apt-mark unhold kept\n${updates}`);
        const consent = controlPlanes().length === 1 ? ["--accept-downtime"] : [];
        await operator.succeeds("upgrade", "--packages", "all", "--host", "cp1.lab.test", "--no-probe", ...consent);
        assert.equal(await operator.lab.on("cp1", "dpkg-query --show patched"), "patched\t2");
        await nothingLeft(operator);
    });
}

function controlPlanes(): string[] {
    return operator.hosts.filter((host) => findHost(host).role === "controlPlane");
}

/** Asserts that after the work, every API server serves a new certificate. */
async function renews(work: () => Promise<unknown>): Promise<void> {
    const serial = "curl -sk -o /dev/null -w '%{certs}' https://127.0.0.1:6443/readyz | grep -i '^Serial Number'";
    const before = await onEach(operator.lab, controlPlanes(), serial);
    await work();
    for (const host of controlPlanes()) assert.notEqual(await operator.lab.on(host, serial), before[host], host);
    await nothingLeft(operator);
}

async function rebootsControlPlane(work: () => Promise<unknown>): Promise<void> {
    const before = await bootIds(operator.lab, ["cp1"]);
    await whileServing(work);
    assert.notDeepEqual(await bootIds(operator.lab, ["cp1"]), before);
    await nothingLeft(operator);
}

/**
 * Asserts that no request to the application fails. The prober is a separate process, so it also measures between a
 * kill and the resume.
 */
function whileServing(work: () => Promise<unknown>): Promise<unknown> {
    const name = `application-${runs(operator).length}`;
    return whileProbing(operator, name, async () => void (await work()), [...APPLICATION, "--no-api"]);
}

async function isApiDown(): Promise<boolean> {
    const connect = `: </dev/tcp/${findHost("cp1").address}/6443`;
    return (await operator.lab.inNamespace(["timeout", "2", "bash", "-c", connect])).status !== 0;
}
