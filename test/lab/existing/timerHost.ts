import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { putFile } from "../../../lab/kubeadm/hostShell";
import { run } from "../../../lab/process";
import { shellQuote } from "../../../steps/shellQuote";
import type { ClusterLab } from "../clusterLab";
import { ROUTE } from "../probing";
import { LOAD } from "./runs";

/** A spare host with a control plane's share of the CPU, which its prober needs. */
const HOST = "cp5";
const HOME = "/home/quorate";
const EXAMPLES = path.join(__dirname, "../../../examples/systemd");
const BODY = LOAD[LOAD.indexOf("--probe-body-file") + 1];

/** A shell pattern for the directories of all runs. */
export const RUNS = `${HOME}/.local/state/quorate/*/runs/*`;
/** Options for a run under load. */
export const MEASURED = [...LOAD.map((word) => (word === BODY ? "body.json" : word)), ...ROUTE].join(" ");

/** A machine outside the cluster with the executable, the example units, and an unprivileged user who has credentials. */
export class TimerHost {
    constructor(private readonly lab: ClusterLab) {}

    /** @param directory for the build */
    async create(directory: string): Promise<void> {
        await run("npm", ["run", "build:cli", "--", directory, "--executable"], { cwd: this.lab.checkout });
        const { status, stderr } = await this.lab.lab("power", HOST, "on");
        assert.equal(status, 0, stderr);
        await this.root(`userdel --remove quorate || true
useradd --system --create-home --shell /bin/bash quorate
mkdir ${HOME}/.ssh ${HOME}/.kube`);
        const keys = path.join(this.lab.state, "keys");
        const executable = readdirSync(directory).find((name) => name.startsWith("quorate-linux-"))!;
        for (const [from, to] of [
            [path.join(directory, executable), "/var/tmp/quorate"],
            [this.lab.kubeconfig, `${HOME}/.kube/config`],
            [BODY, `${HOME}/body.json`],
            ...["id_ed25519", "known_hosts"].map((name) => [path.join(keys, name), `${HOME}/.ssh/`]),
            ...readdirSync(EXAMPLES)
                .filter((name) => name.startsWith("quorate-"))
                .map((name) => [path.join(EXAMPLES, name), "/etc/systemd/system/"]),
        ]) {
            const copied = await this.lab.copy(from, HOST, to);
            assert.equal(copied.status, 0, copied.stderr);
        }
        const sshConfig = readFileSync(path.join(keys, "ssh_config"), "utf8").replaceAll(keys, `${HOME}/.ssh`);
        await this.root(`${putFile(`${HOME}/.ssh/config`, sshConfig)}
chown -R quorate: ${HOME}
chmod 755 /var/tmp/quorate
cp /var/tmp/quorate /usr/local/bin/
systemctl daemon-reload`);
    }

    async powerOff(): Promise<void> {
        await this.lab.lab("power", HOST, "off");
    }

    /** @throws Error with the output of commands that fail */
    async root(commands: string): Promise<string> {
        const { status, stdout, stderr } = await this.lab.login("root", HOST, `set -e\n${commands}`);
        assert.equal(status, 0, `${commands}\n${stderr}${stdout}`);
        return stdout.trim();
    }

    /** Runs commands as the unprivileged user, in the home directory. */
    user(commands: string): Promise<string> {
        return this.root(
            `cd ${HOME}; runuser -u quorate -- env -i HOME=${HOME} PATH=/usr/local/bin:/usr/bin QUORATE_CLUSTER=cluster.yaml bash -ec ${shellQuote(commands)}`,
        );
    }

    /** Writes the example's environment file, with these variables changed. */
    async configure(variables: Readonly<Record<string, string>>): Promise<void> {
        const lines = Object.entries(variables).map(([name, value]) => `${name}="${value}"\n`);
        await this.root(
            putFile("/etc/quorate.env", readFileSync(path.join(EXAMPLES, "quorate.env"), "utf8") + lines.join("")),
        );
    }

    /** Starts a service, or joins the start in progress, and asserts how it exits. */
    async invoke(unit: string, expected = 0): Promise<void> {
        const failure = `{ echo failed; systemctl show --value -p ExecMainStatus ${unit}; }`;
        const result = await this.root(`systemctl reset-failed; systemctl start ${unit} || ${failure}`);
        assert.equal(result, expected === 0 ? "" : `failed\n${expected}`, await this.log(unit));
    }

    /** Polls on the host until the command succeeds. */
    async until(command: string): Promise<void> {
        const loop = shellQuote(`until ${command}; do sleep 0.3; done`);
        await this.root(`timeout 300 bash -c ${loop} || { journalctl -n 80 -o cat -u 'quorate-*'; false; }`);
    }

    /** Asserts that so many runs were measured, and that no request failed. */
    async assertNoFailedRequest(runs: number): Promise<void> {
        const filter =
            "map([.targets[] | select(.counted)] | { sent: (map(.sent) | add), failed: (map(.failed) | add) })";
        const counts = await this.root(`jq -cs '${filter}' ${RUNS}/availability/report.json`);
        console.log(`      ${counts}`);
        assert.deepEqual(
            JSON.parse(counts).map(({ sent, failed }) => sent > 100 && failed === 0),
            Array(runs).fill(true),
        );
    }

    private log(unit: string): Promise<string> {
        return this.root(`journalctl -n 80 -o cat -u ${unit} || true`);
    }
}
