import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { promisify } from "node:util";
import { z } from "zod";
import { ConfigError } from "../../../model/configError";
import { EMPTY_SIDECAR, REMOVE_EMPTY_SIDECARS } from "../../../model/stateBackend";
import { parseInventory, type ClusterInventory } from "../../../model/inventory";

/** What a stack hands to `quorate`. */
export interface StackOutputs {
    readonly inventory: ClusterInventory;
    /** The admin kubeconfig, when it was made with `--show-secrets`. */
    readonly kubeconfig: string | undefined;
    /** Why Pulumi did not show its secrets although it was asked to, with what to do. */
    readonly whyHidden?: string;
}

/** Where the outputs come from. */
export type OutputsSource =
    | { readonly kind: "file"; readonly path: string }
    | { readonly kind: "stack"; readonly stack: string; readonly cwd: string; readonly showSecrets: boolean };

/** What Pulumi writes in place of a secret. */
const MASKED = "[secret]";

const outputsSchema = z.object({ inventory: z.unknown().optional(), kubeconfig: z.string().optional() });

/** @throws ConfigError when the outputs cannot be had or hold no inventory of this version */
export async function readStackOutputs(source: OutputsSource): Promise<StackOutputs> {
    if (source.kind === "file") return parseOutputs(readFile(source.path), `--outputs ${source.path}`);
    const { text, whyHidden } = await askPulumi(source);
    const outputs = parseOutputs(text, `outputs of stack ${source.stack}`);
    return whyHidden === undefined ? outputs : { ...outputs, whyHidden };
}

/** Reads what `pulumi stack output --json` prints. @throws ConfigError */
export function parseOutputs(text: string, subject: string): StackOutputs {
    const { inventory, kubeconfig } = readJson(text, subject);
    if (inventory === undefined) {
        throw configError(
            subject,
            "inventory",
            "is missing; expected the outputs of a quorate cluster stack that is up; run `pulumi up`, or name the cluster's stack",
        );
    }
    return {
        inventory: parseInventory(inventory, subject),
        kubeconfig: kubeconfig === undefined || kubeconfig === MASKED || kubeconfig === "" ? undefined : kubeconfig,
    };
}

function readJson(text: string, subject: string): z.output<typeof outputsSchema> {
    try {
        return outputsSchema.parse(JSON.parse(text));
    } catch {
        throw configError(subject, "(whole)", "is not the JSON that `pulumi stack output --json` prints; make it anew");
    }
}

function readFile(path: string): string {
    try {
        return readFileSync(path, "utf8");
    } catch (error) {
        throw configError(
            `--outputs ${path}`,
            "(file)",
            `cannot be read: ${(error as Error).message}; make it with \`pulumi stack output --json\``,
        );
    }
}

type StackSource = Extract<OutputsSource, { kind: "stack" }>;

/** With a wrong passphrase the outputs still come, with the kubeconfig masked; with none Pulumi shows nothing. */
async function askPulumi(source: StackSource): Promise<{ readonly text: string; readonly whyHidden?: string }> {
    if (source.showSecrets) {
        try {
            return { text: await stackOutput(source, ["--show-secrets"]) };
        } catch (error) {
            return { ...(await askPulumi({ ...source, showSecrets: false })), whyHidden: whatPulumiSays(error) };
        }
    }
    try {
        return { text: await stackOutput(source, []) };
    } catch (error) {
        throw configError(`--stack ${source.stack}`, "--cwd", `pulumi in ${source.cwd} says: ${whatPulumiSays(error)}`);
    }
}

/** What to do about what Pulumi says most often, and about Pulumi that is not there (ENOENT). */
const REMEDIES: readonly (readonly [says: RegExp, next: string])[] = [
    [/passphrase/i, "set PULUMI_CONFIG_PASSPHRASE, or PULUMI_CONFIG_PASSPHRASE_FILE to a file with it"],
    [/ENOENT/, "install Pulumi 3 and put it on the PATH, or write --outputs FILE"],
    [/must be set for login/, "run `pulumi login` with the backend that keeps the stack"],
    [EMPTY_SIDECAR, `a pulumi was killed while it wrote; in the backend's folder, run: ${REMOVE_EMPTY_SIDECARS}`],
    [/no stack named/, "`pulumi stack ls` prints those that there are"],
    [/chdir|fully qualified name/, "write the folder of the Pulumi project after --cwd"],
];

/** Its first error; warnings of newer versions may stand before, usage after it. */
function whatPulumiSays(error: unknown): string {
    const { stderr, message } = error as Error & { stderr?: string };
    const lines = (stderr || message).split("\n").filter((line) => line.trim() !== "");
    const first = (lines.find((line) => line.startsWith("error:")) ?? lines[0] ?? "nothing").trim();
    const [, next] = REMEDIES.find(([says]) => says.test(first)) ?? [];
    return next === undefined ? first : `${first}; ${next}`;
}

async function stackOutput({ stack, cwd }: StackSource, flags: readonly string[]): Promise<string> {
    const args = ["stack", "output", "--json", "--non-interactive", "--stack", stack, "--cwd", cwd, ...flags];
    return (await promisify(execFile)("pulumi", args, { maxBuffer: 64 * 1024 * 1024 })).stdout;
}

function configError(subject: string, path: string, message: string): ConfigError {
    return new ConfigError(subject, [{ path, message }]);
}
