import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { isatty } from "node:tty";
import { z } from "zod";
import { Duration } from "../../../../model/duration";
import { parseJson } from "../../../../model/attempt";
import { errorLine, InterruptedError } from "../../../base/errors";
import type { ExecConfig } from "./kubeconfigContext";
import { pluginPath, refuseDeniedPlugin } from "./kuberc";

/** A user's secrets: the Authorization header, and a client certificate with its key in PEM. */
export interface Secrets {
    readonly authorization?: string | undefined;
    readonly cert?: string;
    readonly key?: string;
}

const text = z.string().nullish();
const outputSchema = z.object({
    status: z.object({ token: text, clientCertificateData: text, clientKeyData: text, expirationTimestamp: text }),
});

/** Enough for a login in a browser. */
const TIMEOUT = Duration.seconds(300);
/** After a failure or a rejection, so that concurrent requests cause one more run, and polling does not lock an account. */
const RETRY_MS = 10_000;
/** How long a plugin may still run after a signal. A run that stops needs the API for its rollback. */
const GRACE_MS = 2000;

const plugins = new Map<string, CredentialPlugin>();

/**
 * Returns the process-wide instance of a credential plugin, so that it prompts only once.
 * @param cluster the data that `provideClusterInfo` passes to it
 * @throws ConfigError if kuberc denies it
 */
export function credentialPlugin(exec: ExecConfig, cluster: object): CredentialPlugin {
    return plugins.getOrInsertComputed(JSON.stringify([exec, cluster]), () => {
        refuseDeniedPlugin(exec.command);
        return new CredentialPlugin(exec, cluster);
    });
}

/** Runs a credential plugin as kubectl does, with KUBERNETES_EXEC_INFO and the terminal. */
export class CredentialPlugin {
    #result: Promise<Secrets> | undefined;
    private expiresAt = 0;
    private droppedAt = 0;
    private isRunning = false;

    constructor(
        private readonly exec: ExecConfig,
        private readonly cluster: object,
    ) {}

    /** Discards the credential, so that the next request gets a new one. */
    drop(): void {
        if (Date.now() - this.droppedAt < RETRY_MS) return;
        this.droppedAt = Date.now();
        this.expiresAt = 0;
    }

    /** Runs the plugin unless its last result is still valid. @throws InterruptedError; Error if it has failed */
    current(): Promise<Secrets> {
        if (this.#result !== undefined && (this.isRunning || Date.now() < this.expiresAt)) return this.#result;
        this.isRunning = true;
        this.#result = this.run()
            .catch((error: unknown) => this.fail(error))
            .finally(() => (this.isRunning = false));
        return this.#result;
    }

    private async run(): Promise<Secrets> {
        const { command, args = [], env = [], apiVersion, interactiveMode, provideClusterInfo } = this.exec;
        const interactive = interactiveMode !== "Never" && isatty(0);
        if (interactiveMode === "Always" && !interactive)
            throw new Error("it needs a terminal (interactiveMode: Always); set IfAvailable if it caches its token");
        const path = pluginPath(command);
        if (path === undefined) throw Object.assign(new Error("it is not in PATH"), { code: "ENOENT" });
        const spec = { interactive, ...(provideClusterInfo && { cluster: this.cluster }) };
        const variables = {
            ...process.env,
            ...Object.fromEntries(env.map(({ name, value = "" }) => [name, value])),
            KUBERNETES_EXEC_INFO: JSON.stringify({ kind: "ExecCredential", apiVersion, spec }),
        };
        const stdin = interactive ? "inherit" : "ignore";
        return this.accept(await outputOf(spawn(path, args, { env: variables, stdio: [stdin, "pipe", "inherit"] })));
    }

    private accept(output: string): Secrets {
        const status = parseJson(outputSchema, output)?.status;
        if (status === undefined) throw new Error("it printed no ExecCredential");
        const { token, clientCertificateData: cert, clientKeyData: key, expirationTimestamp } = status;
        if (!token && !(cert && key)) throw new Error("it printed neither a token nor a certificate with its key");
        this.expiresAt = Date.parse(expirationTimestamp ?? "") || Infinity;
        return { authorization: token ? `Bearer ${token}` : undefined, ...(cert && key && { cert, key }) };
    }

    private fail(error: unknown): never {
        this.expiresAt = Date.now() + RETRY_MS;
        if (error instanceof InterruptedError) throw error;
        const { command, installHint } = this.exec;
        const next =
            (error as NodeJS.ErrnoException).code === "ENOENT"
                ? installHint?.replace(/\s+/g, " ") || "install it"
                : "log in with kubectl first, or pass --kubeconfig with a client certificate";
        throw new Error(`the credential plugin ${command} failed: ${errorLine(error)}; ${next}`);
    }
}

/** The plugin outlives neither its timeout, nor a signal by more than the grace period, nor this process. */
async function outputOf(child: ChildProcess): Promise<string> {
    const chunks: Buffer[] = [];
    child.stdout?.on("data", (chunk: Buffer) => chunks.push(chunk));
    const stop = new AbortController();
    const timers = [setTimeout(() => stop.abort(new Error(`no result within ${TIMEOUT}`)), TIMEOUT.milliseconds)];
    const interrupted = new InterruptedError("a signal, while the kubeconfig's credential plugin ran");
    const onSignal = () => void timers.push(setTimeout(() => stop.abort(interrupted), GRACE_MS));
    const kill = () => void child.kill();
    // A first listener would keep the signal from terminating this process.
    const signals = (["SIGINT", "SIGTERM", "SIGHUP"] as const).filter((name) => process.listenerCount(name) > 0);
    for (const name of signals) process.on(name, onSignal);
    process.on("exit", kill);
    try {
        await once(child, "close", { signal: stop.signal });
    } catch (error) {
        kill();
        throw stop.signal.reason ?? error;
    } finally {
        timers.forEach(clearTimeout);
        for (const name of signals) process.off(name, onSignal);
        process.off("exit", kill);
    }
    if (child.exitCode === 0) return Buffer.concat(chunks).toString();
    // Ctrl-C and `systemctl stop` also reach the plugin.
    if (timers.length > 1) throw interrupted;
    throw new Error(child.exitCode === null ? "it was killed" : `it exited with status ${child.exitCode}`);
}
