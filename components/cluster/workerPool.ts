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
    /** Names of the hosts that have still to join: only they need what `joinSecret` is now. */
    readonly joining: ReadonlySet<string>;
    readonly runtimes: ReadonlyMap<string, pulumi.Resource>;
    /** From when on hosts may join; a worker that waited by itself would only outlive a failed founding. */
    readonly formed: pulumi.Resource;
}

/** Workers that share labels and taints; they come and go in parallel. */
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
