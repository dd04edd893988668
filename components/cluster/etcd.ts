import type { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { type HostConfig, etcdHosts } from "../../model/clusterConfig";
import { renderEtcdBootstrap, renderEtcdIdentity, renderEtcdRollingUpdate } from "../../steps/etcd/etcdHostScripts";
import type { HostScript } from "../../steps/hostScript";
import { hostCommand } from "../command/hostCommand";
import type { Host } from "./host";
import { oneAtATime } from "./oneAtATime";
import type { HaClusterArgs } from "./settings/clusterArgs";

export interface EtcdArgs extends Pick<HaClusterArgs, "config" | "access" | "joining"> {
    /** The certificates and keys that etcd hosts need; secret. Only joining hosts receive its current value. */
    readonly identity: pulumi.Output<string>;
    readonly hosts: ReadonlyMap<string, Host>;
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

    private bootstrap(host: HostConfig, { config, access, identity, joining, hosts }: EtcdArgs): remote.Command {
        const ready = [hosts.get(host.name)?.prepared].filter((step) => step !== undefined);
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
