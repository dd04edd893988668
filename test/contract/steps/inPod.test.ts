import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { networkScript } from "../../../steps/proofs/networkScript";
import { inPodScript } from "../../../steps/proofs/podScripts";
import { skipWithoutRoot } from "./startedForEachTest";

/** A node in separate namespaces, which routes between the pods 192.0.2.2 and 192.0.2.6. */
const NODE = `set -e
mount -t tmpfs run /run
for n in 1 5; do
    ip netns add pod$n
    ip link add to$n type veth peer name eth0 netns pod$n
    ip address add 192.0.2.$n/30 dev to$n
    ip link set to$n up
    ip -n pod$n address add 192.0.2.$((n + 1))/30 dev eth0
    ip -n pod$n link set eth0 up
    ip -n pod$n route add default via 192.0.2.$n
done
echo "$1" >/proc/sys/net/ipv4/ip_forward
bash -c "$2"`;

describe("probes from a pod's network namespace", function () {
    this.timeout(60_000);
    before(function () {
        skipWithoutRoot(this);
    });
    const probes = networkScript([{ pod: "a/b", address: "192.0.2.6", port: 1 }], undefined, "test").replace(
        /quick_rounds=\d+/,
        "quick_rounds=3",
    );
    function run(forwards, script) {
        const args = ["-mnpf", "--mount-proc", "bash", "-c", NODE, "node", forwards ? "1" : "0", script];
        const { status, stdout, stderr } = spawnSync("unshare", args, { encoding: "utf8" });
        return [status, stdout + stderr];
    }

    it("fail on a node that forwards no packets, although probes from the host succeed", () => {
        assert.deepEqual(run(true, inPodScript("192.0.2.2", probes)), [0, ""]);
        assert.deepEqual(run(false, probes), [0, ""]);
        assert.match(run(false, inPodScript("192.0.2.2", probes))[1], /pod a\/b at 192.0.2.6/);
    });

    it("are never sent from the host's namespace instead", () => {
        assert.deepEqual(run(true, inPodScript("192.0.2.1", probes)), [
            1,
            "no network namespace has the pod's address 192.0.2.1\n",
        ]);
    });
});
