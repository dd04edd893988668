import assert from "node:assert/strict";
import { commands } from "../../../docs/generate/commandLine";
import { EXIT } from "../../../maintenance/base/exitCodes";
import { codeRows, fenced, read, sources } from "./manualText";

function optionsOf(name: string): string[] {
    const command = commands().find((candidate) => candidate.name() === name);
    return (command?.options ?? []).map(({ long }) => long ?? "");
}

describe("the manual on commands", () => {
    it("explains only options that quorate reboot has", () => {
        const explained = codeRows("docs/reference/reboot.md")
            .flatMap(({ codes }) => codes.map((code) => code.split(" ")[0] ?? ""))
            .filter((code) => code.startsWith("--"));
        assert.ok(explained.length > 0);
        assert.deepEqual(
            explained.filter((option) => !optionsOf("reboot").includes(option)),
            [],
        );
    });

    it("shows the plan of a reboot as a dry run prints it", () => {
        const shown = fenced("docs/guide/reboot.md", "reboot plan");
        assert.ok(read("docs/reference/phases.md").includes(`\`\`\`\n${shown}\`\`\``));
    });

    it("explains every exit code", () => {
        const [common = ""] = read("docs/reference/exit-codes.md").split("## quorate probe");
        const codes = [...common.matchAll(/^\| (\d+) +\|/gm)].map(([, code]) => Number(code));
        assert.deepEqual(codes, Object.values(EXIT));
    });
});

describe("troubleshooting", () => {
    const sourceText = sources("maintenance", "components", "stacks", "model", "steps");

    it("quotes only messages that exist in the code", () => {
        const quoted = codeRows("docs/operations/troubleshooting.md").flatMap(({ codes }) => codes);
        assert.ok(quoted.length > 10);
        assert.deepEqual(
            quoted.filter((text) => !sourceText.includes(text)),
            [],
        );
    });
});
