import type * as pulumi from "@pulumi/pulumi";
import type { HostConfig } from "../../model/clusterConfig";

/** Creates a step for each host. `previous` has the step of the host before it, and is empty for the first host. */
export function oneAtATime<Step extends pulumi.Resource>(
    hosts: readonly HostConfig[],
    create: (host: HostConfig, previous: pulumi.Resource[]) => Step,
): Step[] {
    const steps: Step[] = [];
    for (const host of hosts) steps.push(create(host, steps.slice(-1)));
    return steps;
}
