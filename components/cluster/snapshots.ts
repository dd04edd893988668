import * as pulumi from "@pulumi/pulumi";
import type { ClusterInventory } from "../../model/inventory";
import {
    credentialsInput,
    renderSnapshotCredentials,
    renderSnapshots,
    snapshotHosts,
} from "../../steps/snapshot/snapshotScripts";
import { hostCommand } from "../command/hostCommand";
import { rendered } from "../command/rendered";
import type { HaClusterArgs } from "./settings/clusterArgs";

export interface SnapshotsArgs extends Pick<HaClusterArgs, "config" | "access" | "snapshotSecrets"> {
    readonly inventory: pulumi.Output<ClusterInventory>;
    /** The step that verifies the cluster. */
    readonly verified: pulumi.Resource;
    /** The step that stores the inventory in the cluster. The first snapshot must contain it. */
    readonly stored: pulumi.Resource;
}

/** Scheduled etcd snapshots. Every control plane has a timer, and one of them takes each snapshot. */
export class Snapshots extends pulumi.ComponentResource {
    constructor(name: string, args: SnapshotsArgs, options?: pulumi.ComponentResourceOptions) {
        super("quorate:index:Snapshots", name, {}, options);
        const { config, access, inventory, verified, stored, snapshotSecrets: secrets = {} } = args;
        const hasCredentials = config.snapshots.stores.length > 0 || secrets.webhook !== undefined;
        // With a shared store, the first host takes the first snapshot, and the others find it there.
        let first: pulumi.Resource | undefined;
        for (const host of snapshotHosts(config)) {
            const credentials = hasCredentials
                ? hostCommand(
                      `${host.name}-snapshot-credentials`,
                      {
                          host,
                          access,
                          script: () => renderSnapshotCredentials(),
                          secretInput: rendered(access, () => credentialsInput(config.snapshots, secrets)),
                      },
                      { parent: this, dependsOn: verified },
                  )
                : undefined;
            const step = hostCommand(
                `${host.name}-snapshots`,
                {
                    host,
                    access,
                    script: () =>
                        inventory.apply((known) => renderSnapshots(config, host, { inventory: known, hasCredentials })),
                },
                { parent: this, dependsOn: [stored, credentials ?? [], first ?? []].flat() },
            );
            if (config.snapshots.stores.length > 0) first ??= step;
        }
        this.registerOutputs({});
    }
}
