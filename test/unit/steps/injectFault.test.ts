import assert from "node:assert/strict";
import { Duration } from "../../../model/duration";
import { injectScript } from "../../../steps/drill/faultScripts";
import { bashHost } from "./bashHost";

describe("injecting a fault", () => {
    const host = bashHost();

    /** @param state of the unit of an earlier fault, which keeps its name until it is stopped */
    function injectAfter(state: string) {
        host().write("/run/unit", state);
        const unit = host().at("/run/unit");
        host().fake(
            "systemctl",
            `case $1 in
                is-active) grep -qx active ${unit} ;;
                stop) rm ${unit} ;;
                show) if [ -e ${unit} ]; then echo loaded; else echo not-found; fi ;;
            esac`,
        );
        host().fake("systemd-run", `[ ! -e ${unit} ] || { echo "Unit was already loaded" >&2; exit 1; }; echo started`);
        return host().run(injectScript({ kind: "cpu" }, "10.0.0.1", Duration.seconds(30)));
    }

    it("succeeds after one that has expired without quorate", () => {
        const { code, stdout, stderr } = injectAfter("failed");
        assert.deepEqual({ code, stdout, stderr }, { code: 0, stdout: "started\n", stderr: "" });
    });

    it("leaves one alone that is still active", () => {
        assert.match(injectAfter("active").stderr, /another fault is still active/);
        assert.equal(host().read("/run/unit"), "active");
    });
});
