import assert from "node:assert/strict";
import { findHost } from "../../../lab/topology";
import { ClusterLab, untilPrinted } from "../clusterLab";
import { HeldRun } from "../cluster/backgroundProcess";
import {
    BROKEN_WEBHOOK,
    EXPIRE_SOON,
    FILL,
    newSnapshot,
    RAISE_CORRUPT,
    SMALL_QUOTA_BYTES,
    untilExpired,
    assertClusterWorks,
} from "../cluster/broken";
import { replaceHost } from "../cluster/inventory";
import { enableSnapshots, snapshotKey } from "../cluster/restored";
import { crash } from "../killed";
import { applied, preparedCluster } from "../preparedCluster";

const CONTROL_PLANES = ["cp1", "cp2", "cp3"];
const FOUNDERS = ["lb1", "lb2", ...CONTROL_PLANES, "w1"];
const KUBECTL = "kubectl --kubeconfig /etc/kubernetes/admin.conf";

type Command = "recover" | "repair" | "replace" | "restore" | "certs";

interface State {
    cause?(): Promise<unknown>;
    /** Commands that are refused, each with the command that it must name. */
    readonly refused: Partial<Record<Command, string>>;
    /** Commands that succeed but are not meant to fix this state; {@link end} does that afterwards. */
    readonly unaffected?: readonly Command[];
    end?(): Promise<unknown>;
    /** Commands that leave the cluster healthy. */
    readonly cures: readonly Command[];
    /** What `quorate status` must name. */
    readonly advice?: string;
}

/**
 * The tests share one cluster and run in this order. The last state keeps only one of the three original control
 * planes.
 */
describe("each recovery command in each state of a cluster", function () {
    this.timeout(20 * 60_000);
    const lab = new ClusterLab();
    let nodes = [...CONTROL_PLANES, "w1"];
    let snapshot: string;

    before(async function () {
        await preparedCluster(
            this,
            lab,
            Object.fromEntries([...FOUNDERS, "cp4", "cp5"].map((name) => [name, ""])),
            FOUNDERS,
        );
        lab.configure((cluster) => ({ ...cluster, etcd: { quotaBackendBytes: SMALL_QUOTA_BYTES } }));
        await enableSnapshots(lab);
    });
    after(async () => lab.stop());

    const onAll = (script: string) => Promise.all(CONTROL_PLANES.map((host) => lab.on(host, script)));
    const argsOf = (command: Command) =>
        ({
            recover: ["recover", "--yes"],
            repair: ["etcd", "repair"],
            replace: ["etcd", "replace", "cp2", "--even-healthy", "--yes"],
            restore: ["restore", snapshot, "--key", snapshotKey(lab), "--yes"],
            certs: ["certs", "renew"],
        })[command];

    /** Prints the transcript, from which the manual's samples are taken. */
    async function quorate(...args: readonly string[]) {
        const started = Date.now();
        const { status, stdout, stderr } = await lab.quorate(...args);
        console.log(
            `$ quorate ${args.join(" ")}\n${stderr}${stdout}exit ${status} after ${Math.round((Date.now() - started) / 1000)} s`,
        );
        return { status, output: stderr + stdout };
    }

    async function succeeds(...args: readonly string[]): Promise<void> {
        const { status, output } = await quorate(...args);
        assert.equal(status, 0, output);
    }

    const STATES: Record<string, State> = {
        healthy: { refused: { recover: "quorate etcd replace" }, cures: ["repair", "replace", "restore"] },
        "API up, but refusing every write": {
            async cause() {
                await lab.on("cp1", `${KUBECTL} create -f - <<<'${BROKEN_WEBHOOK}'`);
                const observe = async () => ({
                    status: 0,
                    stderr: "",
                    stdout: (await lab.kubectl("create", "configmap", "x", "--dry-run=server")).stderr,
                });
                await untilPrinted("the webhook to take effect", 30_000, observe, /failed calling webhook/);
            },
            refused: { recover: "quorate restore" },
            unaffected: ["repair", "replace"],
            end: () => lab.on("cp1", `${KUBECTL} delete validatingwebhookconfiguration broken`),
            cures: ["restore"],
        },
        "API hanging": {
            cause: () => onAll("systemctl stop kubelet && pkill -STOP -x kube-apiserver"),
            refused: { recover: "quorate restore" },
            unaffected: ["repair", "replace"],
            end: () => onAll("pkill -CONT -x kube-apiserver; systemctl start kubelet"),
            cures: ["restore"],
        },
        NOSPACE: {
            cause: () => lab.on("cp1", FILL),
            advice: "quorate etcd repair",
            refused: { recover: "quorate etcd repair", replace: "quorate etcd repair" },
            cures: ["repair", "restore"],
        },
        CORRUPT: {
            cause: () => lab.on("cp2", RAISE_CORRUPT),
            advice: "quorate etcd replace cp2",
            refused: { recover: "quorate etcd replace cp2", repair: "quorate etcd replace cp2" },
            cures: ["replace", "restore"],
        },
        "a leftover lock of a stopped reboot": {
            async cause() {
                const run = await HeldRun.start(lab, "w1");
                await untilPrinted(
                    "the Lease",
                    30_000,
                    () =>
                        lab.kubectl(
                            "get",
                            "lease",
                            "-n",
                            "kube-system",
                            "quorate-maintenance",
                            "-o",
                            "jsonpath={.spec.holderIdentity}",
                        ),
                    /run \S+$/,
                );
                await crash(run.child);
            },
            refused: { recover: "quorate restore" },
            unaffected: ["repair", "replace", "restore"],
            async end() {
                const { output } = await quorate("abort", "--no-probe");
                assert.match(output, /w1 was rolled back/);
            },
            cures: [],
        },
        "certificates expired": {
            cause: () => onAll(EXPIRE_SOON).then(() => untilExpired(lab)),
            advice: "quorate certs renew",
            refused: Object.fromEntries(
                ["recover", "repair", "replace", "restore"].map((command) => [command, "quorate certs renew"]),
            ),
            cures: ["certs"],
        },
        "no quorum": {
            async cause() {
                // Cluster DNS is lost with them.
                await lab.on(
                    "cp1",
                    `set -e
${KUBECTL} cordon cp1 w1
${KUBECTL} -n kube-system delete pod -l k8s-app=kube-dns
${KUBECTL} -n kube-system wait --for=condition=Ready --timeout=60s pod -l k8s-app=kube-dns
${KUBECTL} uncordon cp1 w1`,
                );
                for (const host of ["cp2", "cp3"]) assert.equal((await lab.lab("power", host, "off")).status, 0);
                // For a few seconds the member still names a leader, and /readyz repeats its last check of etcd.
                const signs = `curl -s http://127.0.0.1:2381/metrics | grep '^etcd_server_has_leader'
curl -sk --max-time 10 https://${findHost("cp1").address}:6443/readyz; true`;
                const observe = () => lab.login("root", "cp1", signs);
                await untilPrinted("cp1 to notice", 60_000, observe, /has_leader 0[^]*\[-\]etcd/);
            },
            advice: "quorate recover",
            refused: { repair: "quorate recover", replace: "quorate recover", restore: "quorate recover" },
            unaffected: ["recover"],
            async end() {
                replaceHost(lab, "cp2", "cp4");
                replaceHost(lab, "cp3", "cp5");
                await applied(lab);
                nodes = ["cp1", "cp4", "cp5", "w1"];
            },
            cures: [],
        },
    };

    for (const [name, { cause, refused, unaffected = [], end, cures, advice }] of Object.entries(STATES))
        describe(name, () => {
            let isBroken = false;
            before(async () => (snapshot = await newSnapshot(lab)));
            beforeEach(async () => {
                if (!isBroken) await cause?.();
                isBroken = true;
            });

            if (advice !== undefined)
                it(`status names ${advice} first`, async () => {
                    const { status, output } = await quorate("status");
                    assert.equal(status, 4);
                    assert.ok(/PROBLEM[^]*?`(quorate [^`]+)`/.exec(output)?.[1]?.startsWith(advice), output);
                });

            for (const [command, instead] of Object.entries(refused))
                it(`${command} is refused before any change, and names ${instead}`, async () => {
                    const data = () =>
                        lab.on(
                            "cp1",
                            "ls -A /var/lib/etcd /etc/kubernetes/manifests; pgrep -x etcd; cat /var/lib/quorate/restore; true",
                        );
                    const before = await data();
                    const { status, output } = await quorate(...argsOf(command as Command), "--yes");
                    assert.deepEqual([status, output.includes(`\`${instead}`)], [4, true], output);
                    assert.equal(await data(), before);
                });

            if (unaffected.length > 0)
                it(`${unaffected.join(", ")} succeed, and the cluster is healthy once the cause is removed`, async () => {
                    isBroken = false;
                    try {
                        for (const command of unaffected) await succeeds(...argsOf(command), "--yes");
                    } finally {
                        await end?.();
                    }
                    await assertClusterWorks(lab, nodes);
                });

            for (const command of cures)
                it(`${command} leaves the cluster healthy`, async () => {
                    isBroken = false;
                    await succeeds(...argsOf(command), "--yes");
                    await assertClusterWorks(lab, nodes);
                });
        });
});
