import type { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import type { ClusterConfig, HostConfig } from "../../model/clusterConfig";
import type { RegistryPasswords } from "../../model/cluster/registries";
import type { NodeRole } from "../../steps/artifacts/catalogue";
import { effectiveRegistries, registryFiles, renderRegistries } from "../../steps/containerRuntime/registries";
import { renderRuntime } from "../../steps/containerRuntime/runtimeScript";
import { type ClusterAccess, hostCommand } from "../command/hostCommand";

export interface ContainerRuntimeArgs {
    readonly host: HostConfig;
    readonly access: ClusterAccess;
    readonly config: ClusterConfig;
    /** In the clear here, and a secret in every resource. */
    readonly registryPasswords?: RegistryPasswords | undefined;
}

/** containerd 2 on one node, with the images that the node's own programs need, and the kubelet's unit. */
export class ContainerRuntime extends pulumi.ComponentResource {
    readonly ready: remote.Command;

    constructor(name: string, args: ContainerRuntimeArgs, options?: pulumi.ComponentResourceOptions) {
        super("quorate:index:ContainerRuntime", name, {}, options);
        const { host, access, config, registryPasswords = {} } = args;
        const registries = (): remote.Command => {
            const secretInput = pulumi.secret(registryFiles(config, registryPasswords));
            const script = renderRegistries(config);
            return hostCommand(`${name}-registries`, { host, access, script, secretInput }, { parent: this });
        };
        this.ready = hostCommand(
            name,
            { host, access, script: renderRuntime(host.role as NodeRole, config) },
            { parent: this, ...(effectiveRegistries(config).length > 0 && { dependsOn: registries() }) },
        );
        this.registerOutputs({});
    }
}
