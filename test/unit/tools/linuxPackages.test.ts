import assert from "node:assert/strict";
import { dependenciesOf } from "../../../tools/singleFile/linuxPackages";

const ldd = (...more) =>
    ["libstdc++.so.6", "libm.so.6", "libgcc_s.so.1", "libc.so.6", ...more]
        .map((name) => `\t${name} => /lib/x86_64-linux-gnu/${name} (0x00007f2b1c000000)\n`)
        .join("") + "\tlinux-vdso.so.1 (0x00007ffd5d1f2000)\n\t/lib64/ld-linux-x86-64.so.2 (0x00007f2b22a1e000)\n";

describe("the dependencies of a Linux package", () => {
    it("include libatomic only for a Node.js that links it, as 25 and later do", () => {
        assert.deepEqual(dependenciesOf("deb", ldd()), ["libstdc++6", "libc6", "openssh-client", "passwd"]);
        assert.ok(dependenciesOf("deb", ldd("libatomic.so.1")).includes("libatomic1"));
        assert.ok(dependenciesOf("rpm", ldd("libatomic.so.1")).includes("libatomic"));
    });

    it("are not guessed for a library that is unknown", () => {
        assert.throws(() => dependenciesOf("deb", ldd("libuv.so.1")), /libuv\.so\.1.*nodejs\.org/);
    });
});
