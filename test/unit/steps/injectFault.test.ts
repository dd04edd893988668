import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { Duration } from "../../../model/duration";
import { CLEAR_FAULT, faultScript, injectScript } from "../../../steps/drill/faultScripts";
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

describe("clearing a fault", () => {
    const host = bashHost();

    /** @param result systemd's `SERVICE_RESULT`, if the unit has stopped before quorate clears the fault */
    function clearTwice(result?: string): string[] {
        const end = (why) => host().moved(`SERVICE_RESULT=${why} bash /run/quorate-drill/program end`);
        host().write("/run/quorate-drill/program", host().moved(faultScript({ kind: "cpu" }, "10.0.0.1")));
        host().write("/run/quorate-drill/injected", "");
        host().fake("systemctl", `case $1 in stop) ${result ? "" : end("success")} ;; show) echo not-found ;; esac`);
        if (result) assert.equal(host().run(end(result)).code, 0);
        return [1, 2].map(() => host().run(CLEAR_FAULT).stdout.trim());
    }

    for (const [what, result, outcome] of [
        ["is still active", undefined, "injected"],
        ["has expired", "timeout", "injected"],
        ["an operator has stopped", "success", "stopped"],
        ["was killed", "signal", "stopped"],
    ])
        it(`reports one that ${what} as ${outcome}, also when it is repeated`, () => {
            assert.deepEqual(clearTwice(result), [outcome, outcome]);
        });

    it("reports a reboot", () => {
        host().fake("systemctl", "[ $1 = stop ] || echo not-found");
        assert.deepEqual(host().run(CLEAR_FAULT), { code: 0, stdout: "rebooted\n", stderr: "" });
    });
});

describe("the programs that a fault needs", () => {
    const host = bashHost();
    const BASIC = ["systemd-run", "systemctl", "timeout", "sleep", "touch"];

    /** Runs a fault's script on a host that has only these programs, all of them fakes. */
    function runWith(programs: readonly string[], fault, argument = "check") {
        rmSync(host().at("/fakes"), { recursive: true, force: true });
        for (const name of programs) host().fake(name, name === "timeout" ? 'shift; exec "$@"' : "");
        return host().runWith([], `set -- ${argument}\n${faultScript(fault, "10.0.0.1")}`);
    }

    for (const [fault, missing] of [
        [{ kind: "kill", servers: ["etcd"] }, "pgrep, ps"],
        [{ kind: "crash", servers: ["kube-scheduler"] }, "pgrep, ps, sort"],
        [{ kind: "hang", units: ["haproxy"] }, "sort"],
        [{ kind: "partition" }, "ip"],
        [{ kind: "isolate" }, "ip"],
        [{ kind: "reset" }, "ip, reboot"],
        [{ kind: "disk" }, "findmnt, systemd-detect-virt, fallocate, stat, rm"],
        [{ kind: "cpu" }, "nproc"],
        [{ kind: "memory" }, "systemd-detect-virt, awk, head, tail"],
    ])
        it(`are named before the fault ${fault.kind} is injected`, () => {
            const { code, stdout } = runWith(BASIC, fault);
            assert.deepEqual([code, stdout], [0, `this fault needs ${missing}; install what is missing\n`]);
        });

    it("include systemd-run, and depend on whether the host has nft", () => {
        assert.match(runWith([...BASIC.slice(1), "nproc"], { kind: "cpu" }).stdout, /needs systemd-run;/);
        assert.equal(runWith([...BASIC, "nft"], { kind: "partition" }).stdout, "");
        assert.match(runWith([...BASIC, "nft"], { kind: "isolate" }).stdout, /needs ip, awk;/);
    });

    for (const kind of ["partition", "isolate"])
        it(`do not include nft for the fault ${kind}, whose log does not mention it either`, () => {
            host().write("/run/quorate-drill/program", "");
            for (const argument of ["check", "begin", "end"])
                assert.deepEqual(runWith([...BASIC, "ip"], { kind }, argument), { code: 0, stdout: "", stderr: "" });
            assert.match(host().calls().join("\n"), /^ip -4 rule add [^]*^ip -4 rule delete /m);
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
        host().fake("systemd-run");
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
