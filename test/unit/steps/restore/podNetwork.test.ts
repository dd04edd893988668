import assert from "node:assert/strict";
import { podNetworkScript } from "../../../../steps/restore/restoreScripts";
import { bashHost } from "../bashHost";

const SUBNET_FILE = "/run/flannel/subnet.env";

describe("the pod network of a node after a restore", () => {
    const host = bashHost();

    /**
     * Runs the check.
     * @param has the gateway address that the host uses
     * @param flannel the subnet that a restarted flannel writes
     */
    function check(has: string, flannel = "10.244.3.1/24") {
        host().write(SUBNET_FILE, `FLANNEL_SUBNET=${has}\n`);
        host().write("/etc/cni/net.d/10-quorate.conflist", `{ "subnet": "${has.replace(".1/", ".0/")}" }`);
        host().write("/var/lib/cni/networks/quorate/10.244.9.2", "5a4d\r\neth0");
        host().write("/var/lib/cni/networks/quorate/last_reserved_ip.0", "10.244.9.2");
        host().fake("pkill", `echo FLANNEL_SUBNET=${flannel} >${host().at(SUBNET_FILE)}`);
        host().fake("ip", `[[ $* != *"addr show"* ]] || echo "7: cni0    inet ${has} scope global cni0"`);
        for (const name of ["ctr", "systemctl", "sleep"]) host().fake(name);
        const script = podNetworkScript("10.244.3.0/24").replace(/^seconds=.*$/m, "seconds=0");
        const result = host().runWith(["grep", "date", "timeout", "awk", "head", "tr"], script);
        const changes = host()
            .calls()
            .filter((call) => /^(ctr|systemctl|ip link) /.test(call));
        return { ...result, changes };
    }

    it("is rebuilt when the node has a new subnet", () => {
        const { code, stdout, changes } = check("10.244.9.1/24");
        assert.deepEqual([code, stdout], [0, "rebuilt\n"]);
        assert.deepEqual(changes, [
            "systemctl restart quorate-cni.service",
            "ctr -n k8s.io tasks kill -s KILL 5a4d",
            "ip link delete cni0",
        ]);
    });

    it("keeps its bridge and its pods when the subnet is the same", () => {
        const { code, stdout, changes } = check("10.244.3.1/24");
        assert.deepEqual([code, stdout, changes], [0, "", []]);
    });

    it("is left alone, with an error, while flannel has the previous subnet", () => {
        const { code, stderr, changes } = check("10.244.9.1/24", "10.244.9.1/24");
        assert.deepEqual([code, changes], [1, []]);
        assert.match(stderr, /waiting for flannel to use 10\.244\.3\.0\/24/);
    });
});
