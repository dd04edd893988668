import type { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { type HostConfig, hostsWithRole } from "../../model/clusterConfig";
import {
    renderFinalize,
    renderFound,
    renderIdentity,
    renderInitialise,
    renderMember,
    renderPki,
} from "../../steps/controlPlane/controlPlaneScripts";
import { caHashOf, identityOf, onlyFields } from "../../steps/controlPlane/handedOut";
import { operatorKubeconfig } from "../../steps/controlPlane/operatorKubeconfig";
import { renderEtcdWatchdog } from "../../steps/etcd/watchdogScript";
import { renderMakeCertificates } from "../../steps/loadBalancer/balancerCertificates";
import type { HostScript } from "../../steps/hostScript";
import { answer, hostCommand } from "../command/hostCommand";
import { rendered } from "../command/rendered";
import { apiDrain } from "./apiDrain";
import type { TurnArgs } from "./turn";

export interface ControlPlaneArgs extends TurnArgs {
    /** The control plane that keeps the cluster's identity: a member since before this run, or the first of a new cluster. */
    readonly first: HostConfig;
    /** Names of the hosts that have still to join: only they are given what the identity's step prints now. */
    readonly joining: ReadonlySet<string>;
    /** The CA that the last `up` that finished has recorded; none for a new cluster. */
    readonly recordedCaHash: string | undefined;
    /** Counts up when the administrator's kubeconfig is to be read anew. */
    readonly kubeconfigEdition: number;
    /** Container runtime of each control plane, by host name. */
    readonly runtimes: ReadonlyMap<string, pulumi.Resource>;
    /**
     * Makes the members of etcd that have hosts of their own, once, from what those are given of the identity. None where every
     * control plane has its member.
     */
    readonly keepEtcd: (identity: pulumi.Output<string>) => readonly pulumi.Resource[];
    /** Makes the load balancers, once, with their certificates if they end TLS. Those that serve already wait for what is given: control planes that have joined. */
    readonly balance: (
        joined: readonly pulumi.Resource[],
        certificates: pulumi.Output<string> | undefined,
    ) => readonly pulumi.Resource[];
}

type Steps = ReadonlyMap<string, remote.Command>;

/**
 * API servers, controller managers and schedulers on all control planes, and etcd unless that has hosts of its own.
 *
 * Founding members start at the same time, from shared CAs and a static member list; the result is an ordinary kubeadm
 * cluster. Control planes added later join one after the other as learners, through the same resources.
 */
export class ControlPlane extends pulumi.ComponentResource {
    /** The CA's certificate, as workers are told it. */
    readonly authority: pulumi.Output<string>;
    /** `sha256:...` of the CA's public key. */
    readonly caHash: pulumi.Output<string>;
    /** The administrator's kubeconfig; secret. */
    readonly kubeconfig: pulumi.Output<string>;
    /** The API answers through the endpoint and hosts may join. */
    readonly formed: remote.Command;
    /** Every control plane is a member and finished. */
    readonly members: readonly remote.Command[];

    constructor(name: string, args: ControlPlaneArgs, options?: pulumi.ComponentResourceOptions) {
        super("quorate:index:ControlPlane", name, {}, options);
        const { config, access, first, joining, recordedCaHash } = args;
        const hosts = hostsWithRole(config, "control-plane");
        const pki = hostCommand(
            `${name}-pki`,
            { host: first, access, script: () => renderPki(config, first), secretOutput: true },
            { parent: this, dependsOn: runtimeOf(first, args), protect: config.protect },
        );
        const checked = answer(pki).apply((text) => ({ text, caHash: caHashOf(text, recordedCaHash, first.name) }));
        this.caHash = pulumi.unsecret(checked.caHash);
        this.authority = pulumi.secret(checked.apply(({ text }) => onlyFields(text, ["authority"])));

        const identity = pulumi.secret(checked.apply(({ text }) => identityOf(text, recordedCaHash)));
        const etcdIdentity = checked.apply(({ text }) => identityOf(text, recordedCaHash, "etcd-identity"));
        const etcdMembers = args.keepEtcd(pulumi.secret(etcdIdentity));
        const founded = this.found(hosts, pki, identity, args);
        // HAProxy takes a new server for good until its first check, so balancers hear of one when it is there. The others
        // restart their API servers for changed settings after that, when all that serve are known.
        const newcomers = hosts.filter((host) => joining.has(host.name));
        const joined = this.turns(newcomers, founded, args, etcdMembers);
        const loadBalancers = args.balance([...joined.values()], this.balancerCertificates(name, pki, args));
        const members = hosts.filter((host) => !joining.has(host.name));
        const before = [...[...joined.values()].slice(-1), ...loadBalancers, ...etcdMembers];
        const turns = new Map([...joined, ...this.turns(members, founded, args, before)]);
        this.formed = hostCommand(
            `${name}-initialise`,
            {
                host: first,
                access,
                script: () => renderInitialise(config, first, args.kubeconfigEdition),
                secretOutput: true,
            },
            {
                parent: this,
                // After the first host's own turn, because both work on that host and this one waits there for the API.
                dependsOn: [...founded.values(), ...of(turns, first), ...loadBalancers],
            },
        );
        // Whoever is given a new name may dial any API server by it: all of them have their certificates then.
        const named = config.endpoint.name === undefined ? [] : [...turns.values()].map(({ urn }) => urn);
        this.kubeconfig = pulumi.secret(
            rendered(access, () =>
                pulumi
                    .all([answer(this.formed), ...named])
                    .apply(([text = ""]) =>
                        operatorKubeconfig(Buffer.from(text, "base64").toString(), config.endpoint),
                    ),
            ),
        );
        this.members = hosts.map((host) =>
            hostCommand(
                `${host.name}-finalize`,
                { host, access, script: () => renderFinalize(config, host.name === first.name) },
                { parent: this, dependsOn: [this.formed, ...of(turns, host)] },
            ),
        );
        if (config.etcd.topology === "external") this.watchEtcd(hosts, args);
        this.registerOutputs({ caHash: this.caHash, kubeconfig: this.kubeconfig });
    }

    private watchEtcd(hosts: readonly HostConfig[], { config, access }: ControlPlaneArgs): void {
        const script = (): HostScript => renderEtcdWatchdog(config);
        const options = { parent: this, dependsOn: [...this.members] };
        for (const host of hosts) hostCommand(`${host.name}-etcd-watchdog`, { host, access, script }, options);
    }

    /** A secret. */
    private balancerCertificates(
        name: string,
        pki: remote.Command,
        { config, access, first, kubeconfigEdition }: ControlPlaneArgs,
    ): pulumi.Output<string> | undefined {
        if (config.endpoint.kind !== "pound") return undefined;
        const made = hostCommand(
            `${name}-balancer-certificates`,
            {
                host: first,
                access,
                script: () => renderMakeCertificates(config, kubeconfigEdition),
                secretOutput: true,
            },
            { parent: this, dependsOn: pki },
        );
        return pulumi.secret(answer(made));
    }

    /** All at the same time. The identity comes by a step of its own, so that what founds a member can be read in previews. */
    private found(
        hosts: readonly HostConfig[],
        pki: remote.Command,
        identity: pulumi.Output<string>,
        args: ControlPlaneArgs,
    ): Steps {
        const { access, config, joining } = args;
        return new Map(
            hosts.map((host) => {
                const given = hostCommand(
                    `${host.name}-identity`,
                    {
                        host,
                        access,
                        script: () => renderIdentity(),
                        secretInput: identity,
                        hasRun: !joining.has(host.name),
                    },
                    { parent: this, dependsOn: [pki, ...runtimeOf(host, args)] },
                );
                const founded = hostCommand(
                    `${host.name}-found`,
                    { host, access, script: () => renderFound(config, host) },
                    { parent: this, dependsOn: [given] },
                );
                return [host.name, founded];
            }),
        );
    }

    /** One change of membership at a time (TRAPS 1): each host's turn begins when the one before it is done. */
    private turns(
        hosts: readonly HostConfig[],
        founded: Steps,
        args: ControlPlaneArgs,
        before: readonly pulumi.Resource[],
    ): Steps {
        const { config, access } = args;
        return hosts.reduce<Steps>((turns, host) => {
            const previous = turns.size === 0 ? before : [...turns.values()].slice(-1);
            const dependsOn = [...of(founded, host), ...previous];
            const drained = apiDrain(host, args, { parent: this, dependsOn });
            const turn = hostCommand(
                `${host.name}-member`,
                { host, access, script: () => renderMember(config, host) },
                { parent: this, dependsOn: [...dependsOn, ...drained] },
            );
            return new Map([...turns, [host.name, turn]]);
        }, new Map());
    }
}

function runtimeOf(host: HostConfig, { runtimes }: ControlPlaneArgs): pulumi.Resource[] {
    return [runtimes.get(host.name)].filter((runtime) => runtime !== undefined);
}

function of(steps: Steps, host: HostConfig): readonly remote.Command[] {
    return [steps.get(host.name)].filter((step) => step !== undefined);
}
