import type { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import type { ClusterConfig, HostConfig } from "../../model/clusterConfig";
import type { RegistryPasswords } from "../../model/cluster/registries";
import type { NodeRole } from "../../steps/artifacts/catalogue";
import { effectiveRegistries, registryFiles, renderRegistries } from "../../steps/containerRuntime/registries";
import { renderImages, renderRuntime } from "../../steps/containerRuntime/runtimeScript";
import { poolOf } from "../../steps/workers/pools";
import { type ClusterAccess, hostCommand } from "../command/hostCommand";

export interface ContainerRuntimeArgs {
    readonly host: HostConfig;
    readonly access: ClusterAccess;
    readonly config: ClusterConfig;
    /** In the clear here, and a secret in every resource. */
    readonly registryPasswords?: RegistryPasswords | undefined;
    /** What has to be done before containerd may restart on this node. */
    readonly after?: readonly pulumi.Resource[];
}

/** containerd 2 on one node, with the images that the node's own programs need, and the kubelet's unit. */
export class ContainerRuntime extends pulumi.ComponentResource {
    /** containerd runs with its configuration. */
    readonly configured: remote.Command;
    /** The images are there, too. */
    readonly ready: remote.Command;

    constructor(name: string, args: ContainerRuntimeArgs, options?: pulumi.ComponentResourceOptions) {
        super("quorate:index:ContainerRuntime", name, {}, options);
        const { host, access, config, registryPasswords = {}, after = [] } = args;
        const registries = (): remote.Command => {
            const secretInput = pulumi.secret(registryFiles(config, registryPasswords));
            const script = renderRegistries(config);
            return hostCommand(`${name}-registries`, { host, access, script, secretInput }, { parent: this });
        };
        const role = host.role as NodeRole;
        this.configured = hostCommand(
            name,
            { host, access, script: renderRuntime(role, config, role === "worker" ? poolOf(config, host) : undefined) },
            { parent: this, dependsOn: [...after, ...(effectiveRegistries(config).length > 0 ? [registries()] : [])] },
        );
        this.ready = hostCommand(
            `${name}-images`,
            { host, access, script: renderImages(role, config) },
            { parent: this, dependsOn: this.configured },
        );
        this.registerOutputs({});
    }
}
