import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { hostname } from "node:os";
import { readServices } from "../../../../../maintenance/adapters/host/systemd";
import { sampleInventory } from "../../../../fakes/sampleCluster";
import { FIREWALL_RULES_FILE } from "../../../../../steps/packetFilter/packetFilter";
import { QUIET_SERVICES } from "../../../../fakes/sampleFacts";
import { bashHost } from "../../../steps/bashHost";
import { bashRemote } from "../bashRemote";

const cp1 = sampleInventory().hosts.find(({ name }) => name === "cp1")!;

describe("a host's services over SSH", () => {
    const host = bashHost();
    const read = () => readServices(bashRemote(host), { ...cp1, role: "control-plane" }, ["containerd", "kubelet"]);
    beforeEach(() => host().fake("pgrep"));
    beforeEach(() =>
        host().fake(
            "systemctl",
            'for unit in "${@:2}"; do [ $unit = containerd ] && echo active || echo inactive; done; exit 3',
        ),
    );

    it("has the states of units, and no watchdog where none is installed", async () => {
        const units = { containerd: "active", kubelet: "inactive" };
        assert.partialDeepStrictEqual(await read(), { units, hostnames: [hostname()], controlPlane: QUIET_SERVICES });
    });

    it("has what the packet filter lacks, but only if nft says so", async () => {
        host().write(FIREWALL_RULES_FILE, "");
        host().fake("nft", '[ "$1" = --version ] && echo "nftables v1.1.3 (Commodore Bullmoose)"');
        assert.deepEqual((await read()).packetFilter, { lacksFirewall: true, lacksQueue: true, hasNewSets: true });
        host().fake("nft", "exit 127");
        assert.deepEqual((await read()).packetFilter, { lacksFirewall: false, lacksQueue: false, hasNewSets: false });
    });

    it("has the hostname that the scheduler was started with, after the host was renamed", async () => {
        const scheduler = spawn("cat", { env: { PATH: process.env["PATH"], HOSTNAME: "template" } });
        host().fake("pgrep", `echo ${scheduler.pid}`);
        host().fake("ps", "echo /kubepods/pod0123456789abcdef0123456789abcdef");
        const { hostnames } = await read().finally(() => scheduler.kill());
        assert.deepEqual(hostnames, [hostname(), "template"]);
    });

    it("has unknown units where systemd prints nothing, and the copies of manifests", async () => {
        const copy = "/etc/kubernetes/manifests/etcd.yaml.bak";
        host().fake("systemctl", "exit 127");
        host().write(copy, "metadata:\n  name: etcd\n  namespace: kube-system\n");
        const { units, controlPlane } = await read();
        assert.deepEqual([units, controlPlane.manifestCopies], [{ containerd: "unknown", kubelet: "unknown" }, [copy]]);
    });

    it("has the watchdog's state, and its ejections until they expire", async () => {
        host().write("/etc/systemd/system/quorate-etcd-watchdog.service", "");
        assert.deepEqual((await read()).controlPlane, { ...QUIET_SERVICES, watchdog: "inactive" });
        host().write("/run/quorate-etcd-watchdog/ejected", "1005 10.0.0.1:2379 10.0.0.5:2379\n");
        host().fake("date", "echo 1004");
        assert.deepEqual((await read()).controlPlane.ejected, ["10.0.0.1:2379", "10.0.0.5:2379"]);
        host().fake("date", "echo 1005");
        assert.deepEqual((await read()).controlPlane.ejected, []);
    });
});
