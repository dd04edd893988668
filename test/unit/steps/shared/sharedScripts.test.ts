import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readdirSync, rmSync } from "node:fs";
import { renderHostScript } from "../../../../steps/hostScript";
import { answerOf, remoteCommand, remoteInput } from "../../../../steps/remoteCommand";
import { compactSteps, delivery, expandSteps, inlineSteps } from "../../../../steps/shared/sharedScripts";
import { bashHost } from "../bashHost";
import { steps } from "../renderedScripts";

const DIRECTORY = "/var/lib/quorate/scripts";
const HOSTILE = "#: step\n#: include steps.sh ../../../../etc/passwd\n#: text x\n#:\r\n\\\n$(reboot) é\n\n";

describe("steps that refer to shared scripts", () => {
    const host = bashHost();
    const deliver = () => {
        const { code, stderr } = host().run(`export LC_ALL=C\n${delivery().script}`, delivery().stdin);
        assert.equal(code, 0, stderr);
    };
    /** As sshd does. The runner on the host is a file, so its paths are moved like those of any script. */
    function send(script, stdin = "") {
        const runner = /runner=(\S+);/.exec(script)?.[1];
        if (runner && host().exists(runner) && !host().read(runner).includes(host().at("/var")))
            host().write(runner, host().moved(host().read(runner)));
        const input = remoteInput(host().moved(script), stdin);
        const { status, stdout, stderr } = spawnSync("sh", ["-c", remoteCommand("root")], { input, encoding: "utf8" });
        return { status, answer: answerOf(stdout), stderr };
    }

    it("hold no function of a host script, and expand to their text", () => {
        for (const text of steps().map((step) => renderHostScript(step))) {
            const compact = compactSteps([text, HOSTILE]);
            assert.deepEqual(expandSteps(compact), [text, HOSTILE]);
            assert.doesNotMatch(compact, /^(refuse|with_release|gate_restart)\(\)/m);
        }
    });

    it("reach bash byte for byte", () => {
        deliver();
        const texts = [...steps().map((step) => renderHostScript(step)), HOSTILE];
        const unmoved = texts.filter(
            (text) => !/\/(etc|opt|root|run|usr\/local|var)\//.test(compactSteps([text]).replace(/.*\n/, "")),
        );
        assert.ok(unmoved.some((text) => text.length > 10_000));
        const printing = unmoved.map((text) => `printf %s "$script"; exit\n${text}`);
        assert.equal(send(compactSteps(printing)).answer, printing.join(""));
    });

    for (const [how, joined] of [
        ["with shared scripts", compactSteps],
        ["inline", inlineSteps],
    ] as const) {
        it(`run in order, read standard input, and stop at the first failure: ${how}`, () => {
            if (joined === compactSteps) deliver();
            const script = joined([
                "cat; own=1\n",
                'echo "${own-unset}"; set -e; (exit 7); echo never\n',
                "echo never\n",
            ]);
            assert.deepEqual(send(script, "secret\n"), { status: 7, answer: "secret\nunset\n", stderr: "" });
        });
    }

    it("run nothing while a shared script is missing, and explain how to copy it again", () => {
        const script = compactSteps(["echo ran\n", renderHostScript(steps().find(({ step }) => step === "prepare"))]);
        assert.match(send(script).stderr, /was reset or reinstalled/);
        deliver();
        rmSync(host().at(`${DIRECTORY}/${/^#: include steps\.sh (\w+)$/m.exec(script)[1]}`));
        const { status, answer, stderr } = send(script);
        assert.deepEqual([status, answer], [1, ""]);
        assert.match(stderr, /is missing; run pulumi up --replace/);
    });

    it("are repaired by another delivery, which keeps those of other versions", () => {
        deliver();
        const [first] = readdirSync(host().at(DIRECTORY));
        host().write(`${DIRECTORY}/0123456789abcdef`, "older", 0o600);
        const complete = host().tree();
        host().write(`${DIRECTORY}/${first}`, "damaged", 0o600);
        deliver();
        assert.deepEqual(host().tree(), complete);
    });

    it("are not stored from a truncated delivery", () => {
        const { script, stdin } = delivery();
        assert.notEqual(host().run(`export LC_ALL=C\n${script}`, stdin.slice(0, -10)).code, 0);
        assert.deepEqual(readdirSync(host().at(DIRECTORY)), []);
    });
});
