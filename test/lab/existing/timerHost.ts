import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { putFile } from "../../../lab/kubeadm/hostShell";
import { run } from "../../../lab/process";
import { shellQuote } from "../../../steps/shellQuote";
import type { ClusterLab } from "../clusterLab";
import { ROUTE } from "../probing";
import { LOAD } from "./runs";

const HOME = "/var/lib/quorate-admin";
const EXAMPLES = path.join(__dirname, "../../../examples/systemd");
const BODY = LOAD[LOAD.indexOf("--probe-body-file") + 1];

/** A shell pattern for the directories of all runs. */
export const RUNS = `${HOME}/.local/state/quorate/*/runs/*`;
/** Options for a run under load. */
export const MEASURED = [...LOAD.map((word) => (word === BODY ? "body.json" : word)), ...ROUTE].join(" ");

/** A machine outside the cluster with the executable, the units, and an unprivileged user who has credentials. */
export class TimerHost {
    /** @param name a spare host with a control plane's share of the CPU, which its prober needs */
    constructor(
        private readonly lab: ClusterLab,
        private readonly name = "cp5",
    ) {}

    /** Installs the executable and the example units by hand. @param directory for the build */
    async create(directory: string): Promise<void> {
        await run("npm", ["run", "build:cli", "--", directory, "--executable"], { cwd: this.lab.checkout });
        await this.powerOn();
        await this.root(`userdel --remove quorate || true
useradd --system --create-home --home-dir ${HOME} --shell /bin/bash quorate
mkdir ${HOME}/.ssh ${HOME}/.kube`);
        await this.copy(builtFile(directory, /^quorate-linux-/), "/var/tmp/quorate");
        for (const name of readdirSync(EXAMPLES).filter((each) => each.startsWith("quorate-")))
            await this.copy(path.join(EXAMPLES, name), "/etc/systemd/system/");
        await this.root("chmod 755 /var/tmp/quorate; cp /var/tmp/quorate /usr/local/bin/; systemctl daemon-reload");
        await this.addCredentials();
    }

    /** Installs the .deb instead. @param directory with the output of `npm run build:cli -- --packages` */
    async createFromPackage(directory: string): Promise<void> {
        await this.powerOn();
        await this.copy(builtFile(directory, /\.deb$/), "/var/tmp/quorate.deb");
        await this.root("apt-get install --yes /var/tmp/quorate.deb");
        await this.addCredentials();
    }

    private async powerOn(): Promise<void> {
        const { status, stderr } = await this.lab.lab("power", this.name, "on");
        assert.equal(status, 0, stderr);
    }

    private async copy(from: string, to: string): Promise<void> {
        const { status, stderr } = await this.lab.copy(from, this.name, to);
        assert.equal(status, 0, stderr);
    }

    private async addCredentials(): Promise<void> {
        const keys = path.join(this.lab.state, "keys");
        await this.copy(this.lab.kubeconfig, `${HOME}/.kube/config`);
        await this.copy(BODY, `${HOME}/body.json`);
        for (const name of ["id_ed25519", "known_hosts"]) await this.copy(path.join(keys, name), `${HOME}/.ssh/`);
        const sshConfig = readFileSync(path.join(keys, "ssh_config"), "utf8").replaceAll(keys, `${HOME}/.ssh`);
        await this.root(`${putFile(`${HOME}/.ssh/config`, sshConfig)}\nchown -R quorate: ${HOME}`);
    }

    async powerOff(): Promise<void> {
        await this.lab.lab("power", this.name, "off");
    }

    /** @throws Error with the output of commands that fail */
    async root(commands: string): Promise<string> {
        const { status, stdout, stderr } = await this.lab.login("root", this.name, `set -e\n${commands}`);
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

function builtFile(directory: string, name: RegExp): string {
    return path.join(
        directory,
        readdirSync(directory).find((each) => name.test(each))!,
    );
}
