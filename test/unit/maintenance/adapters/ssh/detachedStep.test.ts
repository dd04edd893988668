import assert from "node:assert/strict";
import fc from "fast-check";
import { runDetached, type DetachedStep } from "../../../../../maintenance/adapters/ssh/detachedStep";
import {
    BrokenConnectionError,
    HostKeyError,
    RemoteError,
    UnreachableError,
    type ExecResult,
    type Remote,
} from "../../../../../maintenance/adapters/ssh/remote";
import { Duration } from "../../../../../model/duration";
import { DetachedHost, type Fault } from "../../../../fakes/detachedHost";
import { fakeClock, type FakeClock } from "../../../../fakes/fakeClock";
import { FakeRemote } from "../../../../fakes/fakeRemote";
import { LeaveCluster } from "../../../../fakes/leaveCluster";

const cp1 = new LeaveCluster().host("cp1");
const step: DetachedStep = {
    unit: "quorate-test",
    script: "do 'it' quietly",
    what: "doing it",
    deadline: Duration.seconds(60),
};
const SUCCESS: Partial<ExecResult> = { stdout: "done\n" };

interface Case {
    readonly faults?: readonly Fault[];
    readonly takes?: number;
    readonly result?: Partial<ExecResult>;
    readonly fixedOutput?: string;
}

/** A host with faults, on which a step takes 20 s. */
function host({ faults = [], takes = 20_000, result = SUCCESS, fixedOutput }: Case) {
    const clock = fakeClock();
    const remote = new DetachedHost(new FakeRemote({ [step.script]: result }), {
        clock,
        takes,
        faults,
        ...(fixedOutput === undefined ? {} : { fixedOutput }),
    });
    const reports: string[] = [];
    const report = (line: string) => void reports.push(line);
    return { remote, clock, reports, run: () => runDetached(remote, cp1, step, { clock, report }) };
}

describe("a detached step (F50)", () => {
    it("runs under its unit's name, returns its script's output, and leaves nothing behind", async () => {
        const { remote, run } = host({});
        assert.equal(await run(), "done\n");
        assert.deepEqual(remote.units, ["quorate-test"]);
        assert.deepEqual(remote.forgotten, remote.ran);
    });

    const survived: Readonly<Record<string, readonly Fault[]>> = {
        "before the host has received the start command": ["before"],
        "while the host is briefly unreachable": ["unreachable", "unreachable"],
        "while quorate waits for it": ["during"],
        repeatedly: ["before", "during", "unreachable", "during", "during"],
        "just as the step finishes": ["answer"],
        "for a while in the middle": ["during", "away"],
        "because the waiting shell is killed": ["shell"],
    };
    for (const [when, faults] of Object.entries(survived)) {
        it(`runs once when the connection breaks ${when}`, async () => {
            const { remote, run } = host({ faults });
            assert.equal(await run(), "done\n");
            assert.equal(remote.ran.length, 1);
        });
    }

    it("fails with the exit status and the tail of its output, like a plain command", async () => {
        const { remote, run } = host({ faults: ["during"], result: { code: 3, stderr: "one\ntwo\n" } });
        await assert.rejects(run(), (error: RemoteError) => {
            assert.equal(error.exit, 3);
            assert.equal(error.message, "cp1: doing it failed with exit status 3:\none\ntwo");
            return true;
        });
        assert.deepEqual(remote.forgotten, []);
    });

    it("reports a reboot during the step, and does not start it again in the new boot", async () => {
        const { remote, run } = host({ faults: ["reboot"] });
        await assert.rejects(run(), /^RemoteError: cp1: the host rebooted while doing it; run again$/);
        assert.equal(remote.ran.length, 1);
    });

    it("is not started by a stale request, because the run may have lost its lock since", async () => {
        const { remote, run } = host({ faults: ["away"] });
        await assert.rejects(run(), /cp1: doing it was not started: .* not restored within 10s/);
        assert.deepEqual(remote.ran, []);
    });

    it("names its unit if it is still running at the timeout", async () => {
        const { run } = host({ takes: 3600_000 });
        const expected =
            /cp1: doing it: timed out after 60s; it may still be running .*: systemctl status quorate-test$/;
        await assert.rejects(run(), expected);
    });

    it("keeps its timeout if this machine is suspended, and is not started after that", async () => {
        for (const [faults, expected] of [
            [["during", "unreachable"], "done\n"],
            [["before", "unreachable"], /was not started/],
        ] as const) {
            const { remote, clock, run } = host({ faults });
            clock.pause = suspendingOnce(clock);
            if (typeof expected === "string") assert.equal(await run(), expected);
            else await assert.rejects(run(), expected);
            assert.equal(remote.ran.length, faults[0] === "during" ? 1 : 0);
        }
    });

    for (const [when, command, faults] of [
        ["before it is requested", 1, []],
        ["past its deadline, and the connection has broken during the stall", 2, ["answer"]],
    ] as const) {
        it(`finishes if the quorate process is stalled ${when}`, async () => {
            const { remote, clock } = host({ faults });
            let sent = 0;
            const exec: Remote["exec"] = (...args) =>
                remote.exec(...args).finally(() => (++sent === command ? clock.pause(300_000) : undefined));
            assert.equal(await runDetached({ exec, close: () => undefined }, cp1, step, { clock }), "done\n");
            assert.equal(remote.ran.length, 1);
        });
    }

    it("reports an unreachable host while it waits, once for each reason", async () => {
        const { reports, run } = host({ faults: ["during", ...Array<Fault>(5).fill("unreachable")] });
        assert.equal(await run(), "done\n");
        assert.deepEqual(reports, [
            "doing it: the connection was lost; retrying",
            "doing it: cannot connect to SSH at 10.89.0.21:22; retrying",
        ]);
    });

    it("reports its last observation at the timeout if the host does not come back", async () => {
        const { run } = host({ faults: ["during", ...Array<Fault>(10).fill("away")] });
        await assert.rejects(
            run(),
            /timed out after 60s; last seen: cannot connect to SSH at .*; it may still be running .*quorate-test$/,
        );
    });

    const ends: Readonly<Record<string, RegExp>> = {
        "killed\n": /doing it left no exit status: its unit was stopped or killed; run again/,
        "stopping\n": /the host started to shut down while doing it/,
    };
    for (const [fixedOutput, expected] of Object.entries(ends)) {
        it(`reports its outcome when the host prints ${fixedOutput.trim()}`, async () => {
            await assert.rejects(host({ fixedOutput }).run(), expected);
        });
    }

    it("shows the host's output if it cannot be started", async () => {
        const remote = hostReturning({ code: 1, stdout: "", stderr: "its unit cannot be started: Access denied\n" });
        await assert.rejects(runDetached(remote, cp1, step), (error: RemoteError) => {
            assert.equal(error.exit, 1);
            assert.match(error.message, /doing it as unit quorate-test failed .* 1:\nits unit .*Access denied$/);
            return true;
        });
    });

    it("is not tried on a host that is down or has another identity", async () => {
        const down = new FakeRemote({}, ["cp1"]);
        await assert.rejects(runDetached(down, cp1, step), UnreachableError);
        assert.equal(down.requests.length, 1);
        const wrongKeyHost = hostReturning(new HostKeyError("cp1", "host key"));
        await assert.rejects(runDetached(wrongKeyHost, cp1, step), HostKeyError);
    });

    it("starts over a new connection if the old one is broken", async () => {
        const { remote, clock } = host({});
        let first = true;
        const stale: Remote = {
            exec(...args) {
                if (!first) return remote.exec(...args);
                first = false;
                return Promise.reject(new BrokenConnectionError("cp1", "the connection was lost"));
            },
            close: () => undefined,
        };
        assert.equal(await runDetached(stale, cp1, step, { clock }), "done\n");
    });

    it("runs at most once, and its result is never invented, whatever breaks", async () => {
        const fault = fc.constantFrom<Fault>("unreachable", "before", "during", "answer", "shell", "reboot", "away");
        const cases = fc.record({
            faults: fc.array(fault, { maxLength: 12 }),
            takes: fc.integer({ min: 0, max: 90_000 }),
            code: fc.constantFrom(0, 1),
        });
        await fc.assert(
            fc.property(cases, async ({ faults, takes, code }) => {
                const { remote, run } = host({ faults, takes, result: { ...SUCCESS, code } });
                const error = await run().catch((error: unknown) => error);
                assert.ok(remote.ran.length <= 1, `ran ${remote.ran.length} times`);
                if (typeof error === "string") assert.deepEqual([error, code, remote.ran.length], ["done\n", 0, 1]);
                else assert.ok(error instanceof RemoteError, String(error));
                if (!faults.includes("reboot") && !faults.includes("away") && takes < 20_000)
                    assert.equal(typeof error, code === 0 ? "string" : "object");
            }),
        );
    });
});

/** A clock pause function. During the first pause, the wall clock advances by an hour. */
function suspendingOnce(clock: FakeClock): FakeClock["pause"] {
    const { pause } = clock;
    let hour = 3_600_000;
    return (milliseconds) => {
        clock.correct(hour);
        hour = 0;
        return pause(milliseconds);
    };
}

/** A host that returns its boot ID, and this result for every other command. */
function hostReturning(what: ExecResult | Error): Remote {
    return {
        async exec(_host, command) {
            if (command.startsWith("cat ")) return { code: 0, stdout: "boot-1\n", stderr: "" };
            if (what instanceof Error) throw what;
            return what;
        },
        close: () => undefined,
    };
}
