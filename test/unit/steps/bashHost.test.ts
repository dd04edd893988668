import assert from "node:assert/strict";
import { BashHost } from "./bashHost";

describe("a host in a directory", () => {
    it("does not move its own paths again if TMPDIR is under /var", () => {
        const host = Object.assign(Object.create(BashHost.prototype), { root: "/var/tmp/quorate-host-a" });
        assert.equal(
            host.moved(`cp ${host.at("/etc/hosts")} /var/tmp/copy`),
            "cp /var/tmp/quorate-host-a/etc/hosts /var/tmp/quorate-host-a/var/tmp/copy",
        );
    });
});
