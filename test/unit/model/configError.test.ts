import assert from "node:assert/strict";
import { ConfigError, keyPath } from "../../../model/configError";

describe("a key path", () => {
    for (const [path, text] of [
        [["hosts", 3, "address"], "hosts[3].address"],
        [["name"], "name"],
        [["endpoint", "ingress", 0, "port"], "endpoint.ingress[0].port"],
        [[0, "role"], "[0].role"],
    ] as const) {
        it(`is written ${text}`, () => assert.equal(keyPath(path), text));
    }
});

describe("a configuration error", () => {
    it("counts its problems and gives each a line with its key path", () => {
        const error = new ConfigError("quorate:cluster", [
            { path: "name", message: "is missing" },
            { path: "hosts[1].role", message: "is unknown" },
        ]);
        assert.equal(error.message, "quorate:cluster: 2 problems\n  name: is missing\n  hosts[1].role: is unknown");
        assert.equal(error.name, "ConfigError");
    });

    it("uses the singular for one problem", () => {
        assert.match(new ConfigError("x", [{ path: "a", message: "b" }]).message, /^x: 1 problem\n/);
    });
});

describe("a configuration error with thousands of problems", () => {
    it("lists the first and summarizes the rest by key", () => {
        const problems = Array.from({ length: 3000 }, (_, index) => ({ path: `hosts[${index}].name`, message: "bad" }));
        const error = new ConfigError("x", [...problems, { path: "name", message: "is missing" }]);
        assert.equal(error.problems.length, 3001);
        assert.ok(error.message.split("\n").length < 40);
        assert.match(error.message, /^x: 3001 problems\n[^]*and 2971 more: hosts\[\]\.name \(2970\), name \(1\)$/);
    });

    it("shortens a huge value, and keeps the advice after it", () => {
        const { message } = new ConfigError("x", [{ path: "name", message: `"${"a".repeat(1e6)}" is bad; fix it` }]);
        assert.ok(message.length < 2000);
        assert.match(message, /is bad; fix it$/);
    });
});
