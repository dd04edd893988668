import assert from "node:assert/strict";
import { hostsReachable } from "../../../../maintenance/checks/hostsReachable";
import { sampleInventory } from "../../../fakes/sampleCluster";

describe("when no host is reachable", () => {
    it("the advice is to check this machine, not to remove hosts", () => {
        const inventory = sampleInventory();
        const unreachable = Object.fromEntries(inventory.hosts.map(({ name }) => [name, "timed out"]));
        const findings = hostsReachable.findings({ inventory, unreachable, etcd: "timed out" });
        assert.equal(findings.length, inventory.hosts.length);
        for (const { next } of findings) assert.match(next, /this machine's network.*--timeout$/);
    });
});

describe("the advice for an unreachable host", () => {
    const adviceFor = (w1) =>
        hostsReachable.findings({ inventory: sampleInventory(), unreachable: { w1 }, etcd: { members: [] } })[0].next;
    const FAILED = "w1: cannot connect to SSH at 10.89.0.31:22";

    for (const error of [
        "no response within 6s",
        `${FAILED}: no response within 4200ms`,
        `${FAILED}: Timed out while waiting for handshake`,
        `${FAILED}: Connection to 10.89.0.31 port 22 timed out`,
    ]) {
        it(`includes --timeout after "${error}"`, () => assert.match(adviceFor(error), /raise --timeout/));
    }

    it("names a connection limit if the host refuses the connection", () => {
        for (const error of ["connect ECONNREFUSED", "ssh: connect to host w1 port 22: Connection refused"])
            assert.match(adviceFor(`${FAILED}: ${error}`), /`ufw limit`.*wait 30 s$/);
    });

    it("says that its etcd member is removed only if a healthy member lists every member's host", () => {
        const voter = { host: "cp1", started: true, learner: false, unhealthy: undefined };
        const adviceWith = (...members) =>
            hostsReachable.findings({
                inventory: sampleInventory(),
                unreachable: { cp2: FAILED },
                etcd: { members },
            })[0].next;
        assert.match(adviceWith(voter), /has been removed/);
        assert.doesNotMatch(adviceWith({ ...voter, unhealthy: "no leader" }), /has been removed/);
        assert.doesNotMatch(adviceWith(voter, { ...voter, host: "" }), /has been removed/);
    });

    it("says to remove a lost host from Kubespray's inventory too", () => {
        const [{ next }] = hostsReachable.findings({
            inventory: { ...sampleInventory(), installer: "kubespray" },
            unreachable: { cp2: FAILED },
            etcd: { members: [{ host: "cp1", started: true, learner: false, unhealthy: undefined }] },
        });
        assert.match(next, /keep it off, remove it from Kubespray's inventory, delete its Node/);
    });

    it("omits --timeout if the host refuses the connection", () => {
        assert.doesNotMatch(adviceFor(`${FAILED}: connect ECONNREFUSED`), /--timeout/);
    });
});
