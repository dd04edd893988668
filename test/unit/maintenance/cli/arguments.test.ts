import assert from "node:assert/strict";
import type { Command } from "commander";
import { EXIT } from "../../../../maintenance/base/exitCodes";
import { checkArguments } from "../../../../maintenance/cli/checkArguments";
import { program, run } from "../../../../maintenance/cli/main";
import { fakeIo } from "../../../fakes/fakeIo";

const NO_CLUSTER = /--outputs or --stack: one is needed/;

async function quorate(...args: string[]): Promise<{ code: number; out: string; err: string }> {
    const { io, printed } = fakeIo();
    const code = await run(args, io);
    return { code, ...printed() };
}

/** Every subcommand, recursively, with its command path. */
function commandsOf(parent: Command, path: readonly string[] = []): { words: string[]; command: Command }[] {
    return parent.commands.flatMap((command) => {
        const words = [...path, command.name()];
        return [{ words, command }, ...commandsOf(command, words)];
    });
}

const flagsOf = (options: Command["options"]) =>
    options.flatMap(({ short, long }) => [short, long]).filter((flag) => flag !== undefined);

describe("--version after a command", () => {
    it("is refused when more follows, and names versions.kubernetes", async () => {
        const lines = [
            ...commandsOf(program(fakeIo().io)).map(({ words }) => [...words, "--version", "v1.37.1"]),
            ["upgrade", "--version", "v1.37.1", "--yes"],
            ["upgrade", "--yes", "--version=v1.37.1"],
            ["upgrade", "-V", "v1.37.1"],
            ["upgrade", "--version", "--yes"],
        ];
        for (const args of lines) {
            const { code, out, err } = await quorate(...args);
            assert.deepEqual({ code, out }, { code: EXIT.usage, out: "" }, args.join(" "));
            assert.match(err, /versions\.kubernetes/);
        }
    });

    it("prints the version as the last word, with a warning", async () => {
        const version = (await quorate("--version")).out;
        for (const args of [
            ["status", "--version"],
            ["certs", "-V"],
            ["upgrade", "--yes", "--version"],
        ]) {
            const { code, out, err } = await quorate(...args);
            assert.deepEqual({ code, out }, { code: EXIT.ok, out: version });
            assert.match(err, /^quorate: warning: the command was not run.*versions\.kubernetes/);
        }
    });

    it("is not found in the value of another option", async () => {
        assert.match((await quorate("snapshot", "create", "--label", "-Very-old")).err, NO_CLUSTER);
    });
});

describe("the host of a repair", () => {
    it("is named, unless a timer finds it", async () => {
        for (const [args, message] of [
            [["repair"], /host: is missing; name the dead host/],
            [["repair", "w1", "--unattended"], /--unattended: finds the host itself/],
            [["reboot", "--verify-power", "--max-parallel-workers", "2"], /cannot be used with/],
        ] as const) {
            const { code, err } = await quorate(...args, "--stack", "prod");
            assert.equal(code, EXIT.usage);
            assert.match(err, message);
        }
    });
});

describe("an option whose value is missing, as with an unset variable", () => {
    it("does not consume the next option as its value", async () => {
        for (const [args, message] of [
            [["drill", "--junit", "--dry-run", "--yes"], /'--junit <file>' argument missing: '--dry-run' is an option/],
            [["doctor", "--bundle", "--timeout=5s"], /'--bundle <file>' argument missing: '--timeout' is an option/],
            [["doctor", "--bundle", "-ojson"], /'--bundle <file>' argument missing: '-o' is an option/],
            [["import", "-Rf", "--dry-run"], /'-f, --filename <path>' argument missing/],
        ] as const) {
            const { code, err } = await quorate(...args);
            assert.equal(code, EXIT.usage);
            assert.match(err, message);
        }
    });

    it("is refused for every pair of options of every command", () => {
        const root = program(fakeIo().io);
        let pairs = 0;
        for (const { words, command } of commandsOf(root)) {
            for (const flag of flagsOf(command.options.filter(({ required }) => required))) {
                for (const next of [...flagsOf(command.options), "--help", "-h", "--version"]) {
                    const args = [...words, flag, next];
                    assert.throws(() => checkArguments(root, args), /argument missing/, args.join(" "));
                    pairs++;
                }
            }
        }
        assert.ok(pairs > 1000, String(pairs));
    });

    it("accepts other values with a dash, an option after =, and anything after --", async () => {
        for (const args of [
            ["snapshot", "create", "--label", "-old"],
            ["snapshot", "create", "--label", "--before"],
            ["snapshot", "create", "--label=--json"],
            ["status", "--identity", "-"],
            ["drill", "--junit=--dry-run", "--dry-run"],
            ["reboot", "--", "--stack", "--version", "--yes"],
        ]) {
            assert.match((await quorate(...args)).err, NO_CLUSTER, args.join(" "));
        }
    });
});

describe("a usage error", () => {
    const URL = "https://hooks.example.org/s3cret";
    afterEach(() => delete process.env.QUORATE_NOTIFY);

    async function assertHidden(args: readonly string[], message: RegExp): Promise<void> {
        const { code, out, err } = await quorate(...args);
        assert.equal(code, EXIT.usage);
        assert.doesNotMatch(out + err, /s3cret/);
        assert.match(err, message);
    }

    it("does not repeat an invalid URL", async () => {
        for (const value of ["hooks.example.org/s3cret", "a' is invalid. 's3cret", "a\ns3cret"]) {
            await assertHidden(["reboot", "--notify", value], /'--notify <url>' argument is invalid\. expected/);
        }
        process.env.QUORATE_NOTIFY = "hooks.example.org/s3cret";
        await assertHidden(["drill"], /'--notify <url>' value from env 'QUORATE_NOTIFY' is invalid\. expected/);
    });

    it("names the variable of a required option", async () => {
        await assertHidden(["notify"], /'--url <url>' not specified\n\(pass it, or set QUORATE_NOTIFY\)/);
        await assertHidden(["bundle", "create", "out"], /\(pass it, or set QUORATE_STACK\)/);
        assert.doesNotMatch((await quorate("pause")).err, /or set/);
    });

    it("says that a webhook's URL needs its scheme", async () => {
        await assertHidden(["notify", "--url", "hooks.example.org/s3cret"], /starts with https:\/\/ or http:\/\//);
    });

    it("does not repeat the value of an unknown or misplaced option", async () => {
        await assertHidden(["reboot", `--notfy=${URL}`], /unknown option '--notfy=\.\.\.'/);
        await assertHidden(["status", `QUORATE_NOTIFY=${URL}`], /too many arguments.* but got 1\.$/m);
        await assertHidden(["status", `--notify=${URL}`], /unknown option '--notify=\.\.\.'/);
        await assertHidden([`--notify=${URL}`, "reboot"], /unknown option '--notify=\.\.\.'/);
        await assertHidden(["reboot", `--hook-before curl '${URL}'`], /unknown option '--hook-before \.\.\.'/);
        await assertHidden(["reboot", "--timeout", `--notify=${URL}`], /argument missing/);
    });

    it("does not repeat a key or a URL that is given without its option", async () => {
        for (const secret of [URL, "AGE-SECRET-KEY-1s3cret", "# created: today\nAGE-SECRET-KEY-1s3cret"]) {
            for (const before of ["", "snapshot", "doctor", "completion", "restore --yes", "reboot --", "import"]) {
                const words = [...before.split(" ").filter(Boolean), secret];
                await assertHidden(words, new RegExp(`argument ${words.length} is a (URL|secret key)`));
            }
        }
    });

    it("still suggests a similar option", async () => {
        assert.match((await quorate("reboot", "--notfy", URL)).err, /option '--notfy'\n\(Did you mean --notify\?\)/);
    });
});

describe("an ambiguous command line", () => {
    const warnings = async (line: string) => (await quorate(...line.split(" "))).err.match(/warning: .*/g) ?? [];

    it("gets a warning with the other interpretation when a list option may have consumed an argument", async () => {
        for (const command of ["reboot", "upgrade", "certs renew", "reconcile"])
            assert.deepEqual(await warnings(`${command} --out-of-service w3 w1 --yes`), [
                "warning: `--out-of-service w3 w1` is read as `--out-of-service w3,w1`; " +
                    `to select w1 instead, write \`quorate ${command} w1 --out-of-service w3\``,
            ]);
        assert.match((await warnings("reboot --pool gpu w1")).join(), /reboot w1 --pool gpu/);
        assert.match((await warnings("drill --out-of-service w3 disk-full")).join(), /drill disk-full --out/);
    });

    it("gets one warning, without the values, for an option that keeps only its last value", async () => {
        for (const [line, flag] of [
            ["reboot --hook-before a --hook-before=b --hook-before c", "--hook-before"],
            ["resume --probe-method GET --probe-method GET,POST", "--probe-method"],
            ["snapshot list --timeout 1s --timeout 2s", "--timeout"],
            ["status -ojson --format yaml", "--format"],
        ])
            assert.deepEqual(await warnings(line), [`warning: ${flag} is repeated, and only its last value is used`]);
    });

    it("is not reported for a command line with only one interpretation", async () => {
        for (const line of [
            "reboot w1 --out-of-service w3,w2",
            "reboot --out-of-service=w3 w1",
            "reboot --out-of-service w3 -- w1",
            "reboot --out-of-service w3 --out-of-service w2",
            "reboot --host w1 w2 --role worker etcd",
            "reboot --timeout 1s --timeout 1s -y -y",
            "recover --gone cp1 cp2",
            "upgrade --probe-ingress http://a.invalid/ --probe-ingress http://b.invalid/",
        ])
            assert.deepEqual(await warnings(line), [], line);
    });
});
