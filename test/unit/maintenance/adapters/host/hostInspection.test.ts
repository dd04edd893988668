import assert from "node:assert/strict";
import { openHostControl } from "../../../../../maintenance/adapters/host/hostControl";
import { FakeRemote, type Script } from "../../../../fakes/fakeRemote";
import { sampleInventory } from "../../../../fakes/sampleCluster";

const inventory = sampleInventory();
const open = (script: Script, unreachable: string[] = []) =>
    openHostControl(new FakeRemote(script, unreachable), { inventory });

describe("inspecting a host", () => {
    it("reads the host lock, and reports why a damaged one cannot be parsed", async () => {
        const claim = { id: "1", snapshot: "nightly", holder: "ann", since: "2026-11-21T11:55:00.000Z" };
        const lock = (text: string) =>
            open({ "/var/lib/quorate/restore": { stdout: `claim ${text}\n` } }).hostLock("cp1");
        assert.deepEqual(await lock(JSON.stringify(claim)), claim);
        assert.equal(await lock(""), undefined);
        await assert.rejects(lock('{"id":'), /is damaged/);
    });

    it("counts the data of an unreachable host as lost, but not after any other failure", async () => {
        const hasData = (stdout: string) => open({ "member/snap/db": { stdout } }).hasEtcdData("cp1");
        assert.deepEqual([await hasData("member\ndata 1 2\n"), await hasData("member\n")], [true, false]);
        assert.equal(await open({}, ["cp1"]).hasEtcdData("cp1"), false);
        await assert.rejects(open({ "member/snap/db": { code: 1 } }).hasEtcdData("cp1"));
    });

    it("reads the addresses of cni0, which may not exist", async () => {
        const stdout = JSON.stringify([{ ifname: "cni0", addr_info: [{ local: "10.244.3.1", prefixlen: 24 }] }]);
        assert.deepEqual(await open({ cni0: { stdout } }).podBridge("cp1"), ["10.244.3.1"]);
        assert.deepEqual(await open({ cni0: { code: 1 } }).podBridge("cp1"), []);
    });
});
