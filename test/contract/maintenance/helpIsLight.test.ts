import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { TYPESCRIPT } from "../../runner/typescript";

const ROOT = join(__dirname, "../../..");
/** Packages that are slow to load, and that help does not need. `quorate --help` may take half a second. */
const HEAVY = ["@kubernetes/client-node", "@pulumi/", "ssh2", "cli-table3", "p-limit", "string-width"];

/** quorate's own modules that commands load only when they run. */
const WORK = ["phases", "adapters", "engine"].map((directory) => join(ROOT, "maintenance", directory));

/** Every file that a command line loads, in a separate process. Packages' files are relative to node_modules. */
function loadedFiles(args: readonly string[]): string[] {
    const program = `
        process.argv = [process.argv[0], "quorate"];
        const { run } = require(${JSON.stringify(join(ROOT, "maintenance/cli/main.ts"))});
        const io = { environment: {}, stdout: { write() {} }, stderr: { write() {} }, readStdin: async () => "", exit() {} };
        run(${JSON.stringify(args)}, io).then(() => process.stdout.write(JSON.stringify(Object.keys(require.cache))));`;
    const output = execFileSync(process.execPath, [...TYPESCRIPT, "--eval", program], {
        cwd: ROOT,
        encoding: "utf8",
    });
    const files = JSON.parse(output.slice(output.indexOf("["))) as string[];
    return files.map((file) => file.split("/node_modules/").at(-1) ?? "");
}

describe("quorate --help", () => {
    const commands = ["init", "status", "reboot", "certs", "resume", "probe", "leave"];
    for (const args of [["--help"], ...commands.map((command) => [command, "--help"])]) {
        it(`${args.join(" ")} loads no heavy package and no command implementation`, function () {
            this.timeout(20_000);
            const loaded = loadedFiles(args);
            assert.ok(
                loaded.some((file) => file.startsWith("commander/")),
                "the test sees what is loaded",
            );
            assert.deepEqual(
                loaded.filter((file) => [...HEAVY, ...WORK].some((name) => file.startsWith(name))),
                [],
            );
        });
    }
});
