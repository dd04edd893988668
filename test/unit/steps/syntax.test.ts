import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { renderHostScript } from "../../../steps/hostScript";
import { SENT, steps } from "./renderedScripts";
import { stepFiles } from "./stepFiles";

const scripts = stepFiles(".sh");

function assertBash(text: string): void {
    const { status, stderr } = spawnSync("bash", ["--norc", "-n"], { input: text, encoding: "utf8" });
    assert.equal(status, 0, stderr);
}

const nameOf = (sent: string) => /^# quorate: (\S+)\n/.exec(sent)?.[1] ?? "";

/** The distinct matches of a pattern in the steps' sources. */
function named(pattern: RegExp): readonly string[] {
    return sorted(stepFiles(".ts").flatMap(({ text }) => [...text.matchAll(pattern)].map(([, name = ""]) => name)));
}

const sorted = (names: readonly string[]) => [...new Set(names)].sort();

describe("shell scripts", function () {
    before(function () {
        if (process.platform === "win32") this.skip();
    });

    it("are found", () => assert.ok(scripts.length > 10));

    for (const { name, text } of scripts) {
        it(`${name} is valid bash`, () => assertBash(text));
    }

    for (const [index, script] of steps().entries()) {
        it(`the step ${script.step} is valid bash once rendered, ${index + 1}`, () =>
            assertBash(renderHostScript(script)));
    }

    for (const [index, text] of SENT.entries()) {
        it(`${nameOf(text)} is valid bash as the CLI sends it, ${index + 1}`, () => assertBash(text));
    }

    it("are all listed in renderedScripts.ts", () => {
        assert.deepEqual(sorted(steps().map(({ step }) => step)), named(/\b(?:step: |daemonStep\()"([a-z-]+)"/g));
        assert.deepEqual(sorted(SENT.map(nameOf).filter(Boolean)), named(/\bmaintenanceScript\(\s*"([a-z-]+)"/g));
    });
});

describe("systemd units", () => {
    it("set their start limit in [Unit], because systemd ignores it in other sections", () => {
        const sections = steps()
            .flatMap(({ files = [] }) => files)
            .flatMap(({ path, content }) => content.split(/^(?=\[)/m).map((text) => ({ path, text })))
            .filter(({ text }) => text.includes("StartLimitIntervalSec="));
        assert.ok(sections.some(({ path }) => path.endsWith("/kubelet.service")));
        assert.deepEqual(
            sections.filter(({ text }) => !text.startsWith("[Unit]")).map(({ path }) => path),
            [],
        );
    });
});
