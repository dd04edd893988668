import { type ChildProcess, spawn } from "node:child_process";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import type { Duration } from "../../../model/duration";
import { hostKeyAlgorithms } from "../../../model/hostKey";
import { systemClock } from "../../base/clock";
import { dialAddress, type RemoteHost } from "../ssh/remote";

// Manages an OpenSSH master process (ControlMaster), whose connection all commands to one host share.

/** How the system's `ssh` is run. */
export interface OpenSshSettings {
    readonly environment: NodeJS.ProcessEnv;
    /** In place of ~/.ssh/config. */
    readonly configFile?: string | undefined;
    readonly identityFile?: string | undefined;
}

/**
 * A wrapper script that execs ssh. A second process waits for the end of standard input, which also comes when quorate
 * is killed. It then terminates the process group, including any ProxyCommand, and removes the directory.
 */
const SUPERVISE = `directory=$1; shift
exec 3<&0 </dev/null >/dev/null
(trap '' TERM; read -r _ <&3; kill 0; rm -rf -- "$directory") 2>/dev/null &
exec ssh "$@" 3<&-`;

/** These override the user's configuration. */
const OPTIONS = [
    ...["BatchMode=yes", "ControlMaster=yes", "ControlPersist=no", "ConnectionAttempts=1", "LogLevel=INFO"],
    // Keep-alive probes detect a host that has rebooted without closing the connection.
    ...["ServerAliveInterval=2", "ServerAliveCountMax=7"],
    ...["ClearAllForwardings=yes", "ForwardAgent=no", "ForwardX11=no", "PermitLocalCommand=no", "RemoteCommand=none"],
];
const PINNED_NAME = "quorate-pinned";
/**
 * The time allowed for the login, which is enough to touch a security key. It is added to the dial timeout, which ssh
 * applies only until the host responds.
 */
const LOGIN_MILLISECONDS = 20_000;
const POLL_MILLISECONDS = 10;
/**
 * How long to wait for the last output after ssh has exited. A jump host's own master process may keep standard error
 * open.
 */
const LAST_OUTPUT_MILLISECONDS = 1000;
const KEPT_ERROR_CHARACTERS = 16_384;

/**
 * The arguments of an `ssh` that uses a master's connection. They are safe in a shell. Without the ProxyCommand, ssh would open a
 * connection of its own when the master is gone.
 */
export function clientArguments(socket: string): string[] {
    return ["-F", "/dev/null", "-S", socket, "-o", "ProxyCommand=false", "-o", "BatchMode=yes", "-T", "-e", "none"];
}

/** An `ssh` process that holds the connection to one host. It has its own session, so it gets no Ctrl-C and cannot prompt. */
export class Master {
    readonly socket: string;
    /** Resolves when the process has exited. */
    readonly ended: Promise<void>;
    /** The end of its standard error. */
    errors = "";
    private hasEnded = false;
    private readonly child: ChildProcess;

    /** @param timeout in whole seconds, as ssh requires */
    constructor(
        host: RemoteHost,
        private readonly timeout: Duration,
        { environment, configFile, identityFile }: OpenSshSettings,
        bastion?: Master,
    ) {
        // The path of a socket has about 100 bytes, and ssh expands some characters in it.
        const directory = mkdtempSync(join(/^\/[\w/.-]{1,60}$/.test(tmpdir()) ? tmpdir() : "/tmp", "quorate-ssh-"));
        this.socket = join(directory, "s");
        const { user, port, hostKey } = host.ssh;
        const options = [
            ...OPTIONS,
            `ConnectTimeout=${timeout.milliseconds / 1000}`,
            ...(hostKey === undefined ? [] : pin(hostKey, join(directory, "known_hosts"))),
            ...(bastion ? [`ProxyCommand=ssh ${clientArguments(bastion.socket).join(" ")} -W '[%h]:%p' bastion`] : []),
        ];
        const words = [
            ...["-N", "-T", "-S", this.socket, ...options.flatMap((option) => ["-o", option])],
            ...(configFile === undefined ? [] : ["-F", configFile]),
            ...(identityFile === undefined ? [] : ["-i", identityFile, "-o", "IdentitiesOnly=yes"]),
            ...(user === undefined ? [] : ["-l", user]),
            ...(port === undefined ? [] : ["-p", String(port)]),
            ...["--", dialAddress(host)],
        ];
        this.child = spawn("/bin/sh", ["-c", SUPERVISE, "quorate-ssh", directory, ...words], {
            // BatchMode is not passed on to a jump host's ssh, so keep that from opening a password dialog.
            env: { ...environment, SSH_ASKPASS: "false", SSH_ASKPASS_REQUIRE: "never" },
            stdio: ["pipe", "ignore", "pipe"],
            detached: true,
        });
        this.ended = this.watch(directory).then(() => void (this.hasEnded = true));
    }

    /** Whether the login succeeds. If not, the process has ended, and `errors` says why. */
    async login(): Promise<boolean> {
        const end = systemClock.monotonic() + this.timeout.milliseconds + LOGIN_MILLISECONDS;
        while (!existsSync(this.socket)) {
            if (this.hasEnded) return false;
            if (systemClock.monotonic() > end) {
                this.stop();
                this.errors += "\nthe login did not finish in time\n";
                return false;
            }
            await pause(POLL_MILLISECONDS);
        }
        return true;
    }

    stop(): void {
        this.child.stdin?.destroy();
    }

    private watch(directory: string): Promise<void> {
        const { child } = this;
        child.stdin?.on("error", () => undefined);
        child.stderr?.on("data", (chunk: Buffer) => {
            this.errors = (this.errors + chunk.toString()).slice(-KEPT_ERROR_CHARACTERS);
        });
        return new Promise((resolve) => {
            child.on("close", () => resolve());
            child.on("exit", () => {
                this.stop();
                setTimeout(resolve, LAST_OUTPUT_MILLISECONDS).unref();
            });
            child.on("error", (error) => {
                this.errors += `cannot run ssh: ${error.message}`;
                rmSync(directory, { recursive: true, force: true });
                resolve();
            });
        });
    }
}

/** Writes the key to the file, and returns the options with which ssh trusts nothing else. */
function pin(hostKey: string, file: string): string[] {
    const [type = "", key = ""] = hostKey.trim().split(/\s+/);
    writeFileSync(file, `${PINNED_NAME} ${type} ${key}\n`);
    return [
        ...[`HostKeyAlias=${PINNED_NAME}`, `UserKnownHostsFile=${file}`, "GlobalKnownHostsFile=/dev/null"],
        ...["StrictHostKeyChecking=yes", `HostKeyAlgorithms=${hostKeyAlgorithms(type).join(",")}`],
        ...["CheckHostIP=no", "UpdateHostKeys=no", "VerifyHostKeyDNS=no", "NoHostAuthenticationForLocalhost=no"],
    ];
}
