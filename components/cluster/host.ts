import { randomUUID } from "node:crypto";
import { local } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { type AcceptRequest, COMPARED_VARIABLE, PREFLIGHT_VARIABLE } from "../../model/acceptRequest";
import type { ClusterConfig, HostConfig } from "../../model/clusterConfig";
import { comparedNodes, recordedHost, renderAccept } from "../../steps/host/acceptScript";
import { renderPrepare } from "../../steps/host/prepareScript";
import { type HostScript, renderSettings } from "../../steps/hostScript";
import { formedCluster, isRecordedMachine } from "../../steps/machines";
import { renderFirewall } from "../../steps/firewall/firewallScript";
import { renderEtcdInstall, renderInstall } from "../../steps/release/installScript";
import { sharedScriptsDigest } from "../../steps/shared/sharedScripts";
import { hostCommand } from "../command/hostCommand";
import { reachable } from "../command/quorateCommand";
import { rendered, secretFor, secretIfAnyIs, secretOutputsIfAnyIs } from "../command/rendered";
import { withoutStackTrace } from "../command/withoutStackTrace";
import type { HaClusterArgs } from "./settings/clusterArgs";

/** Enough connection attempts to wait about four minutes for a host that is still booting (TRAPS 61). */
const FIRST_DIAL_ATTEMPTS = 60;

/**
 * Resolved by package name, so that the command in the Pulumi state is the same on every machine and in every version.
 */
const ACCEPT = `node -e "require('quorate/accept')"`;

export interface HostArgs extends Pick<HaClusterArgs, "config" | "access" | "recorded"> {
    readonly host: HostConfig;
    /** The cluster ID. */
    readonly founding: pulumi.Output<string>;
    /** The step that ends interrupted removals, which may reset a host that is not recorded. */
    readonly removals: pulumi.Resource;
    /** Resources that must finish before the host is prepared. */
    readonly after: readonly pulumi.Input<pulumi.Resource>[];
}

/**
 * Runs the preflight checks on a machine, and prepares it for its role. Every other step on the host depends on this.
 */
export class Host extends pulumi.ComponentResource {
    /**
     * Done when the host has the ownership marker and the shared scripts. Every step on the host, and its removal,
     * waits for it.
     */
    readonly accepted: pulumi.Resource;
    /** Done when the host has its packages, its firewall and its binaries. */
    readonly prepared: pulumi.Resource;

    constructor(name: string, args: HostArgs, options?: pulumi.ComponentResourceOptions) {
        super("quorate:index:Host", name, {}, options);
        const { host, access, config, after } = args;
        this.accepted = accept(`${name}-accept`, args, { parent: this });
        this.prepared = hostCommand(
            `${name}-prepare`,
            {
                host,
                access,
                script: () => [
                    renderPrepare(host, config),
                    renderFirewall(host, config),
                    ...installation(host, config),
                ],
            },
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
 * The preflight checks. They are started from the operator's machine, which has the shared scripts, so that the scripts
 * stay out of the Pulumi state.
 *
 * The checks' settings name other hosts, so they change whenever a host is added or removed. Such changes are ignored
 * once `pulumi up` has recorded the machine, which may be powered off at that time. If its connection or the shared
 * scripts change, the checks rerun, find the ownership marker and stop there.
 *
 * A host that joins a running cluster is checked in every attempt: an interrupted removal may have reset it, and left
 * this resource in the state.
 */
function accept(name: string, args: HostArgs, given: pulumi.CustomResourceOptions): pulumi.Resource {
    const { host, access, config, founding, recorded } = args;
    const hasRun = isRecordedMachine(recorded, host);
    const attempt = formedCluster(recorded) && !hasRun ? randomUUID() : undefined;
    const options = { ...given, ...(attempt !== undefined && { dependsOn: args.removals }) };
    const preflight = (): pulumi.Output<HostScript> =>
        founding.apply((id) =>
            renderAccept(host, config, { founding: id, recorded: recordedHost(recorded, host), attempt }),
        );
    if (access.inlineScripts)
        return hostCommand(
            name,
            { host, access, script: preflight, dialAttempts: FIRST_DIAL_ATTEMPTS, hasRun },
            options,
        );
    const settings = rendered(access, () => preflight().apply((step) => renderSettings(step.settings).join("\n")));
    const compared = rendered(access, () =>
        JSON.stringify(comparedNodes(config, host).map((node) => reachable(node, access))),
    );
    const stdin = rendered(access, () =>
        pulumi.output(access.privateKey).apply((privateKey) => {
            const request: AcceptRequest = {
                host: reachable(host, access),
                scripts: sharedScriptsDigest(),
                ...(access.ssh.proxy && { proxy: access.ssh.proxy }),
                ...(privateKey !== undefined && { privateKey }),
            };
            // A new instance ID reruns the checks.
            return JSON.stringify({ ...request, instanceId: host.instanceId });
        }),
    );
    return withoutStackTrace(
        local.Command,
        name,
        {
            create: ACCEPT,
            stdin: secretFor(access, [host], stdin),
            environment: {
                [PREFLIGHT_VARIABLE]: secretIfAnyIs(access, settings),
                [COMPARED_VARIABLE]: secretIfAnyIs(access, compared),
            },
            addPreviousOutputInEnv: false,
            logging: "stderr",
        },
        { ...options, ...secretOutputsIfAnyIs(access), ...(hasRun && { ignoreChanges: ["environment"] }) },
    );
}
