import * as pulumi from "@pulumi/pulumi";
import { renderAddons } from "../../steps/network/addonsScript";
import { hostCommand } from "../command/hostCommand";
import type { HaClusterArgs } from "./settings/clusterArgs";

/** The pod network (unless the user brings one) and cluster DNS. */
export class Network extends pulumi.ComponentResource {
    constructor(name: string, { config, access, first }: HaClusterArgs, options?: pulumi.ComponentResourceOptions) {
        super("quorate:index:Network", name, {}, options);
        hostCommand(`${name}-addons`, { host: first, access, script: () => renderAddons(config) }, { parent: this });
        this.registerOutputs({});
    }
}
