import assert from "node:assert/strict";
import { putFile } from "../../../lab/kubeadm/hostShell";
import { labNetwork } from "../../../lab/topology";
import { succeeds } from "../cluster/hardened";
import { kubectlOk } from "../cluster/pods";
import { countedInRun, countedText } from "../probing";
import { closeGaps } from "./hosts";
import type { Operator } from "./operator";
import { LOAD, nothingLeft } from "./runs";

const FORWARDING = "/proc/sys/net/ipv6/conf/all/forwarding";
const UNIT = "no-ipv6-forwarding.service";
/** The bridge plugin would turn forwarding on again, which other plugins do not, so it gets to see a file that says 1. */
const WITHOUT_FORWARDING = `[Unit]
Before=containerd.service kubelet.service
[Service]
Type=oneshot
ExecStart=sh -c 'echo 0 >${FORWARDING}; echo 1 >/run/forwarding; mount --bind /run/forwarding ${FORWARDING}'
[Install]
WantedBy=multi-user.target`;

/** Need a discovered, healthy cluster of the profile kubeadm, and leave it so. */
export function dualStackCases(current: () => Operator): void {
    it("dual-stack: a reboot of the workers verifies both families, and fails no request in either", async () => {
        const operator = current();
        await closeGaps(operator);
        const url = `http://${labNetwork.virtualAddress}/clientip?[1-8]`;
        const clients = await succeeds(operator.lab.program("curl", "-sS", "-w", "\\n", url));
        for (const family of [/^10\./m, /^\[fd10:/m]) assert.match(clients, family);
        const { stderr } = await operator.succeeds("reboot", "w1.lab.test", "w2.lab.test", ...LOAD);
        console.log(`      ${countedText(operator)}`);
        assert.equal(countedInRun(operator).failed, 0);
        assert.doesNotMatch(stderr, /could not check that kube-proxy|inconclusive|already fails/);
        await nothingLeft(operator);
    });

    it("dual-stack: a worker that boots without IPv6 forwarding stays cordoned until that is fixed", async () => {
        const operator = current();
        const { lab } = operator;
        await lab.on("w1", `${putFile(`/etc/systemd/system/${UNIT}`, WITHOUT_FORWARDING)}\nsystemctl enable ${UNIT}`);
        const { stderr } = await operator.quorate("reboot", "w1.lab.test", "--no-probe", "--ready-timeout", "60s");
        const cordoned = await kubectlOk(lab, "get", "node", "w1.lab.test", "-ojsonpath={.spec.unschedulable}");
        await lab.on(
            "w1",
            `systemctl disable ${UNIT}; rm /etc/systemd/system/${UNIT}; umount ${FORWARDING}; echo 1 >${FORWARDING}`,
        );
        assert.match(stderr.replace(/\s+/g, " "), /w1\S* reaches the pod network, but its pod .* at fd10:244:/);
        assert.equal(cordoned.trim(), "true");
        await operator.succeeds("resume", "--no-probe");
        await nothingLeft(operator);
    });
}
