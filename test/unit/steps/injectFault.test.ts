import assert from "node:assert/strict";
import { Duration } from "../../../model/duration";
import { faultScript, injectScript } from "../../../steps/drill/faultScripts";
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

describe("killing a unit", () => {
    const host = bashHost();

    /**
     * Why the fault cannot be injected on the host. The unit's process is the check's own shell, and a check sends no
     * signal.
     */
    function obstacle(restart: string, vip?: string, definition = "") {
        host().write("/run/definition", definition);
        host().fake(
            "systemctl",
            `case $2 in
                --property=MainPID) cat /run/pid ;;
                --property=Restart) echo ${restart} ;;
                *) cat /run/definition ;;
            esac`.replaceAll("/run/", host().at("/run/")),
        );
        const script = faultScript({ kind: "kill", units: ["keepalived"], vip }, "10.0.0.1");
        const { code, stdout, stderr } = host().run(`echo $$ >/run/pid\n${script}`);
        assert.equal(code, 0, stderr);
        return stdout;
    }

    it("is refused if systemd would leave it down", () => {
        assert.match(obstacle("no"), /`systemctl edit keepalived`, add Restart=always below/);
        for (const restart of ["always", "on-failure"]) assert.equal(obstacle(restart), "");
    });

    it("is refused until keepalived's unit has the advised line that removes the VIP", () => {
        const [line] = /ExecStartPre=.*32/.exec(obstacle("always", "10.0.0.9"));
        assert.equal(obstacle("always", "10.0.0.9", line), "");
    });
});
