import { spawn, type SpawnOptions, spawnSync } from "node:child_process";
import { once } from "node:events";
import type { RequestOptions } from "node:https";
import { resolve } from "node:path";
import { isatty } from "node:tty";
import { z } from "zod";
import { Duration } from "../../../model/duration";
import { errorLine } from "../../base/errorLine";

/** A user's `exec` in a kubeconfig. */
export interface ExecConfig {
    readonly command: string;
    readonly apiVersion?: string;
    readonly args?: readonly string[] | null;
    readonly env?: readonly { readonly name: string; readonly value: string }[] | null;
    readonly installHint?: string;
    readonly interactiveMode?: string;
    readonly provideClusterInfo?: boolean;
}

const text = z.string().nullish();
const outputSchema = z.object({
    status: z.object({ token: text, clientCertificateData: text, clientKeyData: text, expirationTimestamp: text }),
});
type Credential = z.output<typeof outputSchema>["status"];

/** Enough for a login in a browser. */
const TIMEOUT = Duration.seconds(300);
/** After a failure or a rejection, so that concurrent requests cause one more run, and polling does not lock an account. */
const RETRY_MS = 10_000;

const plugins = new Map<string, CredentialPlugin>();

/**
 * Returns the process-wide instance of a credential plugin, so that it prompts only once.
 * @param cluster the data that `provideClusterInfo` passes to it
 * @param directory the kubeconfig's directory
 */
export function credentialPlugin(exec: ExecConfig, cluster: object, directory = ""): CredentialPlugin {
    const command = exec.command.includes("/") ? resolve(directory, exec.command) : exec.command;
    const key = JSON.stringify([command, exec, cluster]);
    const plugin = plugins.get(key) ?? new CredentialPlugin({ ...exec, command }, cluster);
    plugins.set(key, plugin);
    return plugin;
}

/** Runs a credential plugin as kubectl does. The Kubernetes client passes it neither KUBERNETES_EXEC_INFO nor the terminal. */
export class CredentialPlugin {
    #result: Credential | Error | undefined;
    private expiresAt = 0;
    private droppedAt = 0;
    private renewal: Promise<void> | undefined;

    constructor(
        private readonly exec: ExecConfig,
        private readonly cluster: object,
    ) {}

    /** The first run blocks, so that a prompt counts against no request's timeout. Requests report its failure. */
    login(): void {
        if (this.#result !== undefined) return;
        try {
            const [command, args, options] = this.invocation();
            const { error, status, stdout } = spawnSync(command, args, { ...options, timeout: TIMEOUT.milliseconds });
            if (error !== undefined) throw error;
            this.accept(status, String(stdout));
        } catch (error) {
            this.fail(error);
        }
    }

    /** Discards the credential, so that the next request gets a new one. */
    drop(): void {
        if (Date.now() - this.droppedAt < RETRY_MS) return;
        this.droppedAt = Date.now();
        this.expiresAt = 0;
    }

    /** Adds the credential to a request. @throws if the plugin has failed */
    async apply(options: Pick<RequestOptions, "cert" | "key" | "headers">): Promise<void> {
        if (Date.now() >= this.expiresAt)
            await (this.renewal ??= this.renew().finally(() => (this.renewal = undefined)));
        if (this.#result instanceof Error) throw this.#result;
        const { token, clientCertificateData: cert, clientKeyData: key } = this.#result ?? {};
        if (cert && key) Object.assign(options, { cert, key });
        if (token) Object.assign((options.headers ??= {}), { Authorization: `Bearer ${token}` });
    }

    private async renew(): Promise<void> {
        try {
            const [command, args, options] = this.invocation();
            // The timer of `timeout` would keep this process alive after a failed spawn.
            const child = spawn(command, args, { ...options, signal: AbortSignal.timeout(TIMEOUT.milliseconds) });
            let output = "";
            child.on("error", () => undefined).stdout?.on("data", (chunk: Buffer) => (output += chunk.toString()));
            await once(child, "close");
            this.accept(child.exitCode, output);
        } catch (error) {
            this.fail(error);
        }
    }

    private invocation(): [string, readonly string[], SpawnOptions] {
        const { command, args, env, apiVersion, interactiveMode, provideClusterInfo } = this.exec;
        const interactive = interactiveMode !== "Never" && isatty(0);
        if (interactiveMode === "Always" && !interactive)
            throw new Error("it needs a terminal (interactiveMode: Always); set IfAvailable if it caches its token");
        const spec = { interactive, ...(provideClusterInfo && { cluster: this.cluster }) };
        const variables = {
            ...process.env,
            ...Object.fromEntries((env ?? []).map(({ name, value }) => [name, value])),
            KUBERNETES_EXEC_INFO: JSON.stringify({ kind: "ExecCredential", apiVersion, spec }),
        };
        const stdin = interactive ? "inherit" : "ignore";
        return [command, args ?? [], { env: variables, stdio: [stdin, "pipe", "inherit"] }];
    }

    private accept(status: number | null, output: string): void {
        if (status !== 0) throw new Error(status === null ? "it was killed" : `it exited with status ${status}`);
        try {
            this.#result = outputSchema.parse(JSON.parse(output)).status;
        } catch {
            // The parser's message would quote the token.
            throw new Error("it printed no ExecCredential");
        }
        this.expiresAt = Date.parse(this.#result.expirationTimestamp ?? "") || Infinity;
    }

    private fail(error: unknown): void {
        const { command, installHint } = this.exec;
        const next =
            (error as NodeJS.ErrnoException).code === "ENOENT"
                ? installHint?.replace(/\s+/g, " ") || "install it"
                : "log in with kubectl first, or pass --kubeconfig with a client certificate";
        this.#result = new Error(`the credential plugin ${command} failed: ${errorLine(error)}; ${next}`);
        this.expiresAt = Date.now() + RETRY_MS;
    }
}
