import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import path from "node:path";
import { preProcessFile } from "typescript";
import { commandLinePage } from "../../../../docs/generate/commandLine";
import { phasesPage } from "../../../../docs/generate/phases";
import { loadActions } from "../../../../maintenance/actions/actions";
import type { Action } from "../../../../maintenance/engine/action";

const ROOT = path.resolve(__dirname, "../../../..");
const FOLDER = path.join(ROOT, "maintenance/actions");
const SIMULATIONS = path.join(ROOT, "test/unit/maintenance/engine/simulation");
const load = createRequire(__filename);

function sourcesIn(folder: string): string[] {
    return readdirSync(folder, { encoding: "utf8", recursive: true })
        .filter((file) => file.endsWith(".ts"))
        .map((file) => path.join(folder, file));
}

function isAction(value: unknown): value is Action {
    return typeof value === "object" && value !== null && "sequences" in value && "words" in value;
}

/** Every action with the folder that it stands in. */
function found(): (readonly [folder: string, action: Action])[] {
    return readdirSync(FOLDER, { withFileTypes: true })
        .filter((entry) => entry.isDirectory())
        .flatMap(({ name }) =>
            sourcesIn(path.join(FOLDER, name)).flatMap((file) =>
                Object.values(load(file) as object)
                    .filter(isAction)
                    .map((action) => [name, action] as const),
            ),
        );
}

const importedBy = (file: string): string[] =>
    preProcessFile(readFileSync(file, "utf8")).importedFiles.map(({ fileName }) => path.join(file, "..", fileName));

describe("an action", () => {
    const actions = found();
    const folders = [...new Set(actions.map(([folder]) => folder))];

    it("is in the registry, and so known to the help, resume, abort and the reference", () => {
        const known = loadActions();
        const missing = actions.filter(([, action]) => !known.includes(action)).map(([, { name }]) => name);
        assert.deepEqual(missing, [], "add its command to ACTIONS in maintenance/actions/actions.ts");
        const names = known.map(({ name }) => name);
        assert.deepEqual(names, [...new Set(names)], "journals tell them apart by their names");
    });

    it("is named by the registry alone: nothing else of the program has to change for it", () => {
        for (const folder of folders) {
            const own = `${path.join(FOLDER, folder)}${path.sep}`;
            const users = sourcesIn(path.join(ROOT, "maintenance"))
                .filter((file) => !file.startsWith(own))
                .filter((file) => importedBy(file).some((imported) => imported.startsWith(own)));
            assert.deepEqual(users, [path.join(FOLDER, "actions.ts")], folder);
        }
    });

    it("has a command and stands in the reference with its phases", () => {
        const [commands, phases] = [commandLinePage(), phasesPage()].map((page) => page.split("\n"));
        for (const [, { command, where }] of actions) {
            assert.ok(commands?.includes(`## ${command}`), command);
            const title = where === undefined ? command : `${command} ${where}`;
            assert.ok(phases?.includes(`## ${title}`), title);
        }
    });

    for (const folder of folders) {
        it(`such as ${folder} is simulated`, () => {
            const file = path.join(SIMULATIONS, `${folder}.test.ts`);
            assert.ok(existsSync(file), `${file} is missing; certs.test.ts beside it is an example`);
        });
    }
});
