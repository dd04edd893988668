import assert from "node:assert/strict";
import { memberNames } from "../cluster/changed";
import { FILL, SMALL_QUOTA_BYTES } from "../cluster/broken";
import { expiredCertificateCases } from "../cluster/expiredCertificates";
import { runRepair, runWithHangup } from "../cluster/heals";
import { healthy } from "../cluster/healthy";
import { addHosts, removeHosts, replaceHost } from "../cluster/inventory";
import { ClusterLab, untilPrinted } from "../clusterLab";
import { applied, preparedCluster } from "../preparedCluster";
import { slowDisk } from "../slowDisk";
import { API, whileProbing } from "../probing";

const FOUNDERS = ["lb1", "lb2", "cp1", "w1"];
const SPARE = ["cp2", "cp3"];

/**
 * The tests share one cluster and run in this order. The last one keeps only one of the three original control planes.
 */
describe("a broken control plane", function () {
    this.timeout(20 * 60_000);
    const lab = new ClusterLab();

    before(async function () {
        await preparedCluster(
            this,
            lab,
            Object.fromEntries([...FOUNDERS, ...SPARE].map((name) => [name, ""])),
            FOUNDERS,
        );
        lab.configure((cluster) => ({ ...cluster, etcd: { quotaBackendBytes: SMALL_QUOTA_BYTES } }));
        await applied(lab);
    });
    after(async () => lab.stop());

    describe("whose certificates have expired", () => expiredCertificateCases(lab));
    describe("whose etcd members are unhealthy", () => unhealthyMemberCases(lab));
});

function unhealthyMemberCases(lab: ClusterLab): void {
    const members = async () => (await lab.quorate("etcd", "members")).stdout;

    // Only has an effect if --grep has skipped the previous group.
    before(async () => {
        removeHosts(lab, ["cp2", "cp3"]);
        addHosts(lab, ["cp2", "cp3"]);
        await applied(lab);
        await healthy(lab);
    });

    async function healthyBut(finding: RegExp): Promise<void> {
        await untilPrinted(
            "the finding",
            30_000,
            async () => ({ ...(await lab.quorate("status")), status: 0 }),
            finding,
        );
    }

    async function healsUnwatched(from: RegExp, ...args: readonly string[]): Promise<void> {
        const { status, output } = await runWithHangup(lab, from, ...args);
        assert.equal(status, 0, output);
        assert.match(output, /stopping: /);
    }

    it("transfers leadership to the named member, and fails no API request", async () => {
        for (const host of ["cp2", "cp3"]) {
            await whileProbing(lab, `leads-${host}`, () => runRepair(lab, "etcd", "move-leader", host), API);
            assert.match(await members(), new RegExp(`${host}\\b.*leader`));
        }
    });

    it("loses its leadership when its slow disk delays all requests (F18)", async () => {
        const leader = /^ *(cp\d) .* leader /m.exec(await members())?.[1] ?? "";
        const heal = slowDisk(lab, leader, 14);
        try {
            const found = new RegExp(
                `${leader}: it leads etcd, and its disk takes .* run \`quorate etcd move-leader (cp\\d)`,
            );
            await healthyBut(found);
            const [, successor = ""] = found.exec((await lab.quorate("status")).stdout) ?? [];
            await runRepair(lab, "etcd", "move-leader", successor);
            await untilPrinted(
                "writes to continue",
                30_000,
                () => lab.kubectl("create", "configmap", "written"),
                /created/,
            );
        } finally {
            heal();
        }
        await healthy(lab);
    });

    it("defragments one member at a time, and fails no API request", async () => {
        await whileProbing(
            lab,
            "defrag",
            async () => {
                const { status, stdout, stderr } = await lab.quorate("etcd", "defrag", "--force");
                assert.equal(status, 0, stderr + stdout);
            },
            API,
        );
    });

    it("is detected when its data differs from the other members', and gets their data", async () => {
        await lab.on("cp1", `${KUBECTL} create configmap flipped --from-literal=word=${WORD}`);
        assert.equal((await lab.quorate("etcd", "check")).status, 0);
        await lab.on("cp2", FLIP);
        const { status, stdout, stderr } = await lab.quorate("etcd", "check");
        assert.equal(status, 4, stderr);
        assert.match(stdout + stderr, /quorate etcd replace cp2/);
        await runRepair(lab, "etcd", "replace", "cp2", "--even-healthy");
        assert.equal((await lab.quorate("etcd", "check")).status, 0);
    });

    const losses = {
        "has lost its data (F12)": { host: "cp2", loss: "rm -rf /var/lib/etcd/member" },
        "has a truncated log (F13)": {
            host: "cp3",
            loss: 'for log in /var/lib/etcd/member/wal/*.wal; do truncate --size 100 "$log"; done',
        },
    };
    for (const [what, { host, loss }] of Object.entries(losses)) {
        it(`recovers all data when it ${what}`, async () => {
            await lab.on(host, `systemctl stop kubelet; pkill -KILL -x etcd; ${loss}; systemctl start kubelet`);
            const { status, stdout } = await lab.quorate("etcd", "members");
            assert.equal(status, 4, stdout);
            await healsUnwatched(/stop-member/, "etcd", "replace", host);
            await healthy(lab);
            assert.deepEqual(await memberNames(lab), ["cp1", "cp2", "cp3"]);
        });
    }

    it("is reported before its disk is full, and the other members serve once it is (F15)", async () => {
        await lab.on("cp3", ON_SMALL_DISK);
        await healthyBut(/cp3: .*free on the disk of its etcd data/);
        await lab.on("cp3", "head -c 1G /dev/zero >/var/lib/etcd/fill 2>/dev/null || true");
        await lab.on("cp1", `${KUBECTL} create configmap beside-full-disk`);
        await lab.on("cp3", ON_OWN_DISK);
        await runRepair(lab, "etcd", "replace", "cp3");
        await healthy(lab);
    });

    it("accepts writes again after its database was full (F16)", async () => {
        await lab.on("cp1", FILL);
        const { status, stdout } = await lab.quorate("status");
        assert.equal(status, 4);
        assert.match(stdout, /NOSPACE[^]*quorate etcd repair/);
        const repaired = await lab.quorate("etcd", "repair");
        assert.equal(repaired.status, 0, repaired.stderr);
        await lab.on("cp1", `${KUBECTL} create configmap after-repair`);
        await healthy(lab);
    });

    it("continues alone when the two others are lost, and adds them again after their reinstallation", async () => {
        await lab.on("cp1", `${KUBECTL} create configmap before-loss`);
        for (const host of ["cp2", "cp3"]) assert.equal((await lab.lab("power", host, "off")).status, 0);
        await healsUnwatched(/stop-etcd/, "recover");
        assert.equal(await lab.on("cp1", `${KUBECTL} get configmap before-loss -o name`), "configmap/before-loss");
        // The same names and addresses, so HAProxy's configuration does not change.
        assert.equal((await lab.lab("reset", "cp2", "cp3", "--new-keys")).status, 0);
        for (const host of ["cp2", "cp3"]) replaceHost(lab, host, host);
        const { seconds } = await applied(lab, "QUORATE_ALLOW_REPLACE=cp2,cp3");
        console.log(`      pulumi up took ${seconds.toFixed(0)} s`);
        await healthy(lab);
        assert.deepEqual(await memberNames(lab), ["cp1", "cp2", "cp3"]);
        assert.equal(await lab.on("cp1", `${KUBECTL} get configmap before-loss -o name`), "configmap/before-loss");
    });
}

const KUBECTL = "kubectl --kubeconfig /etc/kubernetes/admin.conf";
const WORD = "like-no-other-word";
/** Changes the word's first letter in the database file, which etcd then reads again. */
const FLIP = `database=/var/lib/etcd/member/snap/db
for at in $(grep --only-matching --byte-offset --text ${WORD} $database | cut -d: -f1); do
    printf X | dd of=$database bs=1 seek=$at conv=notrunc status=none
done`;
const STOP = "systemctl stop kubelet; pkill -KILL -x etcd";
/** Lab hosts share a disk. */
const ON_SMALL_DISK = `${STOP}; cp -a /var/lib/etcd /root/etcd && mount -t tmpfs -o size=600m,mode=700 tmpfs /var/lib/etcd && cp -a /root/etcd/. /var/lib/etcd/ && systemctl start kubelet`;
/** The member's earlier data is older than what it has acknowledged to the other members. */
const ON_OWN_DISK = `${STOP}; umount --lazy /var/lib/etcd; rm -rf /var/lib/etcd/member /root/etcd; systemctl start kubelet`;
