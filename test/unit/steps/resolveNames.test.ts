import assert from "node:assert/strict";
import { resolveOn } from "../../../maintenance/discover/reachHosts";
import { resolveScript } from "../../../steps/discover/discoverScripts";
import { bashHost } from "./bashHost";

describe("resolving names on a host", () => {
    const host = bashHost();

    beforeEach(() =>
        host().fake(
            "getent",
            '[ "$3" = api ] || exit 2; printf "%s STREAM api\\n%s DGRAM\\n" 192.0.2.9 192.0.2.9 192.0.2.1 192.0.2.1',
        ),
    );

    it("prints each address once, in the resolver's order, and skips an unknown name", () => {
        const { code, stdout } = host().run(resolveScript(["unknown", "api", "unknown"], 60));
        assert.deepEqual([code, stdout], [0, "api\t192.0.2.9\napi\t192.0.2.1\n"]);
    });

    it("gives discovery the same first address whatever that order is", async () => {
        const login = { ssh: {}, remote: { exec: async (_host, script) => host().run(script) } };
        assert.deepEqual(await resolveOn(login, { destination: "cp1" }, "api"), ["192.0.2.1", "192.0.2.9"]);
        assert.deepEqual(await resolveOn(login, { destination: "cp1" }, "unknown"), []);
    });
});
