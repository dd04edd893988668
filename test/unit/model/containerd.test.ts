import assert from "node:assert/strict";
import { clusterWarnings } from "../../../model/clusterWarnings";
import { configWith } from "./sampleConfig";

const warningsOf = (containerd) =>
    clusterWarnings(configWith((input) => (input.containerd = containerd)))
        .map(({ path, message }) => `${path}: ${message}`)
        .join("\n");

describe("containerd's settings", () => {
    for (const key of ["runtime", "handler", "runtime_engine", "runtime_typ"]) {
        it(`warn that a runtime with ${key} in place of runtime_type has no sandbox`, () => {
            const warning = warningsOf({ runtimes: { kata: { [key]: "io.containerd.kata.v2" } } });
            assert.ok(warning.startsWith(`containerd.runtimes.kata.${key}: `), warning);
            assert.match(warning, /ignores it.*runc, without a sandbox.*runtime_type/);
        });
    }

    it("warn of any other unknown field of a runtime", () => {
        const kata = { runtime_type: "io.containerd.kata.v2", snapshoter: "devmapper" };
        assert.match(warningsOf({ runtimes: { kata } }), /snapshoter: .* ignores it; write one of .*snapshotter/);
    });

    it("warn of a drop-in that is a path", () => {
        for (const own of ["/etc/containerd/own.toml", "own.toml\n", "./conf/own"])
            assert.match(warningsOf({ dropIns: { own } }), /dropIns\.own: is a path/);
    });

    it("warn of invalid TOML with its line, and without its content", () => {
        for (const own of ["[debug]\nlevel = hunter2", "[debug]\nlevel: hunter2", "a = 1\na = 'hunter2'"]) {
            assert.match(warningsOf({ dropIns: { own } }), /dropIns\.own: is not valid TOML at line 2/);
            assert.doesNotMatch(warningsOf({ dropIns: { own } }), /hunter2/);
        }
    });

    it("have no warning when they are valid", () => {
        const runtimes = { gpu: { options: { BinaryName: "/bin/gpu" } }, second: {} };
        const dropIns = { own: "[debug]\nlevel = 'info'", none: "", large: "limit = 9223372036854775807" };
        assert.equal(warningsOf({ runtimes, dropIns }), "");
    });
});
