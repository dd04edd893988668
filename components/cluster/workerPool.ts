import type { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import type { ClusterConfig, HostConfig, PoolConfig } from "../../model/clusterConfig";
import { renderWorkerJoin } from "../../steps/workers/joinScript";
import { type ClusterAccess, hostCommand } from "../command/hostCommand";

export interface WorkerPoolArgs {
    readonly hosts: readonly HostConfig[];
    readonly pool: PoolConfig;
    readonly access: ClusterAccess;
    readonly config: ClusterConfig;
    /** A token and the CA's certificate; secret. */
    readonly joinSecret: pulumi.Output<string>;
    /** Names of the hosts that have not joined yet. Only they need the current value of `joinSecret`. */
    readonly joining: ReadonlySet<string>;
    readonly runtimes: ReadonlyMap<string, pulumi.Resource>;
    /** Done when hosts can join. A worker that polled for this itself would keep waiting after a failed bootstrap. */
    readonly formed: pulumi.Resource;
}

/** Workers that share labels and taints. They join and are removed in parallel. */
export class WorkerPool extends pulumi.ComponentResource {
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
