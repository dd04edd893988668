import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { renderHostScript } from "../../../steps/hostScript";

function bash(script: string): readonly string[] {
    const { status, stdout, stderr } = spawnSync("bash", ["--norc"], {
        input: script,
        encoding: "utf8",
        maxBuffer: 1 << 30,
    });
    assert.equal(status, 0, stderr);
    return stdout.split("\0").slice(0, -1);
}

/** Asserts that these texts reach a step unchanged, both in its settings and in a file. */
export function assertArrive(texts: readonly string[]): void {
    const content = texts.map((text) => `= ${text}\n`).join("");
    const script = renderHostScript({
        step: "hostile",
        alone: true,
        settings: { texts },
        files: [{ path: "/texts", mode: "0644", content }],
        body: `printf '%s\\0' "\${texts[@]}"`,
    });
    const [file, ...settings] = bash(`put_file() { cat; printf '\\0'; }\n${script}`);
    // A diff of all texts would take minutes.
    texts.forEach((text, index) => assert.equal(settings[index], text));
    assert.equal(settings.length, texts.length);
    assert.ok(file === content, "the file does not have the texts exactly as they are");
}

/** The number of arguments into which bash splits each line. Each line is one call of a function or program. */
export function wordsOf(lines: readonly string[]): readonly number[] {
    const counted = `PATH=/nowhere\ncommand_not_found_handle() { printf '%s\\0' "$#"; }\nset -f\n${lines.join("\n")}\n`;
    return bash(counted).map(Number);
}
