import type { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import type { HostConfig } from "../../model/clusterConfig";
import { renderLoadBalancer } from "../../steps/loadBalancer/loadBalancerScript";
import { renderTakeCertificates } from "../../steps/loadBalancer/balancerCertificates";
import { hostCommand } from "../command/hostCommand";
import type { HaClusterArgs } from "./settings/clusterArgs";

export interface LoadBalancerArgs extends Pick<HaClusterArgs, "config" | "access"> {
    readonly host: HostConfig;
    /** For Pound, which terminates TLS; a secret. */
    readonly certificates?: pulumi.Output<string> | undefined;
}

/**
 * HAProxy and keepalived on one host, with Pound in front if it is configured. The caller must chain load balancers
 * with `dependsOn`, so that only one changes at a time.
 */
export class LoadBalancer extends pulumi.ComponentResource {
    readonly ready: remote.Command;

    constructor(name: string, args: LoadBalancerArgs, options?: pulumi.ComponentResourceOptions) {
        super("quorate:index:LoadBalancer", name, {}, options);
        const { host, access, config, certificates } = args;
        const certificateStep =
            certificates &&
            hostCommand(
                `${name}-certificates`,
                { host, access, script: () => renderTakeCertificates(config), secretInput: certificates },
                { parent: this },
            );
        this.ready = hostCommand(
            name,
            { host, access, script: () => renderLoadBalancer(host, config) },
            { parent: this, ...(certificateStep && { dependsOn: certificateStep }) },
        );
        this.registerOutputs({});
    }
}
