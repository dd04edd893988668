import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { parse, stringify } from "yaml";
import { nodeAddresses } from "../../../lab/kubeadm/dualStack";
import { nodeName } from "../../../lab/kubeadm/hostShell";
import type { Finished } from "../../../lab/process";
import { ensurePrograms } from "../../../lab/programs";
import { Progress } from "../../../lab/progress";
import { findHost } from "../../../lab/topology";
import { untilSucceeds } from "../../../lab/wait";
import { ageKeys } from "../../contract/steps/snapshotHost";
import { type ClusterLab, untilPrinted } from "../clusterLab";
import type { Operator } from "../existing/operator";
import { applied } from "../preparedCluster";
import { healthy } from "./healthy";
import { addHosts, removeHosts, replaceHost } from "./inventory";
import { enableSnapshots, restore } from "./restored";
import { assertNoDrift } from "./traces";

/** What an operator does around a rotation, which depends on the cluster's installer. */
export interface RotationSite {
    readonly cli: Pick<ClusterLab, "state" | "startQuorate"> & { quorate(...words: string[]): Promise<Finished> };
    nodeOf(host: string): string;
    enableSnapshots(): Promise<void>;
    /** Follows the advice that `quorate rotate` has printed. */
    fetchKeys(advice: string): Promise<void>;
    /** Follows the advice of `quorate rotate --finish`. */
    afterFinish(): Promise<void>;
    restore(snapshot: string): Promise<void>;
    /** Runs `work` while a control plane, and maybe workers, are in the cluster that have joined just now. */
    withNewHosts(work: (controlPlane: string, ...workers: string[]) => Promise<void>): Promise<void>;
    awaitHealthy(): Promise<void>;
}

/** A cluster that `pulumi up` has created. */
export function stackSite(lab: ClusterLab): RotationSite {
    return {
        cli: lab,
        nodeOf: (host) => host,
        enableSnapshots: () => enableSnapshots(lab),
        async fetchKeys(advice) {
            const keyGeneration = Number(/`security.keyGeneration: (\d+)`/.exec(advice)![1]);
            const declare = (value: number) =>
                lab.configure((cluster) => ({ ...cluster, security: { ...cluster.security, keyGeneration: value } }));
            declare(keyGeneration + 1);
            const wrong = await lab.program(...lab.upWords);
            assert.notEqual(wrong.status, 0);
            assert.match(wrong.stdout + wrong.stderr, new RegExp(`keys are of generation ${keyGeneration},`));
            declare(keyGeneration);
            await applied(lab);
            await assertNoDrift(lab);
            const preview = await lab.pulumiWorkloads("preview");
            assert.equal(preview.status, 0, preview.stdout + preview.stderr);
            assert.doesNotMatch(preview.stdout, /to (replace|delete|create)/);
            const workloads = await lab.pulumiWorkloads("up", "--yes", "--skip-preview");
            assert.equal(workloads.status, 0, workloads.stdout + workloads.stderr);
        },
        async afterFinish() {
            await applied(lab);
            await assertNoDrift(lab);
        },
        restore: (snapshot) => restore(lab, snapshot),
        async withNewHosts(work) {
            for (const name of ["w4", "cp4"]) assert.equal((await lab.lab("power", name, "on")).status, 0);
            addHosts(lab, ["w4"]);
            replaceHost(lab, "cp2", "cp4");
            await applied(lab);
            await work("cp4", "w4");
            removeHosts(lab, ["w4"]);
            replaceHost(lab, "cp4", "cp2");
            await applied(lab);
        },
        awaitHealthy: async () => void (await healthy(lab)),
    };
}

const CONTROL_PLANES = ["cp1", "cp2", "cp3"];
const DEADLINE_MS = 300_000;
const ENCRYPTION = "/etc/kubernetes/enc/enc.yaml";

/** A cluster that kubeadm has created. */
export function kubeadmSite(operator: Operator): RotationSite {
    const { lab } = operator;
    const copyKubeconfig = async () => {
        const text = `${await lab.on("cp1", "cat /etc/kubernetes/admin.conf")}\n`;
        for (const file of [lab.kubeconfig, operator.file("home/.kube/config")]) writeFileSync(file, text);
    };
    return {
        cli: operator,
        nodeOf: (name) => nodeName({ name }),
        async enableSnapshots() {
            await ensurePrograms(["age"], new Progress());
            for (const host of CONTROL_PLANES) await lab.install(host, "age", "zstd");
            const { identity, recipient } = ageKeys();
            writeFileSync(operator.file("snapshots.key"), identity, { mode: 0o600 });
            operator.clusterFile += stringify({ snapshots: { recipients: [recipient] } });
        },
        async fetchKeys(advice) {
            assert.match(advice, /copy \/etc\/kubernetes\/admin.conf from a control plane/);
            await copyKubeconfig();
            const { status, stderr } = await operator.shell("quorate discover --save cluster.yaml");
            assert.equal(status, 0, stderr);
        },
        afterFinish: copyKubeconfig,
        async restore(snapshot) {
            const words = ["restore", snapshot, "--key", "snapshots.key", "--yes"];
            const { stderr } = await operator.quorate(...words);
            assert.match(stderr, /lacks the aescbc key \S+ for secrets, which the snapshot needs: add that after/);
            const [current, former] = [
                parse(await lab.on("cp1", `cat ${ENCRYPTION}`)),
                parse(await lab.on("cp1", "cat /root/before/enc/enc.yaml")),
            ];
            current.resources[0].providers[0].aescbc.keys.push(...former.resources[0].providers[0].aescbc.keys);
            for (const host of CONTROL_PLANES) await lab.on(host, `echo '${JSON.stringify(current)}' >${ENCRYPTION}`);
            await operator.succeeds(...words);
            await operator.awaitHealthy();
            for (const option of ["--only-encryption", "--finish"])
                await operator.succeeds("rotate", option, "--yes", "--no-probe");
        },
        async withNewHosts(work) {
            const node = nodeName({ name: "cp3" });
            await rejoin(lab, "cp3");
            const status = async () => (await operator.quorate("status")).stdout;
            await untilSucceeds(
                "the missing chain to be the only problem in `quorate status`",
                DEADLINE_MS,
                async () => {
                    const problems = (await status()).match(/PROBLEM .*/g) ?? [];
                    assert.ok(
                        problems.length === 1 && /cp3.*cannot verify/.test(problems[0]),
                        problems.join("\n") || "no problem",
                    );
                },
            );
            await operator.succeeds("certs", "renew", "--host", node, "--no-probe");
            await work("cp3");
            await operator.awaitHealthy();
        },
        awaitHealthy: () => operator.awaitHealthy(),
    };
}

/** Resets a control plane, and joins it with kubeadm alone. It keeps its Node, and so its pod subnet and CNI configuration. */
async function rejoin(lab: ClusterLab, host: string): Promise<void> {
    const [name, { address }] = [nodeName({ name: host }), findHost(host)];
    await lab.on(host, "kubeadm reset --force");
    // kubeadm refuses the name of a Ready node.
    const ready = () =>
        lab.kubectl("get", "node", name, '--output=jsonpath={.status.conditions[?(@.type=="Ready")].status}');
    await untilPrinted(`${name} not to be Ready`, DEADLINE_MS, ready, /Unknown|False/);
    const key = "$(kubeadm init phase upload-certs --upload-certs | tail -n 1)";
    const join = await lab.on("cp1", `kubeadm token create --print-join-command --certificate-key "${key}"`);
    await lab.on(
        host,
        `echo KUBELET_EXTRA_ARGS=--node-ip=${nodeAddresses(findHost(host)).join()} >/etc/default/kubelet
        ${join} --node-name ${name} --apiserver-advertise-address ${address} --ignore-preflight-errors SystemVerification`,
    );
}
