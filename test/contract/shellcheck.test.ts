import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { ensurePrograms } from "../../lab/programs";
import { Progress } from "../../lab/progress";
import { maintenanceScript } from "../../steps/maintenanceScript";
import { headerFindings } from "../lint/scriptHeaders";
import { linesAddedSince, shellFindings } from "../lint/shellcheck";

const GOOD = '# Uses a setting, and a variable and a function of the step library.\nchanged "$unit $pending"\n';
const UNQUOTED = "old() { rm $1; }\n";

describe("shellcheck of new shell files", () => {
    let root;

    before(function () {
        this.timeout(300_000);
        return ensurePrograms(["shellcheck"], new Progress());
    });
    beforeEach(() => (root = mkdtempSync(path.join(os.tmpdir(), "quorate-shellcheck-"))));
    afterEach(() => rmSync(root, { recursive: true }));

    function write(files) {
        for (const [name, text] of Object.entries(files)) {
            mkdirSync(path.dirname(path.join(root, name)), { recursive: true });
            writeFileSync(path.join(root, name), String(text));
        }
    }

    /** Findings without shellcheck's own wording. */
    async function check(files, rendered = {}, exempt = [], added = undefined) {
        write(files);
        const findings = await shellFindings(root, exempt, () => ({ steps: [], maintenance: [], ...rendered }), added);
        return findings.map((finding) => finding.replace(/(SC\d+) .*/, "$1"));
    }

    const step = (body) => ({ steps: [{ step: "new", settings: { unit: "etcd" }, body: `${UNQUOTED}\n${body}` }] });

    it("accepts injected variables, and reports nothing in exempt libraries", async () => {
        const files = { "steps/new.sh": GOOD, "steps/old.sh": UNQUOTED };
        assert.deepEqual(await check(files, step(GOOD), ["steps/old.sh"]), []);
    });

    it("reports a misspelt variable with its source file and line", async () => {
        const bad = GOOD.replace("$unit", "$unti");
        assert.deepEqual(await check({ "steps/new.sh": bad }, step(bad)), ["steps/new.sh:2: SC2154"]);
    });

    it("counts the lines of a header, which the rendered script lacks", async () => {
        const bad = GOOD.replace("$unit", "$unti");
        const files = { "steps/new.sh": `# Inputs: pending unti\n\n${bad}` };
        assert.deepEqual(await check(files, step(bad)), ["steps/new.sh:4: SC2154"]);
    });

    it("reports a syntax error that shellcheck notices after the end of the file", async () => {
        const bad = "if true; then\n    echo\n";
        const findings = await check(
            { "steps/new.sh": bad },
            { maintenance: [maintenanceScript("a", {}, bad, "date")] },
        );
        assert.ok(findings.includes("steps/new.sh:2: SC1072"), findings.join("\n"));
    });

    it("checks a library in every script, and calls a variable unused only if no script uses it", async () => {
        const library = 'used=1\nunused=1\necho "$unit"\n';
        const maintenance = [
            maintenanceScript("a", { unit: "a" }, library),
            maintenanceScript("b", {}, library, 'echo "$used"'),
        ];
        assert.deepEqual(await check({ "steps/new.sh": library }, { maintenance }), [
            "steps/new.sh:2: SC2034",
            "steps/new.sh:3: SC2154",
        ]);
    });

    it("accepts a function that is marked as called indirectly, with any version of shellcheck", async () => {
        const script = "#!/bin/bash\n# shellcheck disable=SC2317 # called by name\nindirect() { date; }\nexit 0\n";
        assert.deepEqual(await check({ "new.sh": script }), []);
    });

    it("checks a file that a step installs without the step's variables", async () => {
        const content = '#!/bin/bash\necho "$unit"\n';
        const steps = [{ ...step("date").steps[0], files: [{ path: "/new", mode: "0755", content }] }];
        assert.deepEqual(await check({ "steps/new.sh": content }, { steps }), ["steps/new.sh:2: SC2154"]);
    });

    it("reports a step's file that is in no rendered script", async () => {
        const findings = await check({ "steps/new.sh": GOOD });
        assert.match(findings.at(-1)!, /^steps\/new.sh: checked without injected variables/);
    });

    it("finds files by their shebang, checks them for that shell, and skips dependencies", async () => {
        const files = {
            ".ci/new": "#!/bin/sh\n[[ -e a ]]\n",
            "bin/tool": "#!/usr/bin/env node\nrm $1\n",
            "node_modules/a/b.sh": UNQUOTED,
        };
        assert.deepEqual(await check(files), [".ci/new:2: SC3010"]);
    });

    describe("in an exempt file", () => {
        const OLD = `#!/bin/bash\n${UNQUOTED}${"date\n".repeat(20)}`;
        const git = (...args) =>
            execFileSync("git", ["-c", "user.name=test", "-c", "user.email=test@example.org", ...args], {
                cwd: root,
                encoding: "utf8",
                env: { PATH: process.env.PATH, GIT_CONFIG_NOSYSTEM: "1" },
            }).trim();
        let exemption;

        beforeEach(() => {
            writeFileSync(path.join(root, "old.sh"), OLD);
            git("init", "--quiet");
            git("add", ".");
            git("commit", "--quiet", "--message=Exempt");
            exemption = git("rev-parse", "HEAD");
        });

        function checkEdit(file, text) {
            writeFileSync(path.join(root, file), text);
            return check({}, {}, [file], linesAddedSince(root, exemption));
        }

        it("reports only the lines that were added since the exemption", async () => {
            const edited = `${OLD.replace("\n", "\nrm $2\n")}date\nrm $3\n`;
            assert.deepEqual(await checkEdit("old.sh", edited), ["old.sh:2: SC2086", "old.sh:25: SC2086"]);
        });

        it("does not mistake the lines of a moved file for new lines", async () => {
            git("mv", "old.sh", "moved.sh");
            assert.deepEqual(await checkEdit("moved.sh", `${OLD}rm $3\n`), ["moved.sh:23: SC2086"]);
        });

        it("cannot identify new lines in a shallow clone", () => {
            git("commit", "--quiet", "--allow-empty", "--message=Later");
            git("clone", "--quiet", "--depth=1", `file://${root}`, "shallow");
            assert.equal(linesAddedSince(path.join(root, "shallow"), exemption), undefined);
        });
    });

    describe("headers", () => {
        const LIBRARIES = {
            "retry.sh": 'retry() { "${@:3}" "$undeclared"; }\n',
            "ready.sh": "port=1\nis_ready() { :; }\n",
            "lock.sh": "flock 9\n",
        };
        function findings(text) {
            const files = { ...LIBRARIES, "a/new.sh": text };
            write(files);
            const found = headerFindings(root, Object.keys(files), Object.keys(LIBRARIES));
            return found.map((finding) => finding.replace(/^a\/new.sh: |;.*/g, ""));
        }

        it("accepts one that matches its script, and asks none of an exempt file", () => {
            const header =
                "# Inputs: seconds report()\n# Includes: ../lock.sh ../retry.sh\n# Requires: ../ready.sh\n\n";
            assert.deepEqual(findings(`${header}retry "$seconds" 1 is_ready || report\n`), []);
        });

        it("reports each variable that is not declared, also one that may be unset", () => {
            const text =
                'own=1\nall=("$listed")\n[ -z "$tested" ] || echo "$own $plain ${optional:-$other} ${all[*]}"\n';
            assert.deepEqual(
                findings(text).sort(),
                ["listed", "optional", "other", "plain", "tested"].map((name) => `reads $${name}`),
            );
        });

        it("reports a call of a file that is not declared, but no word of a message or comment", () => {
            assert.deepEqual(findings("if retry 9 1 is_ready; then date; fi\n"), ["calls retry", "calls is_ready"]);
            assert.deepEqual(findings('# Not is_ready\necho "it failed; retry later"\n'), []);
        });

        it("reports what is declared and not used", () => {
            const text = "# Inputs: seconds report()\n# Includes: ../retry.sh\n# Requires: ../ready.sh\n\ndate\n";
            assert.deepEqual(
                findings(text),
                ["seconds", "report()", "../retry.sh", "../ready.sh"].map((name) => `does not use ${name}`),
            );
        });

        it("reports a file that does not exist", () => {
            assert.deepEqual(findings("# Requires: gone.sh\n"), ["its header names gone.sh, which does not exist"]);
        });
    });

    it("reports an exempt file that does not exist", async () => {
        assert.match((await check({}, {}, ["steps/gone.sh"])).join(), /^steps\/gone.sh: no such shell file/);
    });
});
