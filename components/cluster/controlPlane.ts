import type { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { type HostConfig, hostsWithRole, balancerHosts } from "../../model/clusterConfig";
import {
    renderFinalize,
    renderBootstrap,
    renderIdentity,
    renderInitialise,
    renderMember,
    renderPki,
    configurationHash,
} from "../../steps/controlPlane/controlPlaneScripts";
import { caHashOf, identityOf } from "../../steps/controlPlane/handedOut";
import { operatorKubeconfig } from "../../steps/controlPlane/operatorKubeconfig";
import { renderEtcdWatchdog } from "../../steps/etcd/watchdogScript";
import { renderMakeCertificates } from "../../steps/loadBalancer/balancerCertificates";
import type { HostScript } from "../../steps/hostScript";
import { apiBackend } from "../../steps/loadBalancer/haproxyConfig";
import { formedCluster } from "../../steps/machines";
import { answer, hostCommand } from "../command/hostCommand";
import { quorateCommand, reachable } from "../command/quorateCommand";
import { rendered } from "../command/rendered";
import type { HaClusterArgs } from "./settings/clusterArgs";
import type { UpGuardArgs } from "./upGuard";

export interface ControlPlaneArgs extends UpGuardArgs, HaClusterArgs {
    /** A counter. Incrementing it fetches the admin kubeconfig from its host again. */
    readonly kubeconfigEdition: number;
    /** Changing it reads the cluster's keys from `first` again. */
    readonly joinAttempt: string | undefined;
    /** Container runtime of each control plane, by host name. */
    readonly runtimes: ReadonlyMap<string, pulumi.Resource>;
    /** Creates the external etcd members from their share of the PKI. Called once; returns nothing for stacked etcd. */
    readonly keepEtcd: (identity: pulumi.Output<string>) => readonly pulumi.Resource[];
    /**
     * Creates the load balancers, with certificates if they terminate TLS. Called once. Existing load balancers wait
     * for `joined`, the join steps of the new control planes.
     */
    readonly balance: (
        joined: readonly pulumi.Resource[],
        certificates: pulumi.Output<string> | undefined,
    ) => readonly pulumi.Resource[];
}

type Steps = ReadonlyMap<string, remote.Command>;

/**
 * The API server, controller manager and scheduler on every control plane, and etcd unless it is external.
 *
 * The initial members start in parallel, with shared CAs and a static member list; the result is an ordinary kubeadm
 * cluster. Control planes that are added later use the same resources, and join one at a time as learners.
 */
export class ControlPlane extends pulumi.ComponentResource {
    /** `sha256:...` of the CA's public key. */
    readonly caHash: pulumi.Output<string>;
    /** The administrator's kubeconfig; secret. */
    readonly kubeconfig: pulumi.Output<string>;
    /** Done when the API responds through the endpoint, so that hosts can join. */
    readonly formed: remote.Command;
    /** The last step of each control plane. */
    readonly members: readonly remote.Command[];

    constructor(name: string, args: ControlPlaneArgs, options?: pulumi.ComponentResourceOptions) {
        super("quorate:index:ControlPlane", name, {}, options);
        const { config, access, first, joining } = args;
        const recordedCaHash = formedCluster(args.recorded)?.caHash;
        const hosts = hostsWithRole(config, "control-plane");
        const pki = hostCommand(
            `${name}-pki`,
            { host: first, access, script: () => renderPki(config, first, args.joinAttempt), secretOutput: true },
            { parent: this, dependsOn: stepOf(args.runtimes, first), protect: config.protect },
        );
        const verifiedPki = answer(pki).apply((text) => ({ text, caHash: caHashOf(text, recordedCaHash, first.name) }));
        this.caHash = pulumi.unsecret(verifiedPki.caHash);

        const identity = pulumi.secret(verifiedPki.apply(({ text }) => identityOf(text, recordedCaHash)));
        const etcdIdentity = verifiedPki.apply(({ text }) => identityOf(text, recordedCaHash, "etcd-identity"));
        const etcdMembers = args.keepEtcd(pulumi.secret(etcdIdentity));
        const bootstrapped = this.bootstrap(hosts, pki, identity, args);
        // HAProxy treats a new server as healthy until its first check, so a control plane is added to the load
        // balancers only after it has joined. The existing control planes restart their API servers for changed
        // settings after that, when the load balancers know every server.
        const newHosts = hosts.filter((host) => joining.has(host.name));
        const joined = this.chainMemberSteps(newHosts, bootstrapped, args, etcdMembers);
        const loadBalancers = args.balance([...joined.values()], this.balancerCertificates(name, pki, args));
        const members = hosts.filter((host) => !joining.has(host.name));
        const before = [...[...joined.values()].slice(-1), ...loadBalancers, ...etcdMembers];
        const memberSteps = new Map([...joined, ...this.chainMemberSteps(members, bootstrapped, args, before)]);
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
                // Waits for the first host's `member` step: both steps run on that host, and this one waits there for
                // the API.
                dependsOn: [...bootstrapped.values(), ...stepOf(memberSteps, first), ...loadBalancers],
            },
        );
        // A client can reach any API server through a new endpoint name, so the kubeconfig waits until every API server
        // has that name in its certificate.
        const certificateSteps =
            config.endpoint.name === undefined ? [] : [...memberSteps.values()].map(({ urn }) => urn);
        this.kubeconfig = pulumi.secret(
            rendered(access, () =>
                pulumi
                    .all([answer(this.formed), ...certificateSteps])
                    .apply(([text = ""]) =>
                        operatorKubeconfig(Buffer.from(text, "base64").toString(), config.endpoint),
                    ),
            ),
        );
        this.members = hosts.map((host) =>
            hostCommand(
                `${host.name}-finalize`,
                { host, access, script: () => renderFinalize(config, host.name === first.name) },
                { parent: this, dependsOn: [this.formed, ...stepOf(memberSteps, host)] },
            ),
        );
        if (config.etcd.topology === "external") {
            const script = (): HostScript => renderEtcdWatchdog(config);
            const afterMembers = { parent: this, dependsOn: [...this.members] };
            for (const host of hosts) hostCommand(`${host.name}-etcd-watchdog`, { host, access, script }, afterMembers);
        }
        this.registerOutputs({ caHash: this.caHash, kubeconfig: this.kubeconfig });
    }

    /** The TLS certificates for Pound, as a secret; undefined for other load balancers. */
    private balancerCertificates(
        name: string,
        pki: remote.Command,
        { config, access, first, kubeconfigEdition }: ControlPlaneArgs,
    ): pulumi.Output<string> | undefined {
        if (config.endpoint.kind !== "pound") return undefined;
        const generate = hostCommand(
            `${name}-balancer-certificates`,
            {
                host: first,
                access,
                script: () => renderMakeCertificates(config, kubeconfigEdition),
                secretOutput: true,
            },
            { parent: this, dependsOn: pki },
        );
        return pulumi.secret(answer(generate));
    }

    /**
     * Bootstraps the hosts in parallel. A separate step copies the secret PKI, so that previews can show the bootstrap
     * script.
     */
    private bootstrap(
        hosts: readonly HostConfig[],
        pki: remote.Command,
        identity: pulumi.Output<string>,
        args: ControlPlaneArgs,
    ): Steps {
        const { access, config, joining } = args;
        return new Map(
            hosts.map((host) => {
                const identityStep = hostCommand(
                    `${host.name}-identity`,
                    {
                        host,
                        access,
                        script: () => renderIdentity(),
                        secretInput: identity,
                        hasRun: !joining.has(host.name),
                    },
                    { parent: this, dependsOn: [pki, ...stepOf(args.runtimes, host)] },
                );
                const bootstrapped = hostCommand(
                    `${host.name}-found`,
                    { host, access, script: () => renderBootstrap(config, host) },
                    { parent: this, dependsOn: [identityStep] },
                );
                return [host.name, bootstrapped];
            }),
        );
    }

    /** Chains the hosts' `member` steps, so that etcd has one membership change at a time (TRAPS 1). */
    private chainMemberSteps(
        hosts: readonly HostConfig[],
        bootstrapped: Steps,
        args: ControlPlaneArgs,
        before: readonly pulumi.Resource[],
    ): Steps {
        const { config, access } = args;
        return hosts.reduce<Steps>((memberSteps, host) => {
            const previous = memberSteps.size === 0 ? before : [...memberSteps.values()].slice(-1);
            const dependsOn = [...stepOf(bootstrapped, host), ...previous];
            const drained = apiDrain(host, args, { parent: this, dependsOn });
            const memberStep = hostCommand(
                `${host.name}-member`,
                { host, access, script: () => renderMember(config, host) },
                { parent: this, dependsOn: [...dependsOn, ...drained] },
            );
            return new Map([...memberSteps, [host.name, memberStep]]);
        }, new Map());
    }
}

function stepOf(steps: ReadonlyMap<string, pulumi.Resource>, host: HostConfig): pulumi.Resource[] {
    return [steps.get(host.name)].filter((step) => step !== undefined);
}

/**
 * Runs before a control plane's `member` step, and drains its API server if that step will restart it. It is a separate
 * resource because a control plane cannot log in to the load balancers. It is omitted unless the cluster has managed
 * load balancers and a second API server.
 */
function apiDrain(host: HostConfig, args: UpGuardArgs, options: pulumi.CustomResourceOptions): pulumi.Resource[] {
    const { config, access, turn } = args;
    if (balancerHosts(config).length === 0 || hostsWithRole(config, "control-plane").length === 1) return [];
    const request = (): object => ({
        purpose: "drain-api",
        host: reachable(host, access),
        loadBalancers: balancerHosts(config).map((balancer) => reachable(balancer, access)),
        backend: apiBackend(config).name,
        port: config.endpoint.port,
        configuration: configurationHash(config, host),
        // Never read. A new value reruns the drain when a failed `pulumi up` is repeated.
        turn,
    });
    return [quorateCommand(`${host.name}-api-drain`, args, { on: "create", request }, options)];
}
