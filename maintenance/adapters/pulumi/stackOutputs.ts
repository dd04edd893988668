import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { z } from "zod";
import { ConfigError } from "../../../model/configError";
import { EMPTY_SIDECAR, REMOVE_EMPTY_SIDECARS } from "../../../model/stateBackend";
import { parseInventory, type ClusterInventory } from "../../../model/inventory";
import { parseJson } from "../../../model/attempt";
import { readTextFile } from "../../base/textFile";

/** The outputs of a stack that `quorate` uses. */
export interface StackOutputs {
    readonly inventory: ClusterInventory;
    /** The admin kubeconfig, if the outputs were read with `--show-secrets`. */
    readonly kubeconfig: string | undefined;
    /** Why Pulumi did not show its secrets although it was asked to, with what to do. */
    readonly whyHidden?: string;
    /** The kubeconfig context that a cluster file names. */
    readonly context?: string | undefined;
}

/** Where the outputs come from. */
export type OutputsSource =
    | { readonly kind: "file"; readonly path: string }
    | { readonly kind: "cluster"; readonly outputs: StackOutputs }
    | { readonly kind: "stack"; readonly stack: string; readonly cwd: string; readonly showSecrets: boolean };

/** What Pulumi writes in place of a secret. */
const MASKED = "[secret]";

/** Lenient about the encoding, because the stack's other outputs do not concern quorate. */
const OUTPUTS_FILE = {
    source: "--outputs",
    maxMiB: 64,
    lenient: true,
    remedy: "create it with `pulumi stack output --json`",
};

const outputsSchema = z.object({ inventory: z.unknown().optional(), kubeconfig: z.string().optional() });

const stacksSchema = z.array(z.object({ name: z.string() }));
const inventorySchema = z.object({ schemaVersion: z.number() });

const properties = z.record(z.string(), z.unknown()).optional();
const resourceSchema = z.object({
    urn: z.string().default(""),
    type: z.string(),
    inputs: properties,
    outputs: properties,
});
const stateSchema = z.object({ deployment: z.object({ resources: z.array(resourceSchema).optional() }) });
/** A secret in Pulumi's state, by its signature. */
const secretSchema = z.object({ "4dabf18193072939515e22adb298388d": z.string(), plaintext: z.string().optional() });

const NOT_INSTALLED = "was not found; install Pulumi 3 and put it on the PATH, or pass --outputs FILE";
const SET_PASSPHRASE = "set PULUMI_CONFIG_PASSPHRASE, or PULUMI_CONFIG_PASSPHRASE_FILE to a file with it";

/** @throws ConfigError if the outputs cannot be read, or hold no inventory of this version */
export async function readStackOutputs(source: OutputsSource): Promise<StackOutputs> {
    if (source.kind === "cluster") return source.outputs;
    if (source.kind === "file")
        return parseOutputs(readTextFile(source.path, OUTPUTS_FILE), `--outputs ${source.path}`);
    const { text, whyHidden } = await readOutputsFromPulumi(source);
    const subject = `outputs of stack ${source.stack}`;
    const { inventory, kubeconfig } = readJson(text, subject);
    const isExported =
        inventorySchema.safeParse(inventory).success &&
        (kubeconfig !== undefined || !source.showSecrets || whyHidden !== undefined);
    const outputs = parseOutputs((isExported ? undefined : await componentOutputs(source)) ?? text, subject);
    return whyHidden === undefined ? outputs : { ...outputs, whyHidden };
}

/** HaCluster's own outputs as JSON, for a program that does not export them; undefined when the state has none to show. */
async function componentOutputs(source: StackSource): Promise<string | undefined> {
    const state = await pulumiStack(source, ["export"], ["--show-secrets"])
        .catch(() => pulumiStack(source, ["export"]))
        .catch(() => "");
    const resources = parseJson(stateSchema, state)?.deployment.resources ?? [];
    const outputs = resources.find(({ type }) => type === "quorate:index:HaCluster")?.outputs ?? {};
    const [inventory, kubeconfig] = [outputs["inventory"], outputs["kubeconfig"]].map((value) => {
        const secret = secretSchema.safeParse(value).data;
        return secret === undefined ? value : (JSON.parse(secret.plaintext ?? `"${MASKED}"`) as unknown);
    });
    if (inventory === MASKED)
        throw configError(
            `--stack ${source.stack}`,
            "inventory",
            `is a secret that Pulumi cannot decrypt; ${SET_PASSPHRASE}`,
        );
    return inventory === undefined
        ? undefined
        : JSON.stringify({ inventory, kubeconfig: source.showSecrets ? kubeconfig : undefined });
}

/** The names of a stack's Kubernetes providers that take a changed kubeconfig for another cluster. @throws the error of `pulumi` */
export async function unidentifiedProviders(source: Pick<StackSource, "stack" | "cwd">): Promise<string[]> {
    const state = parseJson(stateSchema, await pulumiStack(source, ["export"]));
    if (state === undefined) throw new Error("`pulumi stack export` printed no state");
    return (state.deployment.resources ?? [])
        .filter(({ type }) => type === "pulumi:providers:kubernetes")
        .filter(({ inputs = {} }) => inputs["kubeconfig"] && !inputs["clusterIdentifier"])
        .map(({ urn }) => urn.replace(/.*::/, ""));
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
    if (JSON.stringify(inventory).includes("\uFFFD")) {
        throw configError(subject, "inventory", "is not valid UTF-8; save the outputs as UTF-8 or UTF-16");
    }
    return {
        inventory: parseInventory(inventory, subject),
        kubeconfig: kubeconfig === undefined || kubeconfig === MASKED || kubeconfig === "" ? undefined : kubeconfig,
    };
}

function readJson(text: string, subject: string): z.output<typeof outputsSchema> {
    const outputs = parseJson(outputsSchema, text);
    if (outputs === undefined) throw configError(subject, "(whole)", whyNotJson(text.trim()));
    return outputs;
}

/** Without the parser's message, which quotes the text, and the text may hold the kubeconfig. */
function whyNotJson(text: string): string {
    const command = "`pulumi stack output --json`";
    if (text === "") return `is empty; check that ${command} succeeds, and save its output again`;
    if (/^kind: ClusterFile$/m.test(text)) return "is a cluster file; pass it with --cluster";
    if (text.startsWith("Current stack outputs")) return "is the table of `pulumi stack output`; add --json";
    if (text.startsWith("{")) return `is truncated or damaged; save the output of ${command} again`;
    if (/^\{/m.test(text)) return `has other text before the JSON; save only the standard output of ${command}`;
    return `is not the JSON that ${command} prints; save the output of that command`;
}

type StackSource = Extract<OutputsSource, { kind: "stack" }>;

/**
 * With a wrong passphrase, Pulumi still prints the outputs, with the kubeconfig masked. Without any, it prints nothing.
 */
async function readOutputsFromPulumi(
    source: StackSource,
): Promise<{ readonly text: string; readonly whyHidden?: string }> {
    if (source.showSecrets) {
        try {
            return { text: await pulumiStack(source, ["output", "--json"], ["--show-secrets"]) };
        } catch (error) {
            return {
                ...(await readOutputsFromPulumi({ ...source, showSecrets: false })),
                whyHidden: pulumiErrorText(error),
            };
        }
    }
    try {
        return { text: await pulumiStack(source, ["output", "--json"]) };
    } catch (error) {
        const subject = `--stack ${source.stack}`;
        if ((error as NodeJS.ErrnoException).code === "ENOENT") throw configError(subject, "pulumi", NOT_INSTALLED);
        throw configError(subject, "--cwd", `pulumi in ${source.cwd} failed: ${pulumiErrorText(error)}`);
    }
}

/** Advice for Pulumi's most common errors. */
const REMEDIES: readonly (readonly [pattern: RegExp, next: string])[] = [
    [/passphrase/i, SET_PASSPHRASE],
    [/must be set for login/, "run `pulumi login` with the backend that stores the stack"],
    [
        EMPTY_SIDECAR,
        `Pulumi was killed while writing its state; in the backend's directory, run: ${REMOVE_EMPTY_SIDECARS}`,
    ],
    [/no stack named/, "list the stacks with `pulumi stack ls`"],
    [/chdir|fully qualified name/, "pass the directory of the Pulumi project with --cwd"],
];

/** Pulumi's first error, with advice. Notices about newer versions may precede it, and usage text may follow. */
export function pulumiErrorText(error: unknown): string {
    const { stderr, message } = error as Error & { stderr?: string };
    const lines = (stderr || message).split("\n").filter((line) => line.trim() !== "");
    const first = (lines.find((line) => line.startsWith("error:")) ?? lines[0] ?? "nothing").trim();
    const [, next] = REMEDIES.find(([pattern]) => pattern.test(first)) ?? [];
    return next === undefined ? first : `${first}; ${next}`;
}

/** The names of a project's stacks. @throws the error of `pulumi`, for {@link pulumiErrorText} */
export async function stackNames(cwd: string): Promise<string[]> {
    const listed: unknown = JSON.parse(await pulumi(["stack", "ls", "--json", "--non-interactive", "--cwd", cwd]));
    return stacksSchema.parse(listed).map(({ name }) => name);
}

/** What `pulumi stack` prints. @throws the error of `pulumi`, for {@link pulumiErrorText} */
export function pulumiStack(
    { stack, cwd }: Pick<StackSource, "stack" | "cwd">,
    words: readonly string[],
    flags: readonly string[] = [],
): Promise<string> {
    return pulumi(["stack", ...words, "--non-interactive", "--stack", stack, "--cwd", cwd, ...flags]);
}

async function pulumi(args: readonly string[]): Promise<string> {
    return (await promisify(execFile)("pulumi", args, { maxBuffer: 256 * 1024 * 1024 })).stdout;
}

function configError(subject: string, path: string, message: string): ConfigError {
    return new ConfigError(subject, [{ path, message }]);
}
