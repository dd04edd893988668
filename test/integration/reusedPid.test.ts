import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { bootstrappedMembers } from "../contract/steps/externalMembers";

describe("a stopped test member whose PID another process has reused", function () {
    this.timeout(5 * 60_000);
    const members = bootstrappedMembers();

    it("leaves that process alone, and starts again", () => {
        const other = spawn("sleep", ["300"]);
        try {
            const host = members().host("e1");
            members().kill("e1");
            host.write("/run/etcd.pid", host.read("/run/etcd.pid").replace(/^\d+/, String(other.pid)));
            assert.equal(host.run("systemctl is-active quorate-etcd").code, 1);
            members().kill("e1");
            assert.match(host.run(`ps -o state= -p ${other.pid}`).stdout, /^[RS]/);
            host.run("systemctl start --no-block quorate-etcd");
            assert.equal(members().etcdctl("e1", "put", "key", "value"), "OK");
        } finally {
            other.kill();
        }
    });
});
