import assert from "node:assert/strict";
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { kubeconfigSource } from "../../../../../maintenance/cli/clusterSource";
import { parseOutputs, readStackOutputs } from "../../../../../maintenance/adapters/pulumi/stackOutputs";
import { ConfigError } from "../../../../../model/configError";
import { Duration } from "../../../../../model/duration";
import { sampleInventory } from "../../../../fakes/sampleCluster";

const inventory = sampleInventory();

describe("stack outputs", () => {
    it("hold the inventory and, when secrets are shown, the kubeconfig", () => {
        const shown = parseOutputs(JSON.stringify({ inventory, kubeconfig: "apiVersion: v1" }), "test");
        assert.deepEqual(shown, { inventory, kubeconfig: "apiVersion: v1" });
        for (const kubeconfig of ["[secret]", "", undefined]) {
            assert.equal(parseOutputs(JSON.stringify({ inventory, kubeconfig }), "test").kubeconfig, undefined);
        }
    });

    for (const [what, text, expected] of [
        ["no JSON", "nope", /is not the JSON/],
        ["a list", "[]", /is not the JSON/],
        ["no inventory", "{}", /inventory: is missing; expected the outputs of a quorate cluster stack/],
        [
            "another version of the inventory",
            JSON.stringify({ inventory: { ...inventory, schemaVersion: 2 } }),
            /schemaVersion: is 2; this quorate reads 1/,
        ],
    ] as const) {
        it(`are refused when they are ${what}`, () => {
            assert.throws(
                () => parseOutputs(text, "test"),
                (error: Error) => error instanceof ConfigError && expected.test(error.message),
            );
        });
    }
});

describe("reading outputs from Pulumi", () => {
    let directory: string;
    const path = process.env.PATH;
    const source = { kind: "stack", stack: "lab", cwd: "/project", showSecrets: true } as const;

    /** A program named pulumi, first on PATH, that logs its arguments. */
    const pulumi = (script: string) => {
        writeFileSync(join(directory, "pulumi"), `#!/bin/sh\necho "$@" >> ${directory}/log\n${script}\n`);
        chmodSync(join(directory, "pulumi"), 0o755);
        process.env.PATH = `${directory}:${path}`;
    };
    const calls = () => readFileSync(join(directory, "log"), "utf8").trim().split("\n");

    beforeEach(() => {
        directory = mkdtempSync(join(tmpdir(), "quorate-pulumi-"));
        writeFileSync(join(directory, "outputs"), JSON.stringify({ inventory, kubeconfig: "k" }));
    });

    afterEach(() => {
        process.env.PATH = path;
        rmSync(directory, { recursive: true });
    });

    it("takes one call", async () => {
        pulumi(`cat ${directory}/outputs`);
        assert.equal((await readStackOutputs(source)).kubeconfig, "k");
        assert.deepEqual(calls(), ["stack output --json --non-interactive --stack lab --cwd /project --show-secrets"]);
    });

    describe("of a program that does not export them", () => {
        const secret = (fields) => ({
            "4dabf18193072939515e22adb298388d": "1b47061264138c4ac30d75fd1eb44270",
            ...fields,
        });
        function state(outputs) {
            const resources = [{ type: "pulumi:pulumi:Stack" }, { type: "quorate:index:HaCluster", outputs }];
            writeFileSync(join(directory, "state"), JSON.stringify({ version: 3, deployment: { resources } }));
            pulumi(`if [ $2 = export ]; then cat ${directory}/state; else echo '{"inventory":"ansible"}'; fi`);
        }

        it("reads the component's outputs from the state", async () => {
            const kubeconfig = secret({ plaintext: '"k"' });
            for (const stored of [inventory, secret({ plaintext: JSON.stringify(inventory) })]) {
                state({ inventory: stored, kubeconfig });
                assert.deepEqual(await readStackOutputs(source), { inventory, kubeconfig: "k" });
            }
        });

        it("asks for the passphrase if the inventory is a secret", () => {
            state({ inventory: secret({ ciphertext: "v1:" }) });
            return assert.rejects(readStackOutputs(source), /inventory: is a secret .*PULUMI_CONFIG_PASSPHRASE/);
        });
    });

    it("continues without secrets that cannot be decrypted, and reports why and what to set", async () => {
        pulumi(
            `case "$*" in *--show-secrets*) printf 'warning: there is a newer version\\nerror: passphrase must be set\\n' >&2; exit 255;; esac; echo '{"inventory":'$(cat ${directory}/outputs | sed 's/^{"inventory"://; s/,"kubeconfig":"k"}$//')'}'`,
        );
        const outputs = await readStackOutputs(source);
        assert.equal(outputs.kubeconfig, undefined);
        assert.equal(calls().length, 2);
        assert.match(
            outputs.whyHidden ?? "",
            /^error: passphrase must be set; set PULUMI_CONFIG_PASSPHRASE, or PULUMI/,
        );
        assert.throws(
            () => kubeconfigSource({ cwd: "/", timeout: Duration.seconds(1), json: false }, outputs, {}),
            /--kubeconfig: no kubeconfig: the stack's is a secret, and pulumi says: error: passphrase must be set; set PULUMI_/,
        );
    });

    for (const [what, expected, next] of [
        ["there is no such stack", "no stack named 'lab' found", /`pulumi stack ls`/],
        ["the user is not logged in", "PULUMI_ACCESS_TOKEN must be set for login during", /`pulumi login`/],
        ["a kill has left a sidecar empty", "failed to load checkpoint: EOF", /run: find \.pulumi .* -delete$/],
        ["the directory is not a project", "if you're using the --stack flag, pass the fully qualified name", /--cwd$/],
    ] as const) {
        it(`reports Pulumi's error when ${what}, and what to do`, async () => {
            pulumi(`echo "error: ${expected}" >&2; exit 255`);
            await assert.rejects(readStackOutputs(source), (error: Error) => {
                assert.ok(error instanceof ConfigError);
                assert.ok(error.message.includes(`pulumi in /project failed: error: ${expected}; `), error.message);
                return next.test(error.message);
            });
        });
    }

    it("advises installing Pulumi if it is missing", async () => {
        process.env.PATH = directory;
        await assert.rejects(
            readStackOutputs(source),
            /^ +pulumi: was not found; install Pulumi 3 and put it on the PATH, or pass --outputs FILE/m,
        );
    });
});
