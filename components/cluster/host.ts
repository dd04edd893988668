import { local } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { type AcceptRequest, PREFLIGHT_VARIABLE } from "../../model/acceptRequest";
import type { ClusterConfig, HostConfig } from "../../model/clusterConfig";
import type { ClusterInventory } from "../../model/inventory";
import { recordedHost, renderAccept } from "../../steps/host/acceptScript";
import { renderPrepare } from "../../steps/host/prepareScript";
import { type HostScript, renderSettings } from "../../steps/hostScript";
import { isRecordedMachine } from "../../steps/machines";
import { renderEtcdInstall, renderInstall } from "../../steps/release/installScript";
import { sharedScriptsDigest } from "../../steps/shared/sharedScripts";
import { type ClusterAccess, hostCommand } from "../command/hostCommand";
import { reachable } from "../command/quorateCommand";
import { rendered, secretFor, secretIfAnyIs, secretOutputsIfAnyIs } from "../command/rendered";
import { untraced } from "../command/untraced";

/** About four minutes of a host that is still booting (TRAPS 61). */
const FIRST_DIAL_ATTEMPTS = 60;

/** Found like `quorate leave`, and the same on every machine and in every version. */
const ACCEPT = `node -e "require('quorate/accept')"`;

export interface HostArgs {
    readonly host: HostConfig;
    readonly access: ClusterAccess;
    readonly config: ClusterConfig;
    /** The cluster's own id. */
    readonly founding: pulumi.Output<string>;
    /** What the last `up` that finished recorded; undefined for a new cluster. */
    readonly recorded: ClusterInventory | undefined;
    /** What has to be over before anything is changed on it. */
    readonly after?: readonly pulumi.Resource[];
}

/** A machine with SSH, accepted as the cluster's and prepared for its role: the ground for every other step on it. */
export class Host extends pulumi.ComponentResource {
    /** The host has the ownership marker and the shared scripts; whatever is done on it, or undone, waits for this. */
    readonly accepted: pulumi.Resource;
    /** It has its packages and binaries. */
    readonly prepared: pulumi.Resource;

    constructor(name: string, args: HostArgs, options?: pulumi.ComponentResourceOptions) {
        super("quorate:index:Host", name, {}, options);
        const { host, access, config, after = [] } = args;
        this.accepted = accept(`${name}-accept`, args, { parent: this });
        this.prepared = hostCommand(
            `${name}-prepare`,
            { host, access, script: () => [renderPrepare(host, config), ...installation(host, config)] },
            { parent: this, dependsOn: [this.accepted, ...after] },
        );
        this.registerOutputs({});
    }
}

function installation(host: HostConfig, config: ClusterConfig): readonly HostScript[] {
    if (host.role === "load-balancer") return [];
    return [host.role === "etcd" ? renderEtcdInstall(config, host) : renderInstall(host.role, config)];
}

/**
 * Runs on the operator's machine, where the shared scripts are, so that they stay out of the state.
 *
 * The settings of the preflight checks name other hosts, so they change with every host that comes or goes. They are frozen once
 * an `up` has recorded the machine, which may be off meanwhile. When its connection or the shared scripts change, the checks find
 * the ownership marker and stop there.
 */
function accept(name: string, args: HostArgs, options: pulumi.CustomResourceOptions): pulumi.Resource {
    const { host, access, config, founding, recorded } = args;
    const hasRun = isRecordedMachine(recorded, host);
    const preflight = (): pulumi.Output<HostScript> =>
        founding.apply((id) => renderAccept(host, config, { founding: id, recorded: recordedHost(recorded, host) }));
    if (access.inlineScripts)
        return hostCommand(
            name,
            { host, access, script: preflight, dialAttempts: FIRST_DIAL_ATTEMPTS, hasRun },
            options,
        );
    const settings = rendered(access, () => preflight().apply((step) => renderSettings(step.settings).join("\n")));
    const stdin = rendered(access, () =>
        pulumi.output(access.privateKey).apply((privateKey) => {
            const request: AcceptRequest = {
                host: reachable(host, access),
                scripts: sharedScriptsDigest(),
                ...(access.ssh.proxy && { proxy: access.ssh.proxy }),
                ...(privateKey !== undefined && { privateKey }),
            };
            // Another instance ID reruns it.
            return JSON.stringify({ ...request, instanceId: host.instanceId });
        }),
    );
    return untraced(
        local.Command,
        name,
        {
            create: ACCEPT,
            stdin: secretFor(access, [host], stdin),
            environment: { [PREFLIGHT_VARIABLE]: secretIfAnyIs(access, settings) },
            addPreviousOutputInEnv: false,
            logging: "stderr",
        },
        { ...options, ...secretOutputsIfAnyIs(access), ...(hasRun && { ignoreChanges: ["environment"] }) },
    );
}
