import { statSync } from "node:fs";
import { Duration } from "../../model/duration";
import { type ClusterInventory, inService } from "../../model/inventory";
import { openSystemSsh } from "../adapters/openssh/systemSsh";
import type { PoolOptions } from "../adapters/ssh/pooledRemote";
import type { Remote, RemoteHost, Tunnels } from "../adapters/ssh/remote";
import { openSsh } from "../adapters/ssh/ssh";
import { SudoPassword, SudoPasswordError } from "../adapters/ssh/sudoPassword";
import { attempt } from "../../model/attempt";
import type { Io } from "../base/io";
import { RefusedError } from "../base/errors";
import { readTextFile } from "../base/textFile";
import { distributionOf } from "../ports/distributions/distribution";
import { sshIdentity } from "./clusterSource";
import type { ClusterOptions } from "./options/commonOptions";
import { usageError } from "./usageError";

/** The options that say how to log in. */
export type RemoteOptions = Pick<
    ClusterOptions,
    "ssh" | "sshConfig" | "identity" | "askSudoPassword" | "sudoPasswordFile" | "explicitTimeout"
> &
    Pick<PoolOptions, "dialTimeout">;

type Open = (pool: PoolOptions) => Remote & Tunnels;

/** sudo checks the password for every command, with a slow hash or a directory server. */
const MIN_TIMEOUT_WITH_PASSWORD = Duration.seconds(15);

/**
 * Opens SSH as the options say. OpenSSH is the default unless quorate has created the cluster. A sudo password is tested on every
 * reachable host of the inventory first.
 * @throws ConfigError; RefusedError if a host rejects the password
 */
export async function openRemote(
    options: RemoteOptions,
    io: Io,
    inventory?: ClusterInventory,
): Promise<Remote & Tunnels> {
    const isPinned = inventory !== undefined && distributionOf(inventory).pinsHosts;
    const client = options.ssh ?? (isPinned && options.sshConfig === undefined ? "builtin" : "openssh");
    const hosts = inventory === undefined ? [] : inService(inventory).hosts;
    const open = client === "builtin" ? builtin(options, io, hosts) : system(options, io);
    const password = await sudoPassword(options, io);
    const sudo = password === undefined ? undefined : new SudoPassword(password);
    const { dialTimeout, explicitTimeout: minTimeout = sudo && MIN_TIMEOUT_WITH_PASSWORD } = options;
    const remote = open({ proxy: inventory?.proxy, dialTimeout, minTimeout, sudo });
    if (sudo !== undefined) await requirePasswordAccepted(remote, hosts);
    return remote;
}

function builtin(options: RemoteOptions, io: Io, hosts: readonly RemoteHost[]): Open {
    const unpinned = hosts.filter(({ ssh }) => ssh.hostKey === undefined).map(({ name }) => name);
    if (unpinned.length > 0)
        throw usageError("--ssh builtin", `needs ssh.hostKey for ${unpinned.join(", ")}; add it, or use --ssh openssh`);
    const identity = sshIdentity(options, io.environment);
    return (pool) => openSsh({ ...pool, identity });
}

function system({ sshConfig: configFile, identity: identityFile }: RemoteOptions, { environment }: Io): Open {
    for (const [option, file] of Object.entries({ "--ssh-config": configFile, "--identity": identityFile })) {
        if (file !== undefined && !isRereadable(file))
            throw usageError(
                option,
                "is not the path of a file; OpenSSH reads it at every connection, so a pipe does not work",
            );
    }
    return (pool) => openSystemSsh({ ...pool, environment, configFile, identityFile });
}

function isRereadable(path: string): boolean {
    return path === "/dev/null" || attempt(() => statSync(path).isFile()) === true;
}

async function sudoPassword(options: RemoteOptions, io: Io): Promise<string | undefined> {
    const { askSudoPassword, sudoPasswordFile } = options;
    if (askSudoPassword === true) {
        const typed = await io.askSecret?.("sudo password: ");
        if (typed === undefined) throw usageError("--ask-sudo-password", "needs a terminal; use --sudo-password-file");
        if (typed === "") throw usageError("--ask-sudo-password", "no password was entered");
        return typed;
    }
    if (sudoPasswordFile === undefined) return undefined;
    const source = "--sudo-password-file";
    if (sudoPasswordFile === "-" && Object.values(options).filter((value) => value === "-").length > 1)
        throw usageError(source, "cannot share standard input with another option; give one of them a file");
    const text = attempt(() => readTextFile(sudoPasswordFile, { source, maxMiB: 1 }));
    if (text === undefined) {
        // The original error quotes the path, which may be the password by mistake.
        throw usageError(source, "cannot be read; give the path of a text file whose first line is the password");
    }
    const [password = ""] = text.split("\n", 1);
    if (password === "") throw usageError(source, "has an empty first line; write the password there");
    return password;
}

/** Other failures are left to the command's own checks: some commands are meant for clusters with hosts that are down. */
async function requirePasswordAccepted(remote: Remote, hosts: readonly RemoteHost[]): Promise<void> {
    const results = await Promise.all(hosts.map((host) => remote.exec(host, "true").catch((error: unknown) => error)));
    const rejecting = new Set(
        results.flatMap((result) => (result instanceof SudoPasswordError ? [result.rejectedOn] : [])),
    );
    if (rejecting.size === 0) return;
    remote.close();
    throw new RefusedError(
        "the login",
        [`sudo on ${[...rejecting].join(", ")} rejected the password, or the user`],
        "nothing was changed; check `sudo true` there, and run the command again",
    );
}
