import { randomUUID } from "node:crypto";
import type { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { type HostConfig, type PoolConfig, hostsWithRole } from "../../model/clusterConfig";
import { onlyFields } from "../../steps/controlPlane/handedOut";
import type { HostScript } from "../../steps/hostScript";
import { renderWorkerJoin } from "../../steps/workers/joinScript";
import { renderJoinToken, renderWithdrawTokens } from "../../steps/workers/joinTokenScripts";
import { populatedPools } from "../../steps/workers/pools";
import { hostCommand, answer } from "../command/hostCommand";
import type { ControlPlane } from "./controlPlane";
import type { Host } from "./host";
import type { HaClusterArgs } from "./settings/clusterArgs";

interface WorkerPoolArgs extends Pick<HaClusterArgs, "config" | "access" | "joining"> {
    readonly hosts: readonly HostConfig[];
    readonly pool: PoolConfig;
    /** A token and the CA's certificate; secret. Only joining hosts need its current value. */
    readonly joinSecret: pulumi.Output<string>;
    readonly runtimes: ReadonlyMap<string, pulumi.Resource>;
    /** Done when hosts can join. A worker that polled for this itself would keep waiting after a failed bootstrap. */
    readonly formed: pulumi.Resource;
}

/** Workers that share labels and taints. They join and are removed in parallel. */
class WorkerPool extends pulumi.ComponentResource {
    readonly joined: readonly remote.Command[];

    constructor(name: string, args: WorkerPoolArgs, options?: pulumi.ComponentResourceOptions) {
        super("quorate:index:WorkerPool", name, {}, options);
        this.joined = args.hosts.map((host) =>
            hostCommand(
                `${host.name}-joined`,
                {
                    host,
                    access: args.access,
                    script: () => renderWorkerJoin(args.config, host, args.pool),
                    secretInput: args.joinSecret,
                    hasRun: !args.joining.has(host.name),
                },
                {
                    parent: this,
                    dependsOn: [args.formed, args.runtimes.get(host.name)].filter((item) => item !== undefined),
                },
            ),
        );
        this.registerOutputs({});
    }
}

/** Joins new workers with a bootstrap token that is deleted afterwards. Returns the workers' join steps. */
export function joinWorkers(
    name: string,
    { config, access, first, joining }: HaClusterArgs,
    controlPlane: ControlPlane,
    hosts: ReadonlyMap<string, Host>,
    ready: ReadonlyMap<string, pulumi.Resource>,
    options: pulumi.ResourceOptions,
): pulumi.Resource[] {
    const newWorkers = hostsWithRole(config, "worker").filter((host) => joining.has(host.name));
    const needed = newWorkers.length > 0;
    // Each attempt gets a new token, because the previous attempt may have failed a day ago. If no worker has to join,
    // the steps are unchanged and previews do not show them.
    const tokenStep = (step: string, render: (attempt: string) => HostScript, dependsOn: pulumi.Resource[]) => {
        const script = render(needed ? randomUUID() : "");
        return hostCommand(
            `${name}-${step}`,
            { host: first, access, script: () => script, secretOutput: script.output === "own" },
            { ...options, dependsOn, ...(!needed && { ignoreChanges: ["connection", "create", "stdin"] }) },
        );
    };
    const { formed } = controlPlane;
    // Depends on the workers' hosts, so that --target-dependents of a worker's machine includes the token.
    const accepted = newWorkers.flatMap((host) => hosts.get(host.name)?.accepted ?? []);
    const token = tokenStep("join-token", renderJoinToken, [formed, ...accepted]);
    const joinSecret = pulumi
        // The hash is awaited because it fails for a PKI that must not be distributed.
        .all([answer(token), controlPlane.caHash])
        .apply(([text]) => onlyFields(text, ["token", "authority"]));
    const joined = populatedPools(config).flatMap(({ pool, hosts: members }) => {
        const args = { hosts: members, pool, access, config, joinSecret, joining, runtimes: ready, formed };
        return new WorkerPool(`${name}-pool-${pool.name}`, args, options).joined;
    });
    tokenStep("withdraw-tokens", renderWithdrawTokens, [token, ...joined]);
    return joined;
}
