import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { rootCertificates } from "node:tls";
import { admitCommand } from "../../../maintenance/cli/admitCommand";
import { checkArguments } from "../../../maintenance/cli/checkArguments";
import { program } from "../../../maintenance/cli/main";
import { fakeIo } from "../../fakes/fakeIo";
import { USERS_PAGES, read, root } from "./manualText";

const CLUSTER_FILE = path.join(root, "test/fixtures/released/cluster-file/haproxy.yaml");
const CODE_BLOCK = /^ *```(\w*)\n([^]*?)^ *```$/gm;

/** Splits a command into its arguments, up to a comment, redirection or shell operator. */
function argumentsOf(line: string): string[] {
    const words = line.match(/"[^"]*"|'[^']*'|[^\s)]+/g) ?? [];
    const end = words.findIndex((word) => /^[#|&<>]/.test(word));
    return words.slice(0, end === -1 ? undefined : end).map((word) => word.replace(/^["']|["']$/g, ""));
}

/** The quorate commands in a page's code blocks, without the word `quorate`. */
function examples(page: string): string[] {
    return [...page.matchAll(CODE_BLOCK)].flatMap(([, language, block]) => {
        const command = ["sh", "ini"].includes(language)
            ? /(?:^ *|-iu quorate |<\(|^ExecStart=\S*\/)quorate (.+)/gm
            : /^\$ quorate (.+)/gm;
        return [...block.replaceAll("\\\n", " ").matchAll(command)].map(([, line]) => line);
    });
}

/** Parses an example as the CLI does, and stops before the command would run. */
async function errorOfExample(line: string): Promise<string | undefined> {
    const accepted = new Error("accepted");
    const quorate = program(fakeIo().io).hook("preAction", (_, command) => {
        if (command.opts().cluster !== undefined) command.setOptionValue("cluster", CLUSTER_FILE);
        admitCommand(command);
        throw accepted;
    });
    try {
        checkArguments(quorate, argumentsOf(line));
        await quorate.parseAsync(argumentsOf(line), { from: "user" });
    } catch (error) {
        if (error !== accepted) return `quorate ${line}: ${error.message}`;
    }
}

/** The quorate commands in a page's sentences and tables, which may omit arguments and values. */
function mentions(page: string): string[] {
    return [...page.replace(CODE_BLOCK, "").matchAll(/`quorate ([a-z][^`]*)`/g)].map(([, line]) => line);
}

const cli = program(fakeIo().io);

/** The subcommand or option of a mention that the CLI lacks. */
function unknownWord(line: string): string | undefined {
    const words = argumentsOf(line);
    let command = cli;
    while (command.commands.length > 0 && words.length > 0) {
        const name = words.shift();
        command = command.commands.find((child) => child.name() === name);
        if (command === undefined) return name;
    }
    const flags = ["--help", ...command.options.flatMap(({ long, short }) => [long, short])];
    return words.find((word) => /^--?\w/.test(word) && !flags.includes(word.split("=")[0]));
}

describe("the quorate commands in the manual", () => {
    const pages = USERS_PAGES.map(read);
    const startDirectory = process.cwd();
    let directory: string;

    // The files and the variable that the examples assume, and that the CLI reads while it parses.
    before(() => {
        directory = mkdtempSync(path.join(tmpdir(), "quorate-manual-"));
        writeFileSync(path.join(directory, "order.json"), "{}");
        writeFileSync(path.join(directory, "ca.crt"), rootCertificates[0]);
        process.chdir(directory);
        process.env.QUORATE_NOTIFY = "http://127.0.0.1/hook";
    });
    after(() => {
        delete process.env.QUORATE_NOTIFY;
        process.chdir(startDirectory);
        rmSync(directory, { recursive: true });
    });

    it("are accepted by the CLI, in code blocks", async () => {
        const lines = pages.flatMap(examples);
        assert.ok(lines.length > 80, `found only ${lines.length}`);
        assert.deepEqual((await Promise.all(lines.map(errorOfExample))).filter(Boolean), []);
    });

    it("name only commands and options that exist, in sentences", () => {
        const lines = pages.flatMap(mentions);
        assert.ok(lines.length > 200, `found only ${lines.length}`);
        assert.deepEqual(lines.filter(unknownWord), []);
    });

    for (const [line, error] of [
        ["rebot", /unknown command/],
        ["reboot --dry", /unknown option/],
        ["reboot --role master", /master/],
        ["pause --for 3d", /--reason/],
        ["diff --cluster cluster.yaml", /does not manage the configuration/],
    ])
        it(`would fail this test with \`quorate ${line}\``, async () =>
            assert.match(await errorOfExample(line), error));

    it("would fail this test with an unknown subcommand or option in a sentence", () => {
        assert.deepEqual(["etcd defragment", "status --wide"].map(unknownWord), ["defragment", "--wide"]);
    });
});
