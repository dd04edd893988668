import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import path from "node:path";
import { commandLinePage } from "../../../../docs/generate/commandLine";
import { phasesPage } from "../../../../docs/generate/phases";
import { HOST_ACTIONS, ROLLING_ACTIONS } from "../../../../maintenance/actions/actions";

const ROOT = path.resolve(__dirname, "../../../..");
const load = createRequire(__filename);

function sourcesIn(directory: string): string[] {
    return readdirSync(path.join(ROOT, directory), { encoding: "utf8", recursive: true })
        .filter((file) => file.endsWith(".ts"))
        .map((file) => path.posix.join(directory, file));
}

describe("an action", () => {
    const registered = [...ROLLING_ACTIONS, ...HOST_ACTIONS];

    it("is in the registry, and so known to resume, abort and the reference", () => {
        const missing = sourcesIn("maintenance/actions")
            .flatMap((file) => Object.values(load(path.join(ROOT, file)) as object))
            .filter(
                (value) =>
                    value?.sequences !== undefined &&
                    value.resumeCommand === "quorate resume" &&
                    !registered.includes(value),
            );
        assert.deepEqual(missing, [], "add it to maintenance/actions/actions.ts");
        const names = registered.map(({ name }) => name);
        assert.deepEqual(names, [...new Set(names)], "journals tell them apart by their names");
    });

    it("has a command, and is in the reference with its phases", () => {
        const [commands, phases] = [commandLinePage(), phasesPage()].map((page) => page.split("\n"));
        for (const { command, where } of registered) {
            assert.ok(commands?.includes(`## ${command}`), command);
            const title = where === undefined ? command : `${command} ${where}`;
            assert.ok(phases?.includes(`## ${title}`), title);
        }
    });

    it("has a dedicated simulation if it is a rolling action", () => {
        for (const { command } of ROLLING_ACTIONS) {
            const file = path.join(ROOT, `test/unit/maintenance/engine/simulation/${command.split(" ")[1]}.test.ts`);
            assert.ok(existsSync(file), `${file} is missing; certs.test.ts is an example`);
        }
    });

    for (const [what, pattern, file] of [
        ["prompts", /\b(isYes\(|io\.ask\b)/, "engine/run.ts"],
        ["reads --dry-run", /\bdryRun\b(?!\?:)/, "engine/run.ts"],
        ["takes the lock", /\b(HostLock\.acquire|lockForPulumiStep : takeLock)\b/, "engine/lock/clusterLock.ts"],
    ] as const)
        it(`does not duplicate the engine, where a single place ${what}`, () => {
            const sources = ["actions", "engine"].flatMap((directory) => sourcesIn(`maintenance/${directory}`));
            const users = sources.filter((source) => pattern.test(readFileSync(path.join(ROOT, source), "utf8")));
            assert.deepEqual(users, [`maintenance/${file}`]);
        });
});
