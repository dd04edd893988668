import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { satisfies } from "semver";

const checkout = path.resolve(__dirname, "../..");

function json(file: string): Record<string, Record<string, unknown>> {
    return JSON.parse(readFileSync(path.join(checkout, file), "utf8")) as Record<string, Record<string, unknown>>;
}

/** The package in an import that is not only of types, or in a `require`. */
const LOADED = /(?:^import (?!type )[^";]*|\brequire\()"((?:@[^/"]+\/)?[^/"]+)/gm;
const SDK = "@pulumi/pulumi";

const declaredVersions = () => {
    const { dependencies, devDependencies } = json("package.json");
    // The lock file pins the SDK to the lowest version of its range.
    const declared = { ...dependencies, ...devDependencies, [SDK]: String(dependencies[SDK]).replace("^", "") };
    // An alias is `npm:PACKAGE@VERSION`.
    return Object.entries(declared).map(([name, version]) => [name, String(version).replace(/^npm:.+@/, "")]);
};

describe("npm packages", () => {
    it("are declared by exact version", () => {
        assert.ok(declaredVersions().length > 0);
        for (const [name, version] of declaredVersions())
            assert.match(String(version), /^\d+\.\d+\.\d+(-[\w.]+)?$/, name);
    });

    for (const [name, version] of declaredVersions()) {
        it(`have ${name} installed and locked as declared`, () => {
            // @pulumi/policy writes a v in front of its own version.
            assert.equal(String(json(`node_modules/${name}/package.json`)["version"]).replace(/^v/, ""), version);
            const locked = json("package-lock.json")["packages"]?.[`node_modules/${name}`];
            assert.equal((locked as { version?: string } | undefined)?.version, version);
        });
    }

    it("for development, which users do not get, give the product only types", () => {
        const forDevelopment = Object.keys(json("package.json")["devDependencies"]);
        const loading = ["components", "maintenance", "model", "policies", "stacks", "steps"]
            .flatMap((top) =>
                readdirSync(path.join(checkout, top), { recursive: true }).map((name) => `${top}/${name}`),
            )
            .filter((file) => file.endsWith(".ts"))
            .filter((file) =>
                [...readFileSync(path.join(checkout, file), "utf8").matchAll(LOADED)].some(([, name]) =>
                    forDevelopment.includes(name),
                ),
            );
        assert.deepEqual(loading, []);
    });

    it("accept a program's own, newer Pulumi SDK, because two copies cannot register resources together", () => {
        assert.ok(satisfies("3.280.0", String(json("package.json")["dependencies"][SDK])));
    });

    // The registry's `latest`, 4.5.0, is an old build that was published by mistake.
    it("have @pulumi/command at 1.2.1", () => {
        assert.equal(json("package.json")["dependencies"]?.["@pulumi/command"], "1.2.1");
        assert.equal(json("node_modules/@pulumi/command/package.json")["version"], "1.2.1");
    });

    it("are locked with a checksum each", () => {
        const packages = Object.entries(json("package-lock.json")["packages"] ?? {}).filter(([name]) => name !== "");
        assert.ok(packages.length > 0);
        for (const [name, locked] of packages) {
            assert.match(String((locked as { integrity?: string }).integrity), /^sha(512|1)-/, name);
        }
    });
});
