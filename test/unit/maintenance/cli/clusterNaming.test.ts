import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parse } from "yaml";
import { kubeconfigSource } from "../../../../maintenance/cli/clusterSource";
import { program } from "../../../../maintenance/cli/main";
import { ClusterNaming } from "../../../../maintenance/cli/naming/clusterNaming";
import { withClusterNamed } from "../../../../maintenance/cli/naming/namedOutput";
import { drainedText } from "../../../../maintenance/ports/drains";
import { pauseText } from "../../../../maintenance/ports/unattended";
import { doctorText } from "../../../../maintenance/doctor/doctorText";
import { dataLine, dataText } from "../../../../maintenance/report/dataText";
import { noColours } from "../../../../maintenance/report/paint";
import { liveReporter } from "../../../../maintenance/report/runReporters";
import { emptyView } from "../../../../maintenance/report/runView";
import { kubeconfigOf } from "../../../fakes/apiServer";
import { fakeClock } from "../../../fakes/fakeClock";
import { fakeIo } from "../../../fakes/fakeIo";

const quorate = program(fakeIo().io);

function selected(options, name = "status") {
    const naming = new ClusterNaming();
    naming.select({ parent: quorate, name: () => name, opts: () => ({ cwd: process.cwd(), ...options }) });
    return naming;
}

function printed(options, text, name) {
    const { io, printed } = fakeIo();
    withClusterNamed(io, selected(options, name)).stdout.write(text);
    return printed().out;
}

const FILE = { cluster: "a.yaml", clusterFile: { context: "admin@a" } };
const STACK = { stack: "prod" };
const ALONE = { kubeconfig: "k", context: "c" };

describe("the cluster in printed commands", () => {
    it("is named in a step's lines to paste, which have no backquotes", () => {
        const steps = (options) => `  5. Return them:\n       quorate undrain cp2${options}\n  6. quorate is done`;
        assert.equal(selected(FILE).apply(steps("")), steps(" --cluster a.yaml"));
    });

    for (const [options, written, expected = written] of [
        [FILE, "quorate etcd replace cp2", "quorate etcd replace cp2 --cluster a.yaml"],
        [FILE, "kubectl uncordon w1", "kubectl --context admin@a uncordon w1"],
        [FILE, "quorate discover --save FILE", "quorate discover --save a.yaml --context admin@a"],
        [FILE, "quorate discover > FILE", "quorate discover --context admin@a > FILE"],
        [{ ...FILE, ...ALONE }, "quorate resume", "quorate resume --cluster a.yaml --kubeconfig k --context c"],
        [{ ...STACK, cwd: "/infra" }, "quorate abort", "quorate abort --stack prod --cwd /infra"],
        [STACK, "kubectl get nodes", "kubectl --kubeconfig <(quorate kubeconfig --stack prod) get nodes"],
        [{ ...STACK, ...ALONE }, "quorate kubeconfig --merge", "quorate kubeconfig --merge --stack prod"],
        [{ outputs: "-" }, "quorate status", "quorate status --outputs FILE"],
        [{ context: "-c" }, "quorate doctor", "quorate doctor --context=-c"],
        [ALONE, "quorate status --cluster b.yaml", "quorate status --cluster b.yaml --kubeconfig k --context c"],
        [
            { sshConfig: "my config" },
            "quorate status --cluster a.yaml",
            "quorate status --cluster a.yaml --ssh-config 'my config'",
        ],
        [
            { ...STACK, ssh: "openssh", identity: "/dev/null" },
            "quorate resume",
            "quorate resume --stack prod --ssh openssh --identity /dev/null",
        ],
        [{ ssh: "openssh", sshConfig: "s" }, "quorate discover > FILE", "quorate discover --ssh-config s > FILE"],
        [{ sshConfig: "s" }, "quorate status --ssh-config other"],
        [{ sshConfig: "s" }, "quorate version"],
        [{ sshConfig: "s" }, "kubectl get nodes"],
        [{ identity: "/dev/stdin" }, "quorate status", "quorate status --identity FILE"],
        [{ identity: "the key itself" }, "quorate status", "quorate status --identity FILE"],
        [{ sudoPasswordFile: "the password itself" }, "quorate status"],
        [FILE, "quorate status --stack NAME"],
        [STACK, "pulumi up", "pulumi up --stack prod"],
        [{ ...STACK, cwd: "/infra" }, "pulumi up --replace 'a'", "pulumi up --replace 'a' --stack prod --cwd /infra"],
        [STACK, "pulumi login"],
        [{ outputs: "o.json" }, "pulumi up"],
        [STACK, "quorate init"],
        [STACK, "quorate version"],
        [ALONE, "kubectl config view"],
        [ALONE, "kubectl --kubeconfig /etc/kubernetes/admin.conf get nodes"],
    ]) {
        it(`is \`${expected}\` for ${JSON.stringify(options)}`, () => {
            for (const text of [written, expected])
                assert.equal(printed(options, `run \`${text}\`, then`), `run \`${expected}\`, then`);
        });
    }

    it("is left out where a message only mentions `pulumi up`", () => {
        const text = "it differs from the last `pulumi up`";
        assert.equal(printed(STACK, text), text);
    });

    it("reaches the program as it was selected, whatever its characters", () => {
        for (const context of ['it\'s $(id) \\ "$&"', "a`id`\n'b\\é"]) {
            const [, command] = /^`([^`]*)`$/.exec(printed({ context }, "`kubectl get`"));
            const script = `kubectl() { printf '%s|' "$@"; }; ${command}`;
            assert.equal(
                execFileSync("bash", ["--norc", "-c", script], { encoding: "utf8" }),
                `--context|${context}|get|`,
            );
        }
    });

    it("is, for a stack, the user's context with its server and CA, and no other", () => {
        const directory = mkdtempSync(join(tmpdir(), "quorate-naming-"));
        const KUBECONFIG = join(directory, "config");
        const named = (ca) => {
            writeFileSync(KUBECONFIG, kubeconfigOf("https://a", ca));
            const naming = selected(STACK);
            kubeconfigSource({ naming }, { kubeconfig: kubeconfigOf("https://a", "own") }, { KUBECONFIG });
            return naming.apply("`kubectl get`");
        };
        try {
            assert.equal(named("own"), `\`kubectl --kubeconfig ${KUBECONFIG} --context x get\``);
            assert.equal(named("other"), "`kubectl --kubeconfig <(quorate kubeconfig --stack prod) get`");
        } finally {
            rmSync(directory, { recursive: true });
        }
    });

    it("keeps JSON and YAML valid, and their quotes as they are", () => {
        const value = (command) => ({ findings: [{ next: `run \`${command} get\``, log: ["`kubectl get`"] }] });
        for (const format of ["json", "yaml"]) {
            const options = { context: 'a: "b" #\\', format };
            const expected = value(`kubectl --context 'a: "b" #\\'`);
            const read = format === "json" ? JSON.parse : parse;
            assert.deepEqual(read(printed(options, dataText(value("kubectl"), format))), expected);
            assert.equal(printed(options, dataLine(value("kubectl"), format)), dataLine(expected, format));
        }
    });

    it("is not added to what users and applications wrote, or to a cluster file", () => {
        const theirs = "see `kubectl get pods` and `quorate status`";
        const finding = { subject: "pod", cause: "", evidence: [theirs], log: [theirs], affects: [], next: "" };
        for (const text of [
            pauseText({ by: "ann", until: "noon", reason: theirs }),
            drainedText({ by: "ann", since: "noon", reason: theirs }),
            doctorText([finding], noColours),
        ]) {
            assert.ok(printed(FILE, text).includes(theirs));
            assert.doesNotMatch(printed(FILE, text), /--c/);
        }
        assert.equal(printed(ALONE, `# ${theirs}`, "discover"), `# ${theirs}`);
    });

    it("is added to the lines above a run's table", () => {
        let written = "";
        const write = (text) => (written += text);
        const { stderr } = withClusterNamed(fakeIo({ stderr: { write, draw: write } }).io, selected(STACK));
        liveReporter(emptyView([]), stderr, noColours, fakeClock()).warn("run `quorate status`");
        assert.match(written, /run `quorate status --stack prod`\n/);
    });
});
