import assert from "node:assert/strict";
import type { Command } from "commander";
import { program } from "../../../maintenance/cli/main";
import { fakeIo } from "../../fakes/fakeIo";
import { DOCUMENTS, read } from "./manualText";

/** Operators search for the standard terms instead: recreate, fix, timed out, interrupted, or the actor's name. */
const BANNED =
    /\b(anew|mend(s|ed|ing)?|in\s+vain|(breaks?|breaking|broke|broken)[\s-]+off|(who|whom|whos|whose)ever)\b/gi;

/** The changelog has to quote a value that was removed. */
const REMOVED_VALUE = /(?<=^- `\w+ = )"[^"]*"/gm;

function bannedIn(name: string, text: string): string[] {
    return (text.match(BANNED) ?? []).map((words) => `${name}: ${words.replace(/\s+/g, " ")}`);
}

/** The `--help` of a command and its subcommands, including hidden ones and the examples. */
function helpTexts(command: Command, name = command.name()): [string, string][] {
    let text = "";
    command.configureOutput({ writeOut: (part) => (text += part) }).outputHelp();
    return [[name, text], ...command.commands.flatMap((child) => helpTexts(child, `${name} ${child.name()}`))];
}

describe("banned words", () => {
    it("are found as whole words, inflected and across wrapped lines", () => {
        const found = bannedIn("text", "Mended, recommended, amend; it broke\n    off, a broken offset");
        assert.deepEqual(found, ["text: Mended", "text: broke off"]);
    });

    it("are not in the manual", () => {
        const pages = [...DOCUMENTS, "docs/reference/stack.schema.json"];
        assert.deepEqual(
            pages.flatMap((page) => bannedIn(page, read(page).replace(REMOVED_VALUE, ""))),
            [],
        );
    });

    it("are not in any command's --help", () => {
        const texts = helpTexts(program(fakeIo().io));
        assert.ok(texts.some(([name, text]) => name === "quorate certs renew" && text.includes("Examples:")));
        assert.deepEqual(
            texts.flatMap(([name, text]) => bannedIn(name, text)),
            [],
        );
    });
});
