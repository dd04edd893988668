import assert from "node:assert/strict";
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { hostPort } from "../../../lab/network/bridge";
import { until } from "../../../lab/wait";
import type { StepOutcome } from "../detachedStepDriver";
import { driveStep } from "../drivenStep";
import type { HostsLab } from "../hostsLab";
import { startedHost } from "../startedHost";

/** A step's result must arrive within this time, once the step has finished and the host is reachable. */
const BOUND_MS = 10_000;
const HOST = "w1";

const SSH_SESSIONS = "sshd(-session)?: root@notty";
/** A script that records each start, runs until the test releases it, and records its end. */
const SCRIPT =
    "echo begun >>/root/begun; until [ -e /root/go ]; do sleep 0.05; done; date +%s%3N >/root/ended; echo done";
const NOTES = ["begun", "go", "ended", "restarted"];

describe("a step on a lab host whose connection breaks (F50)", function () {
    this.timeout(120_000);
    let hosts: HostsLab;

    before(async function () {
        hosts = await startedHost(this, HOST);
    });
    after(async () => hosts?.stop());
    beforeEach(() => NOTES.forEach((name) => rmSync(note(hosts, name), { force: true })));

    it("runs once, and its result arrives, when its SSH sessions are killed", async () => {
        const outcome = drive(hosts);
        await seen(hosts, "begun");
        await hosts.lab("ssh", HOST, `pkill -KILL -f '${SSH_SESSIONS}'`);
        const killed = Date.now();
        releaseScript(hosts);
        await arrivedOnce(hosts, await outcome, killed);
    });

    it("runs once, and its result arrives, when sshd was down as it finished", async () => {
        const outcome = drive(hosts);
        await seen(hosts, "begun");
        const outage = `systemctl stop ssh; pkill -KILL -f '${SSH_SESSIONS}'; touch /root/go; sleep 8; systemctl start ssh; date +%s%3N >/root/restarted`;
        await hosts.lab("ssh", HOST, `systemd-run --quiet bash -c "${outage}"`);
        await arrivedOnce(hosts, await outcome, Number(await seen(hosts, "restarted")));
    });

    for (const seconds of [4, 9, 25]) {
        it(`runs once, and its result arrives, when it finishes during a network partition of ${seconds} s`, async () => {
            const outcome = drive(hosts);
            await seen(hosts, "begun");
            await passPackets(hosts, false);
            releaseScript(hosts);
            await pause(seconds * 1000);
            const healed = Date.now();
            await passPackets(hosts, true);
            await arrivedOnce(hosts, await outcome, healed);
        });
    }

    it("is reported as interrupted, and is not run again, when the host reboots", async () => {
        const outcome = drive(hosts);
        await seen(hosts, "begun");
        await hosts.lab("ssh", HOST, "systemctl reboot");
        const { error } = await outcome;
        assert.match(error ?? "", /^w1: the host (rebooted|started to shut down) while testing; run again/);
        await until({
            what: `${HOST} to answer`,
            deadlineMs: 60_000,
            observe: () => hosts.lab("ssh", HOST, "true"),
            satisfied: ({ status }) => status === 0,
            describe: ({ stderr }) => stderr,
        });
        assert.equal(read(hosts, "begun"), "begun\n");
        assert.equal(await hosts.on(HOST, "ls /run/quorate/steps 2>/dev/null || true"), "");
    });
});

/** The local path of a file in the host's /root. */
function note(hosts: HostsLab, name: string): string {
    return path.join(hosts.state, "hosts", HOST, "root/root", name);
}

function read(hosts: HostsLab, name: string): string {
    return existsSync(note(hosts, name)) ? readFileSync(note(hosts, name), "utf8") : "";
}

function releaseScript(hosts: HostsLab): void {
    writeFileSync(note(hosts, "go"), "");
}

/** Waits until the script has written a record, and returns it. */
function seen(hosts: HostsLab, name: string): Promise<string> {
    return until({
        what: `the note ${name}`,
        deadlineMs: 60_000,
        observe: () => read(hosts, name),
        satisfied: (text) => text.endsWith("\n"),
        describe: (text) => text || "nothing",
    });
}

/** Starts the step from the lab's network. It keeps running while the test disturbs the host. */
function drive(hosts: HostsLab): Promise<StepOutcome> {
    return driveStep(hosts, HOST, SCRIPT, { user: "root" });
}

/** @param healed when the host became reachable again, in milliseconds since 1970 */
async function arrivedOnce(hosts: HostsLab, { stdout, error, at }: StepOutcome, healed: number): Promise<void> {
    assert.equal(stdout, "done\n", error);
    assert.equal(read(hosts, "begun"), "begun\n");
    // Lab hosts have the machine's clock.
    const ended = Number(read(hosts, "ended"));
    const took = at - Math.max(ended, healed);
    console.log(`      the result arrived ${took} ms after it was there to be had`);
    assert.ok(took < BOUND_MS, `${took} ms`);
    assert.equal(await hosts.on(HOST, "ls -A /run/quorate/steps"), "");
}

/** Silently drops, or allows again, all packets between the quorate process and the host. */
async function passPackets(hosts: HostsLab, pass: boolean): Promise<void> {
    const state = pass ? "3" : "0"; // forwarding, disabled: kernel.org, if_bridge.h
    const { status, stderr } = await hosts.inNamespace([
        "bridge",
        "link",
        "set",
        "dev",
        hostPort(HOST),
        "state",
        state,
    ]);
    assert.equal(status, 0, stderr);
}
