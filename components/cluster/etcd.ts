import type { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { type ClusterConfig, type HostConfig, etcdHosts } from "../../model/clusterConfig";
import { renderEtcdBootstrap, renderEtcdIdentity, renderEtcdRollingUpdate } from "../../steps/etcd/etcdHostScripts";
import type { HostScript } from "../../steps/hostScript";
import { type ClusterAccess, hostCommand } from "../command/hostCommand";
import { oneAtATime } from "./oneAtATime";

export interface EtcdArgs {
    readonly config: ClusterConfig;
    readonly access: ClusterAccess;
    /** The certificates and keys that etcd hosts need; secret. */
    readonly identity: pulumi.Output<string>;
    /** Names of the hosts that have not joined yet. Only they receive the current value of `identity`. */
    readonly joining: ReadonlySet<string>;
    /** The preparation step of each host, by host name. Every other step on the host waits for it. */
    readonly prepared: ReadonlyMap<string, pulumi.Resource>;
}

/**
 * External etcd. The initial members start in parallel, with a static member list. Members that are added later use the
 * same resources, and join one at a time as learners.
 */
export class Etcd extends pulumi.ComponentResource {
    /** One step for each member, run one at a time. A step is done when its member is a voting member and responds. */
    readonly members: readonly remote.Command[];

    constructor(name: string, args: EtcdArgs, options?: pulumi.ComponentResourceOptions) {
        super("quorate:index:Etcd", name, {}, options);
        const { config, access } = args;
        const hosts = etcdHosts(config);
        const bootstrapped = hosts.map((host) => this.bootstrap(host, args));
        // One membership change at a time (TRAPS 1).
        this.members = oneAtATime(hosts, (host, previous) => {
            const script = (): HostScript => renderEtcdRollingUpdate(config, host);
            const dependsOn = [...bootstrapped, ...previous];
            return hostCommand(`${host.name}-member`, { host, access, script }, { parent: this, dependsOn });
        });
        this.registerOutputs({});
    }

    private bootstrap(host: HostConfig, { config, access, identity, joining, prepared }: EtcdArgs): remote.Command {
        const ready = [prepared.get(host.name)].filter((step) => step !== undefined);
        const identityStep = hostCommand(
            `${host.name}-identity`,
            {
                host,
                access,
                script: () => renderEtcdIdentity(),
                secretInput: identity,
                hasRun: !joining.has(host.name),
            },
            { parent: this, dependsOn: ready },
        );
        return hostCommand(
            `${host.name}-found`,
            { host, access, script: () => renderEtcdBootstrap(config, host) },
            { parent: this, dependsOn: identityStep },
        );
    }
}
