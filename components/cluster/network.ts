import * as pulumi from "@pulumi/pulumi";
import type { ClusterConfig, HostConfig } from "../../model/clusterConfig";
import { renderAddons } from "../../steps/network/addonsScript";
import { type ClusterAccess, hostCommand } from "../command/hostCommand";

export interface NetworkArgs {
    readonly host: HostConfig;
    readonly access: ClusterAccess;
    readonly config: ClusterConfig;
}

/** The pod network (unless the user brings one) and cluster DNS. */
export class Network extends pulumi.ComponentResource {
    constructor(name: string, args: NetworkArgs, options?: pulumi.ComponentResourceOptions) {
        super("quorate:index:Network", name, {}, options);
        hostCommand(
            `${name}-addons`,
            { host: args.host, access: args.access, script: () => renderAddons(args.config) },
            { parent: this },
        );
        this.registerOutputs({});
    }
}
