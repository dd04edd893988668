import assert from "node:assert/strict";
import { hostPowerSchema, powerOf, powerProblems } from "../../../model/cluster/power";
import { clusterFileInventory, parseClusterFile } from "../../../model/clusterFile";

const power = { agent: "/usr/sbin/fence_ipmilan", optionsFile: "/etc/quorate-power" };
const host = (name, own) => ({ name, power: own });

describe("power settings", () => {
    it("reach the inventory from a cluster file, and must name an agent there", () => {
        const file = {
            ...{ kind: "ClusterFile", formatVersion: 1, name: "prod", installer: "kubeadm" },
            caHash: `sha256:${"0".repeat(64)}`,
            versions: { kubernetes: "v1.36.3", etcd: "3.6.8" },
            endpoint: { address: "192.0.2.1" },
            hosts: [{ ...host("cp1", { options: { ipport: 623 } }), role: "control-plane", address: "192.0.2.1" }],
        };
        const { hosts } = clusterFileInventory(parseClusterFile({ ...file, power }, "file"), "file");
        assert.deepEqual(hosts[0].power, { ...power, options: { ipport: "623" } });
        assert.throws(() => parseClusterFile(file, "file"), /hosts\[0\]\.power: has no agent; set power\.agent/);
    });

    it("of a host override the shared ones", () => {
        const own = { agent: "/usr/sbin/fence_pve", optionsFile: "/etc/pve-power", options: { plug: "101" } };
        assert.deepEqual(powerOf({ power }, host("w1", own)), own);
    });

    it("differ between hosts", () => {
        const hosts = [host("w1", { options: { ip: "a", plug: 1 } }), host("w2", { options: { plug: "1", ip: "a" } })];
        const message = "is the same as that of w1; each host needs its own";
        assert.deepEqual(powerProblems({ power, hosts }), [{ path: "hosts[1].power", message }]);
    });

    for (const [options, expected] of [
        [{ password: "hunter2" }, /move it to the optionsFile/],
        [{ ip: "a\naction=hunter2" }, /must be one line/],
        [{ hexadecimal_kg: "hunter2" }, /move it to the optionsFile/],
        [{ missing_as_off: 1 }, /as off/],
        [{ action: "reboot" }, /is set by quorate/],
        [{ "password=hunter2": "" }, /not an option's name/],
        [{}, /is empty/],
    ])
        it(`are refused without quoting them: ${JSON.stringify(options)}`, () => {
            const { message } = hostPowerSchema.safeParse({ options }).error;
            assert.match(message, expected);
            assert.doesNotMatch(message, /hunter2/);
        });
});
