import type { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { type ClusterConfig, type HostConfig, etcdHosts } from "../../model/clusterConfig";
import { renderEtcdFound, renderEtcdIdentity, renderEtcdTurn } from "../../steps/etcd/etcdHostScripts";
import type { HostScript } from "../../steps/hostScript";
import { type ClusterAccess, hostCommand } from "../command/hostCommand";

export interface EtcdArgs {
    readonly config: ClusterConfig;
    readonly access: ClusterAccess;
    /** What its hosts are given of the cluster's identity; secret. */
    readonly identity: pulumi.Output<string>;
    /** Names of the hosts that have still to join: only they are given what `identity` is now. */
    readonly joining: ReadonlySet<string>;
    /** From when on there may be anything on a host, by its name. */
    readonly prepared: ReadonlyMap<string, pulumi.Resource>;
}

/**
 * etcd on hosts of its own. Founding members start at the same time with a static list of them all; later ones join one after the
 * other as learners, through the same resources.
 */
export class Etcd extends pulumi.ComponentResource {
    /** Each is a voter and answers, in turn. */
    readonly members: readonly remote.Command[];

    constructor(name: string, args: EtcdArgs, options?: pulumi.ComponentResourceOptions) {
        super("quorate:index:Etcd", name, {}, options);
        const { config, access } = args;
        const hosts = etcdHosts(config);
        const founded = hosts.map((host) => this.found(host, args));
        // One change of membership at a time (TRAPS 1).
        this.members = hosts.reduce<readonly remote.Command[]>((turns, host) => {
            const script = (): HostScript => renderEtcdTurn(config, host);
            const dependsOn = [...founded, ...turns.slice(-1)];
            return [
                ...turns,
                hostCommand(`${host.name}-member`, { host, access, script }, { parent: this, dependsOn }),
            ];
        }, []);
        this.registerOutputs({});
    }

    private found(host: HostConfig, { config, access, identity, joining, prepared }: EtcdArgs): remote.Command {
        const ready = [prepared.get(host.name)].filter((step) => step !== undefined);
        const given = hostCommand(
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
            { host, access, script: () => renderEtcdFound(config, host) },
            { parent: this, dependsOn: given },
        );
    }
}
