import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { USERS_PAGES } from "../unit/docs/manualText";
import { sampleInput } from "../unit/model/sampleConfig";
import { installPackage, type InstalledPackage } from "./support/installedPackage";

const checkout = resolve(__dirname, "../..");
const { version } = JSON.parse(readFileSync(join(checkout, "package.json"), "utf8")) as { version: string };

/** The guide's program for users who have only the package. */
function guidesProgram(): string {
    const guide = readFileSync(join(checkout, "docs/guide/package.md"), "utf8");
    const [, program] = /<!-- test: program -->\s+```ts\n([^]*?)```/.exec(guide) ?? [];
    assert.ok(program, "the guide shows no program");
    return program;
}

const PACK = `import type { Policies } from "@pulumi/policy";
import { policies } from "quorate/policies";

export const all: Policies = [...policies];
`;

const OTHER_COMPONENTS = `import { HaIngress, HaStatefulWorkload, VeleroBackups } from "quorate/components";

export const make = () => [
    new HaIngress("a", { namespace: "a" }),
    new HaStatefulWorkload("b", { namespace: "b" }),
    new VeleroBackups("c", { secrets: "leftOut" }),
];
`;

/** What @pulumi/pulumi/cmd/run does in a project that has neither TypeScript nor a tsconfig.json. */
const AS_PULUMI_LOADS = `
require("@pulumi/pulumi/vendor/ts-node@7.0.1").register({
    compiler: require.resolve("@pulumi/pulumi/vendor/typescript@3.8.3/typescript.js"),
    skipProject: true,
    compilerOptions: { target: "ES2020", module: "commonjs", moduleResolution: "node", sourceMap: "true" },
});
require("./others");
// The example reads its configuration at once, after it has been type-checked.
require("node:assert").throws(() => require("./application"), /Missing required configuration variable/);
console.log(typeof require("./index"));
`;

/** Runs that program with Pulumi's own mocks and prints the resources that it registers, with what deletes them. */
const PREVIEW = `import * as pulumi from "@pulumi/pulumi";
import program = require("./program");

const registered: Record<string, unknown> = {};
const mocks: pulumi.runtime.Mocks = {
    call: () => ({}),
    newResource: ({ type, name, inputs }) => {
        registered[\`\${type} \${name}\`] = inputs.delete ?? null;
        return { id: name, state: { ...inputs, outputs: {} } };
    },
};

async function main() {
    await pulumi.runtime.setMocks(mocks, "shop", "prod", true, "organization");
    pulumi.runtime.setAllConfig({ "quorate:cluster": process.argv[2] ?? "" });
    await program();
    await pulumi.runtime.disconnect();
    console.log(JSON.stringify(registered));
}

void main();
`;

describe("the package, installed into an empty directory", function () {
    this.timeout(0);
    let installed: InstalledPackage;
    /** The delete command that a cluster's state stores for a host's removal. */
    let departure: string | null | undefined;

    before(() => {
        installed = installPackage();
        const compilerOptions = {
            strict: true,
            target: "es2022",
            module: "nodenext",
            types: ["node"],
            typeRoots: [join(checkout, "node_modules/@types")],
            skipLibCheck: true,
            outDir: "bin",
        };
        installed.write({
            "program.ts": guidesProgram(),
            "pack.ts": PACK,
            "preview.ts": PREVIEW,
            "tsconfig.json": JSON.stringify({ compilerOptions, include: ["*.ts"] }),
        });
    });
    after(() => installed.remove());

    const run = (program: string, args: readonly string[], cwd = installed.folder) => {
        const { status, stdout, stderr, error } = spawnSync(program, args, { cwd, encoding: "utf8", input: "{}" });
        if (error !== undefined) throw error;
        return { status, stdout, stderr };
    };
    const bin = (name: string) => join(installed.folder, "node_modules/.bin", name);

    it("contains no tests, lab or benchmarks, and no sources except Pulumi's main entry point", () => {
        const strange = installed.files.filter(
            (file) =>
                !/^(dist\/(model|steps|components|stacks|maintenance|policies)|examples)\/|^docs\/.*\.(md|png|svg|schema\.json)$|^[A-Z]+\.md$/.test(
                    file,
                ),
        );
        assert.deepEqual(strange.sort(), ["LICENSE", "Pulumi.yaml", "package.json", "stacks/index.ts"]);
    });

    it("has the users' pages, and not the developers'", () => {
        assert.deepEqual(installed.files.filter((file) => file.endsWith(".md")).sort(), [...USERS_PAGES].sort());
    });

    it("has every page and picture that its manual links to", () => {
        const root = join(installed.folder, "node_modules/quorate");
        const dead = installed.files
            .filter((file) => file.endsWith(".md"))
            .flatMap((page) => {
                const prose = readFileSync(join(root, page), "utf8").replace(/^```[^]*?^```$/gm, "");
                return [...prose.matchAll(/(?:\]\(|src=")(?!https?:)([^)\s#"]+)/g)]
                    .filter(([, link = ""]) => !existsSync(join(root, dirname(page), link)))
                    .map(([, link]) => `${page}: ${link}`);
            });
        assert.deepEqual(dead, []);
    });

    it("has examples that find their schema once they are copied into the project", () => {
        const examples = installed.files.filter((file) => file.startsWith("examples/Pulumi."));
        assert.ok(examples.length > 0);
        for (const example of examples) {
            const text = readFileSync(join(installed.folder, "node_modules/quorate", example), "utf8");
            const [, schema = "none"] = /\$schema=(\S+)/.exec(text) ?? [];
            assert.ok(existsSync(join(installed.folder, schema)), `${example}: ${schema}`);
        }
    });

    it("has types with which Pulumi's built-in TypeScript loads the guide's program and the example", () => {
        installed.write({
            "builtIn/index.ts": guidesProgram(),
            "builtIn/others.ts": OTHER_COMPONENTS,
            "builtIn/application.ts": readFileSync(join(checkout, "examples/application/index.ts"), "utf8"),
        });
        const { status, stdout, stderr } = run(
            process.execPath,
            ["-e", AS_PULUMI_LOADS],
            join(installed.folder, "builtIn"),
        );
        assert.deepEqual({ status, stdout }, { status: 0, stdout: "function\n" }, stderr);
    });

    for (const name of ["quorate", "kubectl-quorate", "pulumi-tool-quorate"]) {
        it(`runs as ${name}`, () => {
            assert.deepEqual(run(bin(name), ["--version"]), { status: 0, stdout: `${version}\n`, stderr: "" });
            const { status, stdout } = run(bin(name), ["--help"]);
            assert.equal(status, 0);
            assert.match(stdout, /^Usage: quorate /);
        });
    }

    it("runs as npx quorate", () => {
        assert.equal(run("npx", ["--offline", "quorate", "--version"]).stdout, `${version}\n`);
    });

    it("exports components and policies to a user's program, with their types", () => {
        const tsc = run(process.execPath, [require.resolve("typescript/bin/tsc")]);
        assert.deepEqual({ status: tsc.status, stdout: tsc.stdout }, { status: 0, stdout: "" });

        const preview = run(process.execPath, ["bin/preview.js", JSON.stringify(sampleInput())]);
        assert.equal(preview.status, 0, preview.stderr);
        const registered = JSON.parse(preview.stdout) as Record<string, string | null>;
        for (const resource of [
            "quorate:index:HaCluster prod",
            "command:local:Command cp1-accept",
            "command:local:Command w1-departure",
            "kubernetes:apps/v1:Deployment shop-deployment",
        ]) {
            assert.ok(resource in registered, `${resource} is not among ${Object.keys(registered).join(", ")}`);
        }
        departure = registered["command:local:Command w1-departure"];

        const stacks = run(process.execPath, ["-p", "typeof require('quorate/stacks')"]);
        assert.equal(stacks.stdout, "function\n", stacks.stderr);
        const pack = run(process.execPath, ["-p", "require('./bin/pack').all.length"]);
        assert.ok(Number(pack.stdout) > 0, pack.stderr);
    });

    it("is found by host removals, from any directory of its user's project and from a checkout", () => {
        assert.ok(departure);
        installed.write({ "sub/folder/note.txt": "" });
        for (const directory of [installed.folder, join(installed.folder, "sub/folder"), checkout]) {
            const { status, stderr } = run("/bin/sh", ["-c", departure], directory);
            assert.match(stderr, /quorate leave, standard input: 1 problem/, directory);
            assert.equal(status, 2);
        }
    });

    it("keeps the script where older clusters' host removals look for it, in a checkout", () => {
        const { stderr } = run("/bin/sh", ["-c", "node dist/maintenance/cli/main.js leave"], checkout);
        assert.match(stderr, /quorate leave, standard input: 1 problem/);
    });
});
