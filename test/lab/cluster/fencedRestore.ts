import assert from "node:assert/strict";
import { until } from "../../../lab/wait";
import { type ClusterLab, untilPrinted } from "../clusterLab";
import type { Hardware } from "./deadHosts";
import { enableSnapshots, markedSnapshot, snapshotKey } from "./restored";
import { assertNoLeftovers } from "./traces";

/** From the API server's cache, which needs no quorum once it is filled. */
const CACHED = "/api/v1/namespaces/default/configmaps?resourceVersion=0";
const OWN_SERVER =
    "kubectl --kubeconfig /etc/kubernetes/admin.conf --server https://127.0.0.1:6443 --tls-server-name kubernetes --request-timeout 2s";
/** What an API server logs after a failed request to its etcd member. */
const HAS_GIVEN_UP =
    'find /var/log/pods/kube-system_kube-apiserver-*/ -name "*.log" -newermt "@$SINCE" -exec cat {} + | grep -c "error creating storage factory"';

/**
 * Restores a snapshot while cp3 is fenced, turns cp3 on by hand with its old disk, and returns it with one command.
 * @param setPower gives the hosts their power settings again after a `pulumi up`
 */
export async function restoreWithoutFencedHost(lab: ClusterLab, hardware: Hardware, setPower: () => void) {
    const quorate = async (wanted: number, ...args: string[]) => {
        const { status, stdout, stderr } = await lab.quorate(...args);
        assert.equal(status, wanted, `quorate ${args.join(" ")}\n${stderr}${stdout}`);
        return stderr + stdout;
    };
    await enableSnapshots(lab);
    setPower();
    const snapshot = await markedSnapshot(lab);
    const restore = ["restore", snapshot.name, "--key", snapshotKey(lab), "--yes"];
    await hardware.hang("cp3");
    await untilPrinted("the API to recover", 60_000, () => lab.kubectl("get", "--raw", "/readyz"), /ok/);
    assert.match(await quorate(4, ...restore), /`quorate fence cp3 /);
    await quorate(0, "fence", "cp3", "--yes", "--accept-unverified-power");
    try {
        const restored = await quorate(0, ...restore);
        console.log(restored.replace(/^/gm, "      "));
        assert.match(restored, /`quorate undrain cp3 /);
        const status = () => lab.quorate("status");
        await untilPrinted("a healthy cluster without cp3", 120_000, status, /cp3: it was fenced/);

        const since = Math.floor(Date.now() / 1000);
        assert.equal((await lab.lab("power", "cp3", "on")).status, 0);
        await until({
            what: "the API server of cp3 to give up",
            deadlineMs: 180_000,
            intervalMs: 500,
            async observe() {
                const own = await lab.on("cp3", `${OWN_SERVER} get --raw '${CACHED}' || true`).catch(() => "");
                assert.equal(own, "");
                const { status, stdout, stderr } = await lab.kubectl("get", "--raw", CACHED);
                assert.deepEqual([status, stdout.includes('"later"')], [0, false], stderr);
                return lab.on("cp3", `SINCE=${since}; ${HAS_GIVEN_UP}`).catch(() => "0");
            },
            satisfied: (count) => count !== "0",
            describe: () => "it has not failed yet",
        });
    } finally {
        console.log((await quorate(0, "undrain", "cp3", "--no-probe")).replace(/^/gm, "      "));
    }
    assert.doesNotMatch(await lab.on("cp3", `${OWN_SERVER} get --raw '${CACHED}'`), /"later"/);
    await lab.on("cp3", `${OWN_SERVER} delete secret earlier`);
    await assertNoLeftovers(lab);
}
