import assert from "node:assert/strict";
import { hostname } from "node:os";
import { bashHost } from "./bashHost";

describe("the shell function `limited`", () => {
    const host = bashHost();

    it("lets a command finish, with its input, output and exit code", () => {
        const body =
            'said=$(echo hello | limited 20 cat); changed "$said"; limited 20 bash -c "exit 7" || changed "code $?"';
        assert.deepEqual(host().changes({ body }), ["hello", "code 7"]);
    });

    it("kills a command that takes too long, and fails the step with both names", () => {
        const { code, stderr } = host().step({ body: "limited 1 sleep 30 || true; changed never" });
        assert.equal(code, 1);
        assert.match(stderr, /^\S+: this did not end within 1 s: sleep 30; run it on the host to see why, then \S+/);
        assert.equal(stderr.trimEnd().split("\n").length, 1);
    });

    it("reports the same in a subshell, without a log", () => {
        const { stderr } = host().step({ body: 'said=$(limited 1 sleep 30) || refuse "sleep is wrong: $said"' });
        assert.match(stderr, /this did not end within 1 s: sleep 30/);
        assert.equal(stderr.trimEnd().split("\n").length, 1);
    });
});

describe("the shell function wait_for @slow", () => {
    const host = bashHost();

    it("continues as soon as the condition holds", () => {
        const body =
            "tries=0\nthird() { tries=$((tries + 1)); echo x >>/run/tries; [ $(wc -l </run/tries) -ge 3 ]; }\nwait_for 20 it third";
        assert.deepEqual(host().changes({ body }), []);
        assert.equal(host().read("/run/tries"), "x\nx\nx\n");
    });

    it("refuses at the deadline with the last observation", () => {
        const body = 'wait_for 1 "the moon" bash -c "echo cloudy; exit 1"';
        const { code, stderr } = host().step({ body });
        assert.equal(code, 1);
        assert.equal(stderr, `${hostname()}: timed out waiting for the moon; last seen: cloudy\n`);
    });

    it("also refuses at the deadline if the check hangs", () => {
        for (const check of ["sleep 30", "hangs"]) {
            const started = Date.now();
            const body = `hangs() { echo asked; sleep 30 | cat; }\nwait_for 1 "the moon" ${check}`;
            assert.match(
                host().step({ body }).stderr,
                /timed out waiting for the moon; last seen: .*gave no answer within 1 s/,
            );
            assert.ok(Date.now() - started < 10_000);
        }
    });

    it("keeps the last observation in the refusal if the deadline cuts off the next check", () => {
        const check = "slows() { [ ! -e /run/asked ] || sleep 30; touch /run/asked; echo cloudy; false; }";
        const { stderr } = host().step({ body: `${check}\nwait_for 5 "the moon" slows` });
        assert.match(stderr, /last seen: cloudy; slows gave no answer within \d s\n$/);
    });

    it("prefers the partial output of an interrupted check to an older observation", () => {
        const check =
            "slows() { [ ! -e /run/asked ] || { echo clear; sleep 30; }; touch /run/asked; echo cloudy; false; }";
        const { stderr } = host().step({ body: `${check}\nwait_for 5 "the moon" slows` });
        assert.match(stderr, /last seen: clear; slows gave no answer/);
    });

    it("passes input to the check, and returns its output", () => {
        const body = 'reads() { read -r word; echo "it said $word"; false; }\nwait_for 1 "the moon" reads <<<hello';
        assert.match(host().step({ body }).stderr, /last seen: it said/);
    });

    it("notes each new observation once", () => {
        host().step({ body: 'wait_for 1 "the moon" bash -c "echo cloudy; exit 1"' });
        assert.equal(
            host()
                .read("/var/log/quorate/test.log")
                .match(/waiting for the moon: cloudy/g)?.length,
            1,
        );
    });
});
