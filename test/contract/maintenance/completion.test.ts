import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ensurePrograms } from "../../../lab/programs";
import { Progress } from "../../../lab/progress";
import { completions } from "../../../maintenance/cli/completion/completions";
import { program } from "../../../maintenance/cli/main";
import { buildScript } from "../../../tools/singleFile/script";
import { CLUSTER_FILE } from "../../fakes/existingCluster";
import { fakeIo } from "../../fakes/fakeIo";

const quorate = program(fakeIo().io);

/** What each shell offers for the last word of a command line. It loads the completions from $COMPLETIONS. */
const SHELLS = {
    bash: (line: string) => `
        source "$COMPLETIONS"
        COMP_WORDS=(${line}); [[ "${line}" != *" " ]] || COMP_WORDS+=("")
        COMP_CWORD=$(( \${#COMP_WORDS[@]} - 1 ))
        _quorate quorate "" ""
        printf '%s\\n' "\${COMPREPLY[@]}"`,
    // zsh's completion system needs its own terminal, so its functions are replaced by ones that print their arguments.
    zsh: (line: string) => `
        compdef() { : }
        source "$COMPLETIONS"
        _describe() { printf '%s\\n' "\${(@)\${(@P)2}%%:*}" }
        compadd() { shift; printf '%s\\n' "$@" }
        _arguments() { printf '%s\\n' "$@"; [[ \${@[-1]} != '*:host:_quorate_hosts' || "${line}" != *" w" ]] || _quorate_hosts }
        words=(${line}); [[ "${line}" != *" " ]] || words+=("")
        CURRENT=\${#words}
        _quorate | grep -o -e '^[a-z]*$' -e '--[a-z-]*' -e 'block skip force' -e '^w1.*' | tr ' ' '\\n'`,
    fish: (line: string) => `source "$COMPLETIONS"; complete --do-complete "${line}" | cut -f 1`,
} as const;

for (const shell of ["bash", "zsh", "fish"] as const) {
    describe(`completions for ${shell}`, () => {
        let directory: string;
        before(async function () {
            this.timeout(10 * 60_000);
            await ensurePrograms([shell], new Progress()).catch((error: unknown) =>
                console.log(`    skipped: ${String(error)}`),
            );
            if (spawnSync(shell, ["-c", "true"]).status !== 0) this.skip();
            directory = mkdtempSync(join(tmpdir(), "quorate completions "));
            writeFileSync(join(directory, "script"), completions(shell, quorate));
            writeFileSync(join(directory, "an outputs file"), "");
            writeFileSync(join(directory, "other.yaml"), CLUSTER_FILE);
            writeFileSync(
                join(directory, "quorate"),
                `#!/usr/bin/env node\n${await buildScript()}`.replace(/\n#!.*/, ""),
                { mode: 0o755 },
            );
        });
        after(() => directory && rmSync(directory, { recursive: true }));

        function completionsFor(line: string): string[] {
            const { stdout, stderr } = spawnSync(shell, ["-c", SHELLS[shell](line)], {
                cwd: directory,
                encoding: "utf8",
                env: {
                    ...process.env,
                    HOME: directory,
                    PATH: `${directory}:${process.env.PATH}`,
                    COMPLETIONS: join(directory, "script"),
                },
            });
            assert.equal(stderr, "");
            return stdout.split("\n").filter((word) => word !== "");
        }

        it("offer the commands that help shows", () => {
            const names = completionsFor("quorate ");
            for (const name of ["status", "reboot", "resume", "completion"]) assert.ok(names.includes(name), name);
            assert.ok(!names.includes("leave"));
        });

        it("offer a command's options", () => {
            const options = completionsFor("quorate reboot --");
            for (const name of ["--stack", "--only-required", "--format"]) assert.ok(options.includes(name), name);
            assert.ok(!options.includes("--ingress-url"));
        });

        it("offer the values of an option", () => {
            const values = completionsFor("quorate reboot --policy ");
            for (const value of ["block", "skip", "force"]) assert.ok(values.includes(value), value);
        });

        it("offer the hosts of the cluster that the command line selects", () => {
            for (const args of ["reboot", "etcd replace"])
                assert.ok(completionsFor(`quorate ${args} --cluster other.yaml w`).includes("w1.example.org"), args);
            assert.ok(!completionsFor("quorate status --cluster other.yaml w").includes("w1.example.org"));
        }).timeout(120_000);

        if (shell === "zsh") return;
        it("offer hosts for an option that takes them", () => {
            assert.deepEqual(completionsFor("quorate reboot --cluster other.yaml --out-of-service w"), [
                "w1.example.org",
            ]);
        }).timeout(120_000);

        it("offer files where one is expected, and nothing for free text", () => {
            assert.deepEqual(completionsFor("quorate status --outputs an"), ["an outputs file"]);
            assert.deepEqual(completionsFor("quorate status --stack "), []);
        });
    });
}
