import assert from "node:assert/strict";
import { drillsNamed } from "../../../maintenance/actions/drill/drill";
import { faultScript } from "../../../steps/drill/faultScripts";
import { bashHost } from "./bashHost";

describe("the drill disk-full", () => {
    const host = bashHost();

    /** Why the fault cannot be injected on the host, without and with its name on the command line. */
    function obstacles({ isContainer = false, hasOwnDisk = false }): string[] {
        for (const name of ["systemd-run", "systemctl"]) host().fake(name);
        host().fake("systemd-detect-virt", String(isContainer));
        host().fake("findmnt", hasOwnDisk ? "echo /" : "exit 1");
        return [[], ["disk-full"]].map((names) => {
            const [{ fault }] = drillsNamed(names).find(({ name }) => name === "disk-full").drills;
            const { code, stdout, stderr } = host().run(
                faultScript({ ...fault, directory: "/var/lib/etcd" }, "10.0.0.1"),
            );
            assert.equal(code, 0, stderr);
            return stdout;
        });
    }

    it("fills the root file system only if the operator names it", () => {
        const [unnamed, named] = obstacles({});
        assert.match(unnamed, /shares its file system.*quorate drill disk-full/);
        assert.equal(named, "");
    });

    it("always fills etcd's own disk", () => {
        for (const isContainer of [false, true])
            assert.deepEqual(obstacles({ isContainer, hasOwnDisk: true }), ["", ""]);
    });

    it("never fills a container's shared disk", () => {
        for (const why of obstacles({ isContainer: true })) assert.match(why, /it is a container/);
    });
});
