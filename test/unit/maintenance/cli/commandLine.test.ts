import assert from "node:assert/strict";
import type { Command } from "commander";
import { parse } from "yaml";
import { program, run } from "../../../../maintenance/cli/main";
import { EXIT } from "../../../../maintenance/base/exitCodes";
import { dataLine, dataText } from "../../../../maintenance/report/dataText";
import { SUPPORTED_COMMANDS } from "../../../../model/installers";
import { fakeIo } from "../../../fakes/fakeIo";

async function quorate(...args: string[]): Promise<{ code: number; out: string; err: string }> {
    const { io, printed } = fakeIo();
    const code = await run(args, io);
    return { code, ...printed() };
}

describe("environment variables for options", () => {
    const given: Record<string, string> = {};
    const set = (name: string, value: string) => (process.env[name] = given[name] = value);
    afterEach(() => {
        for (const name of Object.keys(given)) delete process.env[name];
    });

    it("are read and named in the help", async () => {
        set("QUORATE_OUTPUTS", "/nowhere/outputs.json");
        assert.match((await quorate("status")).err, /--outputs \/nowhere\/outputs\.json: cannot be read/);
        assert.match((await quorate("status", "--help")).out, /\(env:\s+QUORATE_STACK\)/);
    });

    it("are overridden by the command line, also by a conflicting option", async () => {
        set("QUORATE_STACK", "prod");
        const { err } = await quorate("status", "--outputs", "/nowhere/outputs.json");
        assert.match(err, /--outputs \/nowhere\/outputs\.json: cannot be read/);
    });

    it("are overridden by --kubeconfig, for commands that need only that", async () => {
        set("QUORATE_OUTPUTS", "/nowhere/outputs.json");
        const { err } = await quorate("export", "--kubeconfig", "/nowhere/other.conf");
        assert.match(err, /--kubeconfig \/nowhere\/other\.conf: .*cannot be read/);
    });

    it("are validated like options", async () => {
        set("QUORATE_WINDOW", "always");
        const { code, err } = await quorate("reboot", "--stack", "prod");
        assert.equal(code, EXIT.usage);
        assert.match(err, /value 'always' from env 'QUORATE_WINDOW' is invalid/);
    });
});

describe("the help", () => {
    it("has groups of commands and of options", async () => {
        assert.match((await quorate("--help")).out, /Inspect a cluster:\n {2}status[^]*Maintain hosts:\n {2}reboot/);
        assert.match((await quorate("reboot", "--help")).out, /The cluster:\n {2}--cwd[^]*Which hosts:\n {2}--host/);
    });

    it("does not list drill, which causes outages, among the commands that inspect", async () => {
        assert.doesNotMatch((await quorate("--help")).out, /Inspect a cluster:(\n .*)*\n {2}drill/);
    });

    it("starts with the examples and the common options, and lists no option twice", async () => {
        const { out } = await quorate("reboot", "--help");
        assert.deepEqual(out.match(/(?<=\n\n)\w.*:$/gm).slice(0, 3), ["Examples:", "Arguments:", "Common options:"]);
        const [common] = /^Common options:(\n .*)+/m.exec(out);
        for (const flag of ["--cluster", "--dry-run", "--probe-ingress"])
            assert.ok(common.includes(`\n  ${flag} `), flag);
        const once = out.match(/^( {2}-\S+|Examples:)/gm);
        assert.deepEqual(once, [...new Set(once)]);
    });

    it("fits a screen with -h, which omits the other options", async () => {
        for (const name of SUPPORTED_COMMANDS) {
            const { out } = await quorate(...name.replace(/ --.*/, "").split(" "), "-h");
            assert.ok(out.split("\n").length <= 50, out);
        }
        const { out } = await quorate("reboot", "-h");
        assert.deepEqual(out.match(/(?<=\n\n)\w.*:$/gm), ["Examples:", "Arguments:", "Common options:"]);
        assert.match(out, /^ {2}--dry-run +print the plan, and change nothing$[^]*--help for all options/m);
    });

    it("shows both --cluster and --stack in the examples of each command that takes both", async () => {
        for (const name of SUPPORTED_COMMANDS) {
            const { out } = await quorate(...name.replace(/ --.*/, "").split(" "), "--help");
            const [examples] = /^Examples:(\n .*)+/m.exec(out);
            assert.ok(examples.includes("--cluster") && examples.includes("--stack"), `${name}: ${examples}`);
        }
    });

    it("has examples for every command, with options that exist", async () => {
        /** The commands that have an action, each with its full name. */
        const leaves = (command: Command, args: readonly string[]): (readonly [readonly string[], Command])[] =>
            command.commands.length === 0
                ? [[args, command]]
                : command.commands.flatMap((one) => leaves(one, [...args, one.name()]));
        for (const [args, command] of leaves(program(fakeIo().io), [])) {
            if (["leave", "completion"].includes(command.name())) continue;
            const { out } = await quorate(...args, "--help");
            const lines = out.split("\n").filter((line) => line.startsWith(`  quorate ${args.join(" ")} `));
            assert.ok(lines.length > 0, `${args.join(" ")}: ${out}`);
            for (const [flag] of lines.join(" ").matchAll(/(?<= )--?[a-z][a-z-]*/g)) {
                const isKnown = command.options.some(({ short, long }) => flag === short || flag === long);
                assert.ok(isKnown, `${args.join(" ")} ${flag}`);
            }
        }
    });
});

describe("machine-readable output", () => {
    const value = { healthy: true, findings: [{ message: "a: b", none: undefined }] };

    it("is the same in JSON and in YAML", () => {
        assert.deepEqual(parse(dataText(value, "yaml")), JSON.parse(dataText(value, "json")));
    });

    it("is streamed as lines that form one YAML list", () => {
        const text = [value, value].map((one) => dataLine(one, "yaml")).join("");
        assert.deepEqual(parse(text), JSON.parse(JSON.stringify([value, value])));
    });

    it("cannot be requested with two conflicting options", async () => {
        const { code, err } = await quorate("status", "--json", "-o", "yaml");
        assert.equal(code, EXIT.usage);
        assert.match(err, /cannot be used with option '--json'/);
    });
});

describe("--window", () => {
    const errorForZone = async (zone: string) => (await quorate("reboot", "--window", `Sat 02:00-06:00 ${zone}`)).err;

    it("refuses a zone abbreviation that has several meanings, and names a zone", async () => {
        for (const [zone, named] of [
            ["BST", "Europe/London"],
            ["bst", "Europe/London"],
            ["IST", "Asia/Kolkata"],
            ["CST", "America/Chicago"],
            ["EST", "America/New_York"],
            ["PST", "America/Los_Angeles"],
            ["AST", "America/Halifax"],
            ["ART", "America/Argentina/Buenos_Aires"],
            ["NET", "Europe/Berlin"],
        ] as const) {
            assert.match(await errorForZone(zone), new RegExp(`"${zone}" is an ambiguous .*${named}`));
        }
    });

    it("accepts unambiguous zones", async () => {
        for (const zone of ["UTC", "utc", "GMT", "CET", "JST", "Japan", "GB", "europe/london", "EST5EDT"]) {
            assert.match(await errorForZone(zone), /--outputs or --stack: one is needed/, zone);
        }
    });
});

describe("duration options", () => {
    it("all accept the same syntax", async () => {
        for (const time of ["480h", "20d", "1d12h", "2 weeks"]) {
            const { err } = await quorate("certs", "renew", "--within", time, "--ready-timeout", time);
            assert.match(err, /--outputs or --stack: one is needed/, time);
        }
    });

    it("refuse a timeout that would overflow Node's timers", async () => {
        for (const args of [
            ["status", "--timeout", "30d"],
            ["probe", "--duration", "4 weeks"],
            ["reboot", "--probe-timeout", "2147483648ms"],
        ]) {
            const { code, err } = await quorate(...args);
            assert.equal(code, EXIT.usage);
            assert.match(err, /is invalid\. too long; the maximum is 24\.8 days/, args.join(" "));
        }
        for (const args of [
            ["status", "--timeout", "2147483647ms"],
            ["status", "--timeout", "24.8 days"],
            ["certs", "renew", "--within", "90d"],
        ]) {
            assert.match((await quorate(...args)).err, /--outputs or --stack: one is needed/, args.join(" "));
        }
    });
});

describe("conventions from kubectl and k0sctl", () => {
    /** The options that a command's handler would receive. */
    function optionsOf(...args: string[]): Record<string, unknown> {
        const root = program(fakeIo().io);
        const subcommand = (parent: Command, name?: string) =>
            parent.commands.find((command) => command.name() === name);
        const first = subcommand(root, args[0])!;
        const command = subcommand(first, args[1]) ?? first;
        command.action(() => undefined);
        root.parse(args, { from: "user" });
        return command.opts();
    }

    it("version prints the version", async () => {
        const { out } = await quorate("--version");
        assert.deepEqual(await quorate("version"), { code: 0, out, err: "" });
        assert.deepEqual(JSON.parse((await quorate("version", "--output", "json")).out), { version: out.trim() });
    });

    it("--output is -o", async () => {
        for (const args of [["--output", "yaml"], ["--output=yaml"], ["-o=yaml"], ["-oyaml"]]) {
            assert.equal(optionsOf("status", ...args).format, "yaml");
        }
        assert.match((await quorate("status", "--output", "wide")).err, /Allowed choices are json, yaml/);
    });

    it("an unsupported convention gets a hint", async () => {
        for (const [line, hint] of [
            ["cordon w1", /`quorate drain HOST`/],
            ["uncordon w1", /`quorate undrain HOST`/],
            ["reboot -f cluster.yaml", /--cluster FILE; to skip the confirmation, pass --yes/],
            ["status --filename=cluster.yaml", /--cluster FILE\)/],
            ["drain w1 --dry-run=client", /write --dry-run without a value/],
            ["status --dry-run=server", /^(?![^]*without a value)/],
        ] as const) {
            const { code, err } = await quorate(...line.split(" "));
            assert.equal(code, EXIT.usage, line);
            assert.match(err, hint, line);
        }
    });

    it("-y is --yes", () => {
        for (const args of ["upgrade", "reboot", "drill", "init", "resume", "restore", "etcd defrag"]) {
            assert.equal(optionsOf(...args.split(" "), "-y").yes, true, args);
        }
    });

    it("-n is --namespace", () => {
        assert.equal(optionsOf("probe", "-n", "shop").namespace, "shop");
    });

    it("--arch takes the output of uname -m", async () => {
        const arch = (name: string) => optionsOf("bundle", "list", "--stack", "prod", "--arch", name).arch;
        assert.deepEqual(["x86_64", "aarch64", "amd64", "arm64"].map(arch), ["amd64", "arm64", "amd64", "arm64"]);
        assert.match((await quorate("bundle", "list", "--arch", "i686")).err, /Allowed choices are amd64, arm64/);
    });

    it("hosts can be selected by pool", () => {
        for (const args of [["upgrade"], ["reboot"], ["certs", "renew"]]) {
            assert.deepEqual(optionsOf(...args, "--pool", "gpu,default").pool, ["gpu", "default"]);
        }
    });

    it("doctor takes kubectl's names of kinds, and KIND/NAME", async () => {
        for (const [line, message] of [
            ["svc web", /one is needed/],
            ["pod/web-0 --kubeconfig missing", /--kubeconfig missing/],
            ["Services/web -n shop", /one is needed/],
            ["no w1", /one is needed/],
            ["svc", /service: needs a name/],
            ["nodes/w1 -n shop", /--namespace: needs `pod NAME`/],
            ["po/shop/web-0 -n other", /contradicts shop\/web-0/],
            ["pod/web-0 web-1", /too many arguments/],
            ["deploy/web", /Allowed choices are pod, node, service/],
        ] as const) {
            assert.match((await quorate("doctor", ...line.split(" "))).err, message, line);
        }
    });

    it("lists have commas or spaces", async () => {
        assert.deepEqual(optionsOf("reboot", "--role", "worker,etcd").role, ["worker", "etcd"]);
        assert.deepEqual(optionsOf("reboot", "--host", "w1,", "w2", "--host", "w3").host, ["w1", "w2", "w3"]);
        assert.deepEqual(optionsOf("recover", "--gone", "cp1,cp2").gone, ["cp1", "cp2"]);
        assert.deepEqual(optionsOf("export", "-n", "a,b").namespace, ["a", "b"]);
        assert.match((await quorate("reboot", "--role", "worker,x")).err, /Allowed choices are load-balancer/);
    });

    it("hosts are arguments, too", () => {
        assert.deepEqual(optionsOf("reboot", "w1", "w2,w3", "--host", "w4").host, ["w4", "w1", "w2", "w3"]);
        assert.deepEqual(optionsOf("certs", "renew", "cp1").host, ["cp1"]);
        assert.deepEqual(optionsOf("reboot").host, []);
    });

    it("an empty host, as from an unset variable, never means all hosts", async () => {
        for (const args of [[""], [","], ["--host", ""]]) {
            assert.match((await quorate("reboot", ...args)).err, /expected at least one name/);
        }
    });
});
