import * as pulumi from "@pulumi/pulumi";
import { attempt } from "../../../model/attempt";
import type { ClusterConfig } from "../../../model/clusterConfig";
import { ConfigError } from "../../../model/configError";
import { type StackInventory, parseInventory } from "../../../model/inventory";

/** The outputs of the last successful `pulumi up`. Both are undefined for a new cluster. */
export interface RecordedOutputs {
    readonly inventory: StackInventory | undefined;
    readonly kubeconfig: string | undefined;
}

type Outputs = Readonly<Record<"inventory" | "kubeconfig", unknown>>;

interface Run {
    outputs?: Promise<Outputs>;
    readonly names: Map<string, string>;
    /** The configuration of the program's HaCluster; undefined if it is invalid, or not known yet. */
    cluster?: Promise<ClusterConfig | undefined>;
}

/** By resource monitor: a process may run several programs, under mocks or the Automation API. */
const runs = new WeakMap<object, Run>();

/** What the running program has declared so far. */
export function thisRun(): Run {
    const monitor: object = pulumi.runtime.getMonitor() ?? {};
    return runs.getOrInsert(monitor, { names: new Map() });
}

/** @throws ConfigError if the program has already declared a cluster, or an HaCluster, with another name */
export function requireOneCluster(kind: "cluster" | "HaCluster", name: string): void {
    const first = thisRun().names.getOrInsert(kind, name);
    if (first === name) return;
    const message = `${name}, but this program already has the ${kind} ${first}; quorate supports one cluster per stack, so create another stack for ${name}`;
    throw new ConfigError("HaCluster", [{ path: "name", message }]);
}

/** From the stack's outputs `inventory` and `kubeconfig`. */
export async function stackRecord(): Promise<RecordedOutputs> {
    return parsed(await stackOutputs());
}

/**
 * Reads the component's own outputs from the Pulumi state, where they stay until it registers new ones. They are
 * available whatever the program exports.
 */
export async function componentRecord(component: pulumi.Resource): Promise<RecordedOutputs> {
    const { invoke, unwrapRpcSecret } = pulumi.runtime;
    const found = (await invoke("pulumi:pulumi:getResource", { urn: component.urn })) as { state?: unknown };
    const state = (unwrapRpcSecret(found.state) ?? {}) as Partial<Outputs>;
    return parsed({ inventory: unwrapRpcSecret(state.inventory), kubeconfig: unwrapRpcSecret(state.kubeconfig) });
}

/**
 * The component's own outputs. If it has none, because it was renamed or moved, the stack's outputs are used, provided
 * that their `inventory` is a quorate inventory.
 */
export async function anyRecord(component: pulumi.Resource): Promise<RecordedOutputs> {
    const [own, outputs] = await Promise.all([componentRecord(component), stackOutputs()]);
    const { inventory } = outputs;
    const isOurs = typeof inventory === "object" && inventory !== null && "schemaVersion" in inventory;
    return own.inventory === undefined && isOurs ? parsed(outputs) : own;
}

function stackOutputs(): Promise<Outputs> {
    const read = async (): Promise<Outputs> => {
        // Pulumi's mocks may not set one.
        const organization = attempt(() => pulumi.getOrganization()) ?? "organization";
        const self = new pulumi.StackReference(`${organization}/${pulumi.getProject()}/${pulumi.getStack()}`);
        const output = async (name: string): Promise<unknown> => {
            const { value, secretValue } = await self.getOutputDetails(name);
            return value ?? secretValue;
        };
        return { inventory: await output("inventory"), kubeconfig: await output("kubeconfig") };
    };
    return (thisRun().outputs ??= read());
}

function parsed({ inventory, kubeconfig }: Outputs): RecordedOutputs {
    return {
        inventory:
            inventory === undefined || inventory === null ? undefined : (parseInventory(inventory) as StackInventory),
        kubeconfig: typeof kubeconfig === "string" ? kubeconfig : undefined,
    };
}
