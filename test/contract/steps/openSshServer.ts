import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { ensureCached } from "../../../lab/cache";
import { until } from "../../../lab/wait";
import { freePort } from "./freePort";
import { killAndWait } from "./killAndWait";

/** The UID of `daemon`. sshd refuses `nobody`, whose account is locked. */
const USER_ID = 1;
/** The key types that a distribution generates, as `ssh-keygen -A` does. */
export const HOST_KEY_TYPES = ["rsa", "ecdsa", "ed25519"] as const;

/**
 * The directory that contains the distribution's sshd. The package is only unpacked, because installing it would open
 * port 22.
 */
export const sshdRoot = (): Promise<string> => packageRoot("openssh-server", "/usr/sbin/sshd");

/** `/` if the machine has the file, else a directory with the unpacked package and the libraries that the machine lacks. */
export async function packageRoot(name: string, file: string): Promise<string> {
    if (existsSync(file)) return "/";
    const run = (cwd: string, program: string, ...args: string[]) =>
        execFileSync(program, args, { cwd, encoding: "utf8", stdio: "pipe" });
    return ensureCached(`artifacts/${name}-${process.arch}`, async (directory) => {
        const plan = () => run(directory, "apt-get", "install", "--simulate", "--no-install-recommends", name);
        const wanted = new RegExp(`(?<=^Inst )(${name}|lib\\S+)`, "gm");
        const download = () => run(directory, "apt-get", "download", ...(plan().match(wanted) ?? []));
        try {
            download();
        } catch {
            run(directory, "apt-get", "update");
            download();
        }
        for (const each of readdirSync(directory)) run(directory, "dpkg-deb", "--extract", each, ".");
        return Promise.resolve();
    });
}

/** OpenSSH on loopback with the distribution's configuration and its three host keys. One user may use SFTP. */
export class OpenSshServer {
    readonly user = "daemon";

    private constructor(
        private readonly child: ChildProcess,
        private readonly root: string,
        readonly port: number,
    ) {}

    /** @param settings lines that take precedence over the distribution's configuration */
    static async start(settings: readonly string[] = []): Promise<OpenSshServer> {
        const installed = await sshdRoot();
        const root = mkdtempSync(path.join(os.tmpdir(), "quorate-sshd-"));
        for (const name of [...HOST_KEY_TYPES, "client", "stranger"]) {
            const type = HOST_KEY_TYPES.find((each) => each === name) ?? "ed25519";
            execFileSync("ssh-keygen", ["-q", "-t", type, "-N", "", "-f", path.join(root, name)]);
        }
        const port = await freePort();
        // OpenSSH 9.8 split sshd into several binaries, and started to penalize clients that share an address.
        const helpers = Object.entries({ SshdSessionPath: "sshd-session", SshdAuthPath: "sshd-auth" })
            .map(([option, name]) => [option, path.join(installed, "usr/lib/openssh", name)] as const)
            .filter(([, file]) => existsSync(file));
        // The first value of an option counts. These let it run without root and outside of /etc.
        const overrides = [
            `ListenAddress 127.0.0.1:${port}`,
            ...HOST_KEY_TYPES.map((type) => `HostKey ${root}/${type}`),
            `AuthorizedKeysFile ${root}/client.pub`,
            ...["PidFile none", "UsePAM no", "StrictModes no", "Subsystem sftp internal-sftp"],
            ...helpers.map((helper) => helper.join(" ")),
            ...(helpers.length > 0 ? ["PerSourcePenalties no"] : []),
        ];
        const stock = readFileSync(path.join(installed, "usr/share/openssh/sshd_config"), "utf8");
        const config = path.join(root, "sshd_config");
        writeFileSync(config, [...overrides, ...settings, stock.replaceAll(/^(Subsystem|Include).*/gm, "")].join("\n"));
        mkdirSync(path.join(root, "files"));
        execFileSync("chown", ["-R", `${USER_ID}:${USER_ID}`, root]);
        const libraries = path.join(installed, "usr/lib", `${os.machine()}-linux-gnu`);
        const child = spawn(path.join(installed, "usr/sbin/sshd"), ["-D", "-E", `${root}/log`, "-f", config], {
            uid: USER_ID,
            gid: USER_ID,
            env: { LD_LIBRARY_PATH: libraries },
            stdio: "ignore",
        });
        const server = new OpenSshServer(child, root, port);
        await until({
            what: "sshd to listen",
            deadlineMs: 60_000,
            intervalMs: 50,
            observe: () => server.log(),
            satisfied: (log) => log.includes("Server listening"),
            describe: (log) => `exit status ${child.exitCode}: ${log}`,
        });
        return server;
    }

    /** @param type `stranger` for a key that the server does not have */
    hostKey(type: (typeof HOST_KEY_TYPES)[number] | "stranger"): string {
        return readFileSync(path.join(this.root, `${type}.pub`), "utf8").trim();
    }

    get clientKey(): string {
        return readFileSync(path.join(this.root, "client"), "utf8");
    }

    /** The absolute path of a directory that the user may create. */
    directory(name: string): string {
        return path.join(this.root, "files", name);
    }

    log(): string {
        const file = path.join(this.root, "log");
        return existsSync(file) ? readFileSync(file, "utf8") : "";
    }

    async stop(): Promise<void> {
        await killAndWait(this.child);
        rmSync(this.root, { recursive: true, force: true });
    }
}
