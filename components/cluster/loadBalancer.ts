import type { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import type { ClusterConfig, HostConfig } from "../../model/clusterConfig";
import { renderLoadBalancer } from "../../steps/loadBalancer/loadBalancerScript";
import { renderTakeCertificates } from "../../steps/loadBalancer/balancerCertificates";
import { type ClusterAccess, hostCommand } from "../command/hostCommand";

export interface LoadBalancerArgs {
    readonly host: HostConfig;
    readonly access: ClusterAccess;
    readonly config: ClusterConfig;
    /** For Pound, which ends TLS; a secret. */
    readonly certificates?: pulumi.Output<string> | undefined;
}

/** HAProxy with keepalived on one host, and Pound before it where that is configured. Balancers must depend on each other in turn, so that one is changed at a time. */
export class LoadBalancer extends pulumi.ComponentResource {
    readonly ready: remote.Command;

    constructor(name: string, args: LoadBalancerArgs, options?: pulumi.ComponentResourceOptions) {
        super("quorate:index:LoadBalancer", name, {}, options);
        const { host, access, config, certificates } = args;
        const given =
            certificates &&
            hostCommand(
                `${name}-certificates`,
                { host, access, script: () => renderTakeCertificates(config), secretInput: certificates },
                { parent: this },
            );
        this.ready = hostCommand(
            name,
            { host, access, script: () => renderLoadBalancer(host, config) },
            { parent: this, ...(given && { dependsOn: given }) },
        );
        this.registerOutputs({});
    }
}
