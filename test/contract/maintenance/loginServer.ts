import { type ChildProcess, execFileSync, spawn, spawnSync } from "node:child_process";
import {
    chmodSync,
    existsSync,
    mkdirSync,
    mkdtempSync,
    readdirSync,
    readFileSync,
    rmSync,
    writeFileSync,
} from "node:fs";
import os from "node:os";
import path from "node:path";
import { until } from "../../../lab/wait";
import { freePort } from "../steps/freePort";
import { killAndWait } from "../steps/killAndWait";
import { packageRoot, sshdRoot } from "../steps/openSshServer";

/** With characters that shells, printf and `read` treat specially. */
export const SUDO_PASSWORD = ` s3cret '"$(id)\\n%s ü `;

/** The test accounts. `deploy` has passwordless sudo; `admin` and `other` have different passwords. */
const USERS = { root: 0, deploy: 61001, admin: 61002, other: 61003, sshd: 61004 };

/** The size of one failure in a file of pam_faillock. */
const TALLY_BYTES = 64;

/** The directories that contain the distribution's sshd and sudo. */
export async function loginPrograms(): Promise<string[]> {
    return [await sshdRoot(), await packageRoot("sudo", "/usr/bin/sudo")];
}

/** The real sshd, sudo and PAM on loopback, with accounts that exist only in their mount namespace. Needs root. */
export class LoginServer {
    private child: ChildProcess | undefined;

    private constructor(
        readonly directory: string,
        readonly port: number,
    ) {}

    /**
     * Starts sshd. It accepts the key `client`, and user certificates signed by `ca`, which also signs the host key.
     */
    static async start({ sshd = "", sudoers = "" } = {}): Promise<LoginServer> {
        const server = new LoginServer(mkdtempSync(path.join(os.tmpdir(), "quorate-login-")), await freePort());
        chmodSync(server.directory, 0o755);
        for (const name of ["host", "client", "ca", "certified"])
            execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", server.file(name)]);
        server.sign("host", "-h");
        server.writeSystem(sshd, sudoers);
        await server.listen();
        return server;
    }

    file(name: string): string {
        return path.join(this.directory, name);
    }

    /** Reads one of the server's files; returns an empty string if it is missing. */
    read(name: string): string {
        return existsSync(this.file(name)) ? readFileSync(this.file(name), "utf8").trim() : "";
    }

    /** Writes NAME-cert.pub. */
    sign(name: string, ...options: string[]): void {
        execFileSync("ssh-keygen", ["-q", "-s", this.file("ca"), "-I", name, ...options, this.file(`${name}.pub`)]);
    }

    /** The failures that pam_faillock has counted since the last call, once every sudo has exited. */
    async takeFailures(): Promise<number> {
        await until({
            what: "sudo to exit",
            deadlineMs: 60_000,
            observe: () =>
                spawnSync("pgrep", ["--ns", String(this.child?.pid), "--nslist", "mnt", "-x", "sudo"]).status,
            satisfied: (status) => status === 1,
            describe: String,
        });
        const tallies = readdirSync(this.file("faillock")).map((user) => this.file(`faillock/${user}`));
        const bytes = tallies.reduce((sum, file) => sum + readFileSync(file).length, 0);
        for (const file of tallies) rmSync(file);
        return bytes / TALLY_BYTES;
    }

    async stop(): Promise<void> {
        await killAndWait(this.child);
        rmSync(this.directory, { recursive: true, force: true });
    }

    private writeSystem(sshd: string, sudoers: string): void {
        const hash = (input: string) =>
            execFileSync("openssl", ["passwd", "-6", "-stdin"], { input }).toString().trim();
        const hashes: Record<string, string> = { admin: hash(SUDO_PASSWORD), other: hash("another") };
        const lines = (line: (name: string, id: number) => string) =>
            Object.entries(USERS)
                .map(([name, id]) => `${line(name, id)}\n`)
                .join("");
        const files = {
            "etc/passwd": lines((name, id) => `${name}:x:${id}:${id}::${this.directory}:/bin/sh`),
            "etc/group": lines((name, id) => `${name}:x:${id}:`),
            "etc/shadow": lines((name) => `${name}:${hashes[name] ?? "*"}:20000::::::`),
            "etc/pam.d/sudo": `auth sufficient pam_unix.so nodelay
auth [default=die] pam_faillock.so authfail nodelay dir=${this.file("faillock")}
account required pam_permit.so
session required pam_permit.so\n`,
            "etc/sudoers": `Defaults !fqdn, !lecture, !syslog, timestamp_timeout=0, loglinelen=0, logfile=${this.file("sudo.log")}
${sudoers}
deploy ALL=(ALL) NOPASSWD: ALL
admin,other ALL=(ALL) ALL\n`,
            "etc/hosts": `127.0.0.1 localhost ${os.hostname()}\n`,
            sshd_config: `ListenAddress 127.0.0.1:${this.port}
HostKey ${this.file("host")}
HostCertificate ${this.file("host-cert.pub")}
TrustedUserCAKeys ${this.file("ca.pub")}
AuthorizedKeysFile ${this.file("client.pub")}
AuthenticationMethods publickey
PermitOpen 127.0.0.1:*
${sshd}
PidFile none
StrictModes no
LogLevel VERBOSE\n`,
        };
        mkdirSync(this.file("etc/pam.d"), { recursive: true });
        for (const name of ["usr", "faillock"]) mkdirSync(this.file(name));
        for (const [name, text] of Object.entries(files)) writeFileSync(this.file(name), text, { mode: 0o444 });
    }

    private async listen(): Promise<void> {
        const roots = [...new Set([this.directory, ...(await loginPrograms()), "/"])];
        const overlay = (name: string) =>
            `mount -t overlay -o lowerdir=${roots.map((root) => path.join(root, name)).join(":")} overlay /${name}`;
        // Since 9.8, sshd penalizes clients that share an address.
        const script = `${overlay("etc")}; ${overlay("usr")}; mount -t tmpfs -o mode=755 tmpfs /run; mkdir /run/sshd
            [ ! -e /usr/lib/openssh/sshd-session ] || set -- -o PerSourcePenalties=no
            exec /usr/sbin/sshd -D -E ${this.file("log")} -f ${this.file("sshd_config")} "$@"`;
        const child = spawn("unshare", ["--mount", "sh", "-ec", script], { stdio: ["ignore", "ignore", "inherit"] });
        this.child = child;
        await until({
            what: "sshd to listen",
            deadlineMs: 60_000,
            observe: () => this.read("log"),
            satisfied: (log) => log.includes("Server listening") || child.exitCode !== null,
            describe: (log) => log,
        });
        if (child.exitCode !== null) throw new Error(`sshd exited with ${child.exitCode}: ${this.read("log")}`);
    }
}
