import assert from "node:assert/strict";
import type { Remote, RemoteHost } from "../../../../../../maintenance/adapters/ssh/remote";
import { startKeepalivedScript, stopKeepalivedScript } from "../../../../../../steps/handWritten/handWrittenScripts";
import { DetachedHost } from "../../../../../fakes/detachedHost";
import { fakeClock } from "../../../../../fakes/fakeClock";
import { sampleInventory } from "../../../../../fakes/sampleCluster";
import { bashHost } from "../../../../steps/bashHost";
import { openVirtualAddress } from "../../../../../fakes/endpoint";

const VIP = "10.89.0.10";
const SAMPLE = sampleInventory();
const HOSTS = ["cp1", "cp2", "cp3"];

/** A fake of keepalived on three control planes. cp3 has the highest priority among the backups. */
class FakeKeepalived implements Remote {
    owner: string | undefined = "cp1";
    readonly stopped = new Set<string>();
    readonly timers = new Set<string>();
    readonly forwarding = new Set<string>();
    readonly serving = new Set<string>();
    readonly resets: string[] = [];
    readonly warnings: string[] = [];
    /** The backups' checks fail. */
    isFaulty = false;
    nopreempt = true;
    hasBackups = true;
    /** The number of commands until the quorate process is killed. */
    commandsUntilKill = Infinity;

    constructor(readonly isPod = false) {}

    exec({ name }: RemoteHost, command: string) {
        if (this.commandsUntilKill-- <= 0) return Promise.reject(new Error("killed"));
        const stdout = this.run(name, /^# quorate: (\S+)/.exec(command)?.[1] ?? "addresses") ?? "";
        return Promise.resolve({ code: 0, stdout, stderr: "" });
    }

    close(): void {}

    fire(timer: string): void {
        if (this.timers.delete(timer)) this.start("cp1");
    }

    open() {
        const { frontends, backends } = SAMPLE.loadBalancers[0]!;
        const shared = {
            kind: "hand-written",
            frontends,
            backends,
            ...(!this.isPod && { keepalivedUnit: "keepalived" }),
        };
        const inventory = { ...SAMPLE, loadBalancers: HOSTS.map((host) => ({ ...shared, host })) };
        const real = fakeClock();
        // Fewer polls until a deadline.
        const clock = { ...real, pause: (milliseconds: number) => real.pause(milliseconds * 25) };
        return openVirtualAddress(new DetachedHost(this, { clock }), inventory, clock, (line) =>
            this.warnings.push(line),
        );
    }

    private start(host: string): void {
        this.stopped.delete(host);
        this.owner ??= host;
    }

    private run(host: string, script: string): string | undefined {
        const sets = { "pass-on": this.forwarding, "keep-serving": this.serving };
        if (script in sets) sets[script].add(host);
        if (script === "stop-passing-on") this.forwarding.delete(host);
        if (script === "stop-serving") this.serving.delete(host);
        if (script === "postpone-keepalived") this.timers.delete("early");
        if (script === "stop-keepalived") this.stop(host);
        if (script === "start-keepalived" && host === "cp1" && this.timers.has("late")) {
            this.start(host);
            this.timers.clear();
        }
        if (script === "show-haproxy") return "pid\t7\n";
        if (script === "close-connections") return "0\n";
        if (script === "show-keepalived" && host !== "cp1" && !this.hasBackups) return "";
        if (script === "show-keepalived")
            return `supervisor\tpod\nline\tvrrp_instance a { ${this.nopreempt ? "nopreempt" : "state MASTER"}\nline\tvirtual_ipaddress { ${VIP} } }`;
        if (script !== "addresses") return undefined;
        const on = [...(this.owner === host ? ["eth0"] : []), ...(this.serving.has(host) ? ["lo"] : [])];
        return JSON.stringify(on.map((ifname) => ({ ifname, addr_info: [{ local: VIP }] })));
    }

    private stop(host: string): void {
        if (!this.isPod) this.stopped.add(host);
        if (!this.isPod) this.timers.add("early").add("late");
        this.owner = this.isFaulty ? undefined : "cp3";
        if (!this.forwarding.has("cp3") || !this.serving.has(host)) this.resets.push(host);
    }
}

function assertAsBefore(keepalived: FakeKeepalived): void {
    const left = [
        ...keepalived.stopped,
        ...keepalived.timers,
        ...keepalived.forwarding,
        ...keepalived.serving,
        ...keepalived.resets,
    ];
    assert.deepEqual(left, []);
    assert.notEqual(keepalived.owner, undefined);
}

describe("the VIP of a hand-written keepalived", () => {
    it("moves to whichever backup wins, and keepalived stays stopped until it is released", async () => {
        const keepalived = new FakeKeepalived();
        await keepalived.open().handOver("cp1");
        assert.deepEqual(
            [keepalived.owner, [...keepalived.stopped], [...keepalived.timers]],
            ["cp3", ["cp1"], ["late"]],
        );
        assert.deepEqual([...keepalived.forwarding, ...keepalived.serving, ...keepalived.warnings], []);
        await keepalived.open().release("cp1", { now: false });
        assertAsBefore(keepalived);
    });

    it("stays, and its keepalived keeps running, if no other host runs one", async () => {
        const keepalived = Object.assign(new FakeKeepalived(), { hasBackups: false });
        await assert.rejects(keepalived.open().handOver("cp1"), {
            name: "RefusedError",
            message: /cp3: no keepalived/,
        });
        assert.equal(keepalived.owner, "cp1");
        assertAsBefore(keepalived);
    });

    it("returns to its owner if no backup takes it", async () => {
        const keepalived = Object.assign(new FakeKeepalived(), { isFaulty: true });
        await assert.rejects(keepalived.open().handOver("cp1"), /cp2 or cp3 to hold the VIP/);
        assertAsBefore(keepalived);
    });

    it("moves away from a pod only with nopreempt, and warns otherwise", async () => {
        const keepalived = Object.assign(new FakeKeepalived(true), { nopreempt: false });
        await keepalived.open().handOver("cp1");
        assert.deepEqual([keepalived.owner, keepalived.warnings.length], ["cp1", 1]);
        keepalived.nopreempt = true;
        await keepalived.open().handOver("cp1");
        assert.equal(keepalived.owner, "cp3");
        assertAsBefore(keepalived);
    });

    for (const isFaulty of [false, true]) {
        it(`has an owner soon after a kill at any command, with ${isFaulty ? "faulty" : "healthy"} backups @simulation`, async () => {
            for (let commandsUntilKill = 0; commandsUntilKill < 45; commandsUntilKill++) {
                for (const next of ["wait", "abort", "resume"]) {
                    const keepalived = Object.assign(new FakeKeepalived(), { isFaulty, commandsUntilKill });
                    await keepalived
                        .open()
                        .handOver("cp1")
                        .catch(() => undefined);
                    assert.ok(
                        isFaulty || commandsUntilKill < 44 || keepalived.commandsUntilKill > 0,
                        "the last kill must come after the move",
                    );
                    keepalived.commandsUntilKill = Infinity;
                    if (next !== "abort") keepalived.fire("early");
                    if (next === "wait") {
                        assert.notEqual(keepalived.owner, undefined, `after ${commandsUntilKill} commands`);
                        keepalived.fire("late");
                        assert.deepEqual([...keepalived.stopped], []);
                    }
                    keepalived.isFaulty = false;
                    if (next === "resume") await keepalived.open().handOver("cp1");
                    if (next === "resume")
                        assert.deepEqual(
                            [keepalived.owner, ...keepalived.forwarding, ...keepalived.serving],
                            ["cp3"],
                            `after ${commandsUntilKill}`,
                        );
                    await keepalived.open().release("cp1", { now: false });
                    assertAsBefore(keepalived);
                }
            }
        });
    }
});

describe("stopping a hand-written keepalived", () => {
    const host = bashHost();
    const calls = () => host().calls().join("\n");

    it("first sets the timers that start it again", () => {
        for (const name of ["systemctl", "systemd-run"]) host().fake(name);
        assert.equal(host().run(stopKeepalivedScript("keepalived")).code, 0);
        assert.match(
            calls(),
            /on-active=600 .* start keepalived\n[^]*on-active=15 .* start keepalived\nsystemctl stop keepalived$/,
        );
    });

    it("leaves it running if a timer cannot be set", () => {
        host().fake("systemctl");
        host().fake("systemd-run", "exit 1");
        assert.equal(host().run(stopKeepalivedScript("keepalived")).code, 1);
        assert.doesNotMatch(calls(), /stop keepalived/);
    });

    it("starts it only after a package installation, during which a start is skipped", () => {
        host().write("/run/quorate-upgrade.lock", "");
        host().fake("systemctl");
        host().fake("systemd-run", 'shift 6; "$1" --nonblock "${@:2}" || true');
        const script = stopKeepalivedScript("keepalived");
        host().run(`exec 201>>/run/quorate-upgrade.lock; flock 201\n${script}`);
        assert.doesNotMatch(calls(), /^systemctl start/m);
        host().run(script);
        assert.match(calls(), /^systemctl start keepalived/m);
    });

    it("keeps the timers if the start is skipped", () => {
        host().fake("systemctl", '[ "$*" != "is-active --quiet keepalived" ]');
        assert.equal(host().run(startKeepalivedScript("keepalived")).code, 1);
        assert.doesNotMatch(calls(), /stop/);
    });

    it("does not start a keepalived that the operator has stopped", () => {
        host().fake("systemctl", '[ "$1" != is-active ]');
        assert.equal(host().run(startKeepalivedScript("keepalived")).code, 0);
        assert.doesNotMatch(calls(), /start keepalived/);
    });
});
