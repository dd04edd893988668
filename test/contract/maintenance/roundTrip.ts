import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { run } from "../../../maintenance/cli/main";
import { EXIT } from "../../../maintenance/base/exitCodes";
import { importObjects } from "../../../maintenance/export/importObjects";
import { systemClock } from "../../../maintenance/base/clock";
import { fakeIo } from "../../fakes/fakeIo";
import type { KubeApiServer } from "./kubeApiServer";
import { manyObjects } from "./manyObjects";

/** A source API server with objects, a target API server, and a directory for exports. */
export interface RoundTrip {
    readonly from: KubeApiServer;
    readonly to: KubeApiServer;
    readonly folder: string;
}

/** Runs a command line that must succeed, and returns its standard output. */
export function quorate(server: KubeApiServer, ...args: readonly string[]): Promise<string> {
    return quorateExiting(EXIT.ok, server, ...args);
}

/** Runs quorate, and asserts the given exit code. */
export async function quorateExiting(
    expected: number,
    { kubeconfig }: KubeApiServer,
    ...args: readonly string[]
): Promise<string> {
    const { io, printed } = fakeIo();
    const code = await run([...args, "--kubeconfig", kubeconfig], io);
    const { out, err } = printed();
    assert.equal(code, expected, `${out}${err}`);
    return out;
}

/** The contents of an export, by file name. */
function texts(directory: string): Readonly<Record<string, string>> {
    const files = readdirSync(directory, { recursive: true, encoding: "utf8" }).filter((name) =>
        name.endsWith(".yaml"),
    );
    return Object.fromEntries(files.sort().map((name) => [name, readFileSync(path.join(directory, name), "utf8")]));
}

/** Creates a variety of objects in a cluster, and expects an export of exactly these. */
export async function assertExportsDeclaredObjects({ from, folder }: RoundTrip): Promise<void> {
    const options = { force: false, dryRun: false };
    const imported = await importObjects(from.api, manyObjects(), options, {
        clock: systemClock,
        begin: () => undefined,
    });
    assert.deepEqual(
        imported.filter(({ result }) => result !== "created"),
        [],
    );
    await quorate(from, "export", path.join(folder, "from"), "--secrets");
    const exported = Object.keys(texts(path.join(folder, "from")));
    assert.equal(exported.length, manyObjects().length + 1, exported.join("\n"));
}

/** Imports the export into the other cluster, and expects the same export from there. */
export async function assertImportMatchesExport({ to, folder }: RoundTrip): Promise<void> {
    const count = manyObjects().length;
    const source = path.join(folder, "from");
    assert.match(
        await quorate(to, "import", source, "--dry-run"),
        new RegExp(`nothing was changed: ${count} created\n`),
    );
    assert.match(await quorate(to, "import", source), new RegExp(`\n${count} created\n`));
    assert.equal(await quorate(to, "import", source), `${count} unchanged\n`);
    await quorate(to, "export", path.join(folder, "to"), "--secrets");
    assert.deepEqual(texts(path.join(folder, "to")), texts(source));
}
