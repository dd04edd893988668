import assert from "node:assert/strict";
import { rebootScript } from "../../../../steps/reboot/rebootScripts";
import { bashHost } from "../bashHost";

const INHIBITORS = `kubelet 0 root 412 kubelet         shutdown       Kubelet needs time to handle node shutdown delay
backup  0 root 812 systemd-inhibit shutdown:sleep nightly backup                             block
player  0 root 813 systemd-inhibit idle           video                                      block`;

describe("the reboot request", () => {
    const host = bashHost();
    const order = (systemd: number, inhibitors: string) => {
        host().fake("systemctl", `[ "$1" = --version ] && echo 'systemd ${systemd} (${systemd}.8-1)'`);
        host().fake("systemd-inhibit", `echo '${inhibitors}'`);
        host().fake("systemd-run", "echo ordered");
        return host().run(rebootScript({})).stdout;
    };

    it("names a block inhibitor that would stop it", () =>
        assert.equal(
            order(257, INHIBITORS),
            "inhibited backup 0 root 812 systemd-inhibit shutdown:sleep nightly backup block\n",
        ));

    it("ignores delay inhibitors", () => assert.equal(order(257, INHIBITORS.split("\n")[0]), "ordered\n"));

    it("ignores all inhibitors before systemd 257, as systemd does for root", () =>
        assert.equal(order(255, INHIBITORS), "ordered\n"));
});
