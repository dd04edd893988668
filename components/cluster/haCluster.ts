import { spawn } from "node:child_process";
import { once } from "node:events";
import { text } from "node:stream/consumers";
import { isDeepStrictEqual } from "node:util";
import * as pulumi from "@pulumi/pulumi";
import { ConfigError } from "../../model/configError";
import { hostsWithRole } from "../../model/hosts";
import { type StackInventory as ClusterInventory, parseInventory } from "../../model/inventory";
import { formedCluster } from "../../steps/machines";
import { reachable } from "../command/quorateCommand";
import { findInputs, resolveInputs, withoutSecrets } from "../inputs";
import { programError } from "../programError";
import { type ClusterOutputs, clusterResources } from "./clusterResources";
import { withWarningsLogged, comparedWith, type HaClusterArgs, reparseArgs, withLogin } from "./settings/clusterArgs";
import { type ClusterSettings, readClusterSettings } from "./settings/config";
import { type HaClusterSettings, refuseOutputsInGraph, resolveSettings } from "./settings/haClusterSettings";
import { anyRecord, componentRecord, requireOneCluster, thisRun, type RecordedOutputs } from "./settings/records";

export type { HaClusterArgs, HaClusterSettings };

/**
 * A whole cluster; one for each stack. Its resources depend on what the last `up` recorded, so they are created asynchronously,
 * once that and the Outputs in the settings are resolved. A preview shows all of them, also when Outputs are unknown.
 */
export class HaCluster extends pulumi.ComponentResource {
    /** Description of the cluster, which `quorate` reads. It is a secret only if one of the settings is. */
    readonly inventory: pulumi.Output<ClusterInventory>;
    /** The admin kubeconfig; a secret. */
    readonly kubeconfig: pulumi.Output<string>;
    /**
     * Constant for the lifetime of the cluster. Pass it as a Kubernetes provider's `clusterIdentifier`, so that a
     * changed kubeconfig does not replace the provider's objects.
     */
    readonly clusterIdentifier: pulumi.Output<string>;

    private readonly created: Promise<ClusterOutputs>;

    /**
     * @param args by default the stack's `quorate:cluster`
     * @throws RunError for a second cluster, and for an Output where a plain value is needed
     */
    constructor(name: string, args?: HaClusterSettings | HaClusterArgs, options?: pulumi.ComponentResourceOptions) {
        validateSynchronously(name, args);
        super("quorate:index:HaCluster", name, {}, options);
        const checked = checkedArgs(this, name, args);
        // `created` reports the error.
        thisRun().cluster = checked.then(knownConfig, () => undefined);
        this.created = checked
            .then((valid) => clusterResources(name, valid, this))
            .catch((error: unknown) => Promise.reject(programError(error)));
        const output = <K extends keyof ClusterOutputs>(key: K): ClusterOutputs[K] =>
            pulumi.output(this.created.then((outputs) => outputs[key])) as unknown as ClusterOutputs[K];
        this.inventory = output("inventory");
        this.kubeconfig = output("kubeconfig");
        this.clusterIdentifier = output("clusterIdentifier");
    }

    /**
     * `dependsOn` awaits this method before it lists the children. The base constructor calls it before `created` is
     * set.
     */
    protected override async initialize(): Promise<void> {
        await Promise.resolve();
        const outputs = { ...(await this.created) };
        const isKnown = (await resolveInputs(findInputs(outputs))).every((output) => output.isKnown);
        // The outputs are unknown if a step was skipped, as with --continue-on-error. The recorded outputs are then
        // kept, as they are when the configuration is refused.
        if (isKnown || pulumi.runtime.isDryRun()) super.registerOutputs(outputs);
    }

    /** Does nothing: a call from the base class or a subclass would replace the recorded outputs. */
    protected override registerOutputs(_?: pulumi.Input<pulumi.Inputs>): void {}
}

/** The configuration, unless more of it is unknown than the machines' addresses and keys. */
function knownConfig({ config, access: { inputs = [] } }: HaClusterArgs) {
    return inputs.every(({ isKnown, host }) => isKnown || host !== undefined) ? config : undefined;
}

function validateSynchronously(name: string, args: HaClusterSettings | HaClusterArgs | undefined): void {
    try {
        requireOneCluster("HaCluster", name);
        if (args !== undefined && !isParsedArgs(args)) refuseOutputsInGraph(args);
    } catch (error) {
        throw programError(error);
    }
}

function isParsedArgs(args: HaClusterSettings | HaClusterArgs): args is HaClusterArgs {
    return "config" in args && "access" in args;
}

async function checkedArgs(
    component: pulumi.Resource,
    name: string,
    args: HaClusterSettings | HaClusterArgs | undefined,
): Promise<HaClusterArgs> {
    if (args !== undefined && isParsedArgs(args)) {
        // `clusterArgs` reads the stack's outputs. They may lack `inventory`, and Pulumi saves them only after the
        // deletions, so after a kill they still list a host that was being removed.
        const own = await componentRecord(component);
        const record = await orAdopted({ ...own, inventory: own.inventory ?? args.recorded }, () => args);
        return isDeepStrictEqual(record.inventory, args.recorded) ? args : reparseArgs(record, args);
    }
    const read = (recorded?: ClusterInventory): ClusterSettings | Promise<ClusterSettings> =>
        args === undefined ? readClusterSettings(recorded) : resolveSettings(name, args, recorded);
    const record = await orAdopted(await anyRecord(component), read);
    const settings = await read(record.inventory);
    try {
        return await withWarningsLogged(await withLogin(comparedWith(record, settings)));
    } catch (error) {
        throw withoutSecrets(error, settings.access.inputs ?? []);
    }
}

/**
 * Names the cluster that a stack without state takes over. It takes consent, because a second stack for the same hosts
 * could destroy them. It is a variable, because it applies to one update.
 */
const ADOPT = "QUORATE_ADOPT";

/**
 * The record of a stack that has lost its state, read from the cluster if {@link ADOPT} asks for that. The update then
 * has the defaults, the checks and the order of any other update of that cluster. Any other record is returned as it is.
 * @param settings the settings, as they are read without a record
 * @throws ConfigError if the variable names another cluster, or the cluster cannot be read
 */
async function orAdopted(
    record: RecordedOutputs,
    settings: () => ClusterSettings | Promise<ClusterSettings>,
): Promise<RecordedOutputs> {
    const wanted = process.env[ADOPT];
    if (!wanted || formedCluster(record.inventory)) return record;
    const { config, access } = await settings();
    if (wanted !== config.name) throw refusal(`is ${wanted}, but this stack's cluster is named ${config.name}`);
    const [key] = await resolveInputs(findInputs([access.privateKey]));
    if ([...(access.inputs ?? []), ...(key ? [key] : [])].some(({ isKnown }) => !isKnown))
        throw refusal("needs settings that are unknown; import the resources that they come from first");
    const request = {
        purpose: "inventory",
        controlPlanes: hostsWithRole(config, "control-plane").map((host) => reachable(host, access)),
        proxy: access.ssh.proxy,
        privateKey: key?.value,
    };
    return { inventory: await readInventory(request), kubeconfig: undefined };
}

/** The request is passed on standard input, because it may hold the private key. */
async function readInventory(request: object): Promise<ClusterInventory> {
    const child = spawn(process.execPath, [require.resolve("quorate/leave")]);
    child.stdin.on("error", () => undefined).end(JSON.stringify(request));
    const [stdout, stderr] = await Promise.all([text(child.stdout), text(child.stderr), once(child, "close")]);
    if (child.exitCode !== 0) throw refusal(stderr.trim().replace(/^quorate: /gm, ""));
    return parseInventory(JSON.parse(Buffer.from(stdout, "base64").toString())) as ClusterInventory;
}

function refusal(message: string): ConfigError {
    return new ConfigError("environment", [{ path: ADOPT, message }]);
}
