import { defineConfig, globalIgnores } from "eslint/config";
import tseslint from "typescript-eslint";
import { layers } from "./test/lint/layers.mjs";
import { seams } from "./test/lint/seams.mjs";

/** Which of our folders each folder may import, beside itself. Nobody else may be reached from it. */
const ARROWS = {
    model: [],
    steps: ["model"],
    components: ["model", "steps"],
    stacks: ["model", "steps", "components"],
    maintenance: ["model", "steps", "policies"],
    policies: ["model", "steps"],
    lab: ["model", "steps"],
    tools: ["model", "steps", "maintenance"],
    docs: ["model", "steps", "components", "maintenance", "policies"],
};

const FOLDERS = [...Object.keys(ARROWS), "test", "bench"];

/** Every way to import, when it climbs out of its own top folder into one that it may not reach. */
const arrows = Object.entries(ARROWS).map(([folder, allowed]) => {
    const forbidden = FOLDERS.filter((other) => other !== folder && !allowed.includes(other));
    const climbs = `^([.][.]\\W)+(${forbidden.join("|")})(\\W|$)`;
    return {
        files: [`${folder}/**/*.ts`],
        rules: {
            "no-restricted-syntax": [
                "error",
                {
                    selector: `:matches(ImportDeclaration, ExportAllDeclaration, ExportNamedDeclaration, ImportExpression)[source.value=/${climbs}/]`,
                    message: `${folder} may import ${["itself", ...allowed].join(", ")}.`,
                },
            ],
        },
    };
});

/** It is slow to load. */
const PULUMI_PORT = "maintenance/adapters/pulumi/stackOutputs.ts";
const noPulumi = { regex: "^@pulumi/", message: `Only ${PULUMI_PORT} talks to Pulumi: it is slow to load.` };

export default defineConfig(
    globalIgnores(["dist/", "out/", "node_modules/", "test/fixtures/"]),
    {
        files: ["**/*.ts"],
        extends: [tseslint.configs.strict, tseslint.configs.stylistic],
        languageOptions: { parserOptions: { projectService: true, tsconfigRootDir: import.meta.dirname } },
        rules: {
            "@typescript-eslint/no-floating-promises": "error",
            "@typescript-eslint/no-misused-promises": "error",
            "@typescript-eslint/await-thenable": "error",
            "@typescript-eslint/switch-exhaustiveness-check": "error",
            "@typescript-eslint/no-unused-vars": [
                "error",
                { argsIgnorePattern: "^_", destructuredArrayIgnorePattern: "^_", ignoreRestSiblings: true },
            ],
            "@typescript-eslint/no-empty-function": "off",
            // `number | void` and `this: void` are what such functions mean.
            "@typescript-eslint/no-invalid-void-type": "off",
        },
    },
    arrows,
    {
        files: ["model/**/*.ts", "steps/**/*.ts"],
        rules: {
            "no-restricted-imports": [
                "error",
                { patterns: [{ regex: "^@pulumi/", message: "Only components and stacks make Pulumi's resources." }] },
            ],
        },
    },
    {
        // A test that asserts on what is not there fails, as it should.
        files: ["test/**/*.ts"],
        rules: { "@typescript-eslint/no-non-null-assertion": "off", "@typescript-eslint/no-dynamic-delete": "off" },
    },
    {
        // Work is loaded when it runs, so that help and the other stacks' previews are fast.
        files: [
            "maintenance/**/*Command.ts",
            "maintenance/**/*Commands.ts",
            "maintenance/cli/hostsOfCluster.ts",
            "maintenance/cli/naming/namedOutput.ts",
            "stacks/index.ts",
        ],
        rules: { "@typescript-eslint/no-require-imports": "off" },
    },
    {
        files: ["maintenance/**/*.ts"],
        ignores: [PULUMI_PORT],
        rules: { "no-restricted-imports": ["error", { patterns: [noPulumi] }] },
    },
    {
        files: ["maintenance/**/*.ts", "steps/**/*.ts"],
        plugins: { quorate: { rules: { layers, seams } } },
        rules: { "quorate/seams": "error" },
    },
    { files: ["maintenance/**/*.ts"], rules: { "quorate/layers": "error" } },
);
