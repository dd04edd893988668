import * as kubernetes from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { HaIngress } from "../components/workload/haIngress";
import { HaWorkload } from "../components/workload/haWorkload";
import { VeleroBackups } from "../components/workload/veleroBackups";
import { ConfigError } from "../model/configError";
import { Duration } from "../model/duration";
import { type ClusterInventory, parseInventory } from "../model/inventory";
import { parseWorkloadsConfig } from "../model/workloadsConfig";
import { applicationArgs } from "./application";
import { backupsArgs } from "./backups";
import { proxyWarnings, referenceTo } from "./onCluster";
import type { S3Access } from "./s3Access";
import { skipperArgs } from "./skipper";

/** The stack of what runs on a cluster: an ingress controller, web applications and backups. */
export async function workloadsStack() {
    const config = parseWorkloadsConfig(new pulumi.Config("quorate").requireObject("workloads"));
    const project = { organization: pulumi.getOrganization(), project: pulumi.getProject() };
    const cluster = new pulumi.StackReference(referenceTo(config.cluster, project));
    const inventory = await inventoryOf(cluster, config.cluster);
    for (const warning of proxyWarnings(config, inventory)) void pulumi.log.warn(warning);
    const provider = clusterProvider(cluster.requireOutput("kubeconfig"), inventory);
    const on = { provider };
    const { ingress, ingressClass } = config;
    const skipper =
        ingress.controller === "none"
            ? undefined
            : new HaIngress("skipper", skipperArgs(ingress, ingressClass, inventory, balancerNotices(inventory)), on);
    const applications = config.applications.map(
        (application) => new HaWorkload(application.name, applicationArgs(application, ingressClass), on),
    );
    const { backups } = config;
    if (backups !== undefined) {
        const { secretValue } = await cluster.getOutputDetails("snapshotStores");
        const stores = secretValue as Readonly<Record<string, S3Access>> | undefined;
        const args = backupsArgs({ ...config, backups }, inventory.clusterName, stores);
        const volumePassword = new pulumi.Config("quorate").getSecret("volumePassword");
        new VeleroBackups("velero", { ...args, volumePassword }, on);
    }
    return {
        ingressClass: pulumi.output(skipper?.ingressClassName ?? ingressClass),
        services: pulumi.all(applications.map(({ serviceName }) => serviceName)),
    };
}

/** @throws ConfigError if that stack has not created a cluster yet */
async function inventoryOf(cluster: pulumi.StackReference, name: string): Promise<ClusterInventory> {
    const details = await cluster.getOutputDetails("inventory");
    const value: unknown = details.value ?? details.secretValue;
    if (value !== undefined && value !== null) return parseInventory(value);
    const message = `the stack "${name}" has no inventory; run \`pulumi up --stack ${name}\` first, or write another stack`;
    throw new ConfigError("quorate:workloads", [{ path: "cluster", message }]);
}

/**
 * How long the slowest load balancer takes to detect a failing ingress check; undefined for external load balancers.
 */
function balancerNotices({ loadBalancers }: ClusterInventory): Duration | undefined {
    const times = loadBalancers.flatMap(({ backends }) =>
        backends.filter(({ purpose }) => purpose === "ingress").map(({ noticesWithinMs }) => noticesWithinMs),
    );
    return times.length === 0 ? undefined : Duration.seconds(Math.ceil(Math.max(...times) / 1000));
}

/**
 * The Kubernetes provider for a cluster. Without an identifier, a changed address in the kubeconfig would count as
 * another cluster, and all objects would be recreated.
 */
export function clusterProvider(
    kubeconfig: pulumi.Input<string>,
    { foundingId }: Pick<ClusterInventory, "foundingId">,
): kubernetes.Provider {
    return new kubernetes.Provider("cluster", { kubeconfig, ...(foundingId && { clusterIdentifier: foundingId }) });
}
