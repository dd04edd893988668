import { createHash } from "node:crypto";
import { hasKubeProxy } from "../../model/cluster/kubeProxy";
import { keyGenerationOf, securityOf } from "../../model/cluster/security";
import { takesSnapshots } from "../../model/cluster/snapshots";
import { type ClusterConfig, type HostConfig, etcdHosts, hostsWithRole } from "../../model/clusterConfig";
import { ETCD_CONFIG, MAKE_ETCD_CERTIFICATES, etcdConfigFile } from "./etcdCertificates";
import { machines } from "../machines";
import { type HostScript, loadScript } from "../hostScript";
import { RETRY } from "../maintenanceScript";
import { APPLY_MANIFESTS, MANIFESTS, VERIFY_LEADERS } from "../manifests/manifestScripts";
import { proxyEnvironment } from "../proxy";
import { SETTINGS_DIRECTORY } from "./componentFiles";
import { renderBootstrapConfig, renderInitialiseConfig, renderJoinConfig } from "./kubeadmConfig";
import { settingsFiles } from "./settingsFiles";
import { APPEND_CHAIN, KEY_GENERATION } from "../keys/keyFunctions";

/** kubeadm's phases, by whether they change the host or the cluster. */
const HOST_PHASES = ["certs", "kubeconfig", "etcd", "kubelet-start"];
const CLUSTER_PHASES = ["upload-config", "bootstrap-token", "addon"];
/**
 * kubeadm phases that quorate's own steps replace: preflight, manifests, waiting, labels and taints, and the upload of
 * certificates.
 */
const UNUSED_PHASES = [
    "preflight",
    "control-plane",
    "wait-control-plane",
    "upload-certs",
    "mark-control-plane",
    "kubelet-finalize",
    "show-join-command",
];

const script = (name: string) => loadScript(__dirname, name);
const scripts = (...names: readonly string[]) => names.map(script).join("\n");

/** A hash of a control plane's whole configuration. A change is applied to one control plane at a time. */
export function configurationHash(config: ClusterConfig, host: HostConfig): string {
    const text = [...settingsFiles(config, host).map((file) => file.content), ...proxyEnvironment(config)];
    return createHash("sha256").update(text.join("\n")).digest("hex").slice(0, 16);
}

const peerUrl = (host: HostConfig) => `${host.name}=https://${host.address}:2380`;

const isExternal = ({ etcd }: ClusterConfig) => etcd.topology === "external";

/**
 * The step that creates or finds the cluster's PKI on its first control plane, and prints it for the other hosts.
 * @param attempt changing it reruns the step
 */
export function renderPki(config: ClusterConfig, first: HostConfig, attempt?: string): HostScript {
    const controlPlanes = hostsWithRole(config, "control-plane");
    const members = etcdHosts(config);
    const external = isExternal(config);
    return {
        step: "pki",
        settings: {
            cluster: config.name,
            key_generation: keyGenerationOf(config),
            members: members.map(peerUrl).join(","),
            others: controlPlanes.filter(({ name }) => name !== first.name).map(({ address }) => address),
            // Reruns the step for a new machine, because what it receives depends on whether the cluster has been
            // bootstrapped.
            machines: machines([...new Set([...controlPlanes, ...members])]),
            ...(attempt !== undefined && { attempt }),
        },
        files: [...settingsFiles(config, first), ...(external ? [etcdConfigFile(config, first)] : [])],
        body: `${KEY_GENERATION}\n${scripts("identityFiles.sh", "pki.sh", ...(external ? ["etcdIdentity.sh"] : []))}`.replace(
            "@CONFIG@",
            external ? ETCD_CONFIG : "quorate/cluster.yaml",
        ),
        output: "own",
    };
}

/** The step that installs the PKI on a control plane. Its text is always the same; the PKI comes on standard input. */
export function renderIdentity(): HostScript {
    return { step: "identity", body: identityScript("pki/ca.crt") };
}

/** @param authority the CA file, below /etc/kubernetes, that shows which cluster a host belongs to */
export function identityScript(authority: string): string {
    return scripts("secrets.sh", "identity.sh").replaceAll("@AUTHORITY@", authority);
}

/** The step that starts an initial control plane. It runs on all of them concurrently. */
export function renderBootstrap(config: ClusterConfig, host: HostConfig): HostScript {
    const external = isExternal(config);
    return {
        step: "found",
        hasBaseline: true,
        usesRelease: true,
        settings: {
            name: host.name,
            proxy: proxyEnvironment(config),
            configuration: configurationHash(config, host),
            skipped_phases: [...UNUSED_PHASES, ...CLUSTER_PHASES].join(","),
        },
        files: [
            ...settingsFiles(config, host),
            { path: `${SETTINGS_DIRECTORY}/founding.yaml`, mode: "0600", content: renderBootstrapConfig(config, host) },
            ...(external ? [etcdConfigFile(config, host)] : []),
        ],
        body: [
            MANIFESTS,
            script("declaredSettings.sh"),
            ...(external
                ? [MAKE_ETCD_CERTIFICATES, script("foundBeside.sh")]
                : [scripts("secrets.sh", "founders.sh", "found.sh")]),
            script("reverted.sh"),
        ].join("\n"),
    };
}

/** How long the member of a removed host must be unreachable before it counts as permanently lost. */
const LOST_AFTER_SECONDS = 15;
/** How long members may take to become healthy after the previous change. */
const SETTLE_SECONDS = 60;

/**
 * The step that joins a later control plane, removes permanently lost members, or applies changed settings. It must run
 * on one control plane at a time.
 */
export function renderMember(config: ClusterConfig, host: HostConfig): HostScript {
    const beside = isExternal(config) ? [MAKE_ETCD_CERTIFICATES, script("beside.sh")] : [];
    return {
        step: "member",
        usesRelease: true,
        settings: {
            name: host.name,
            proxy: proxyEnvironment(config),
            address: host.address,
            endpoint: `${config.endpoint.address}:${config.endpoint.port}`,
            ...membershipSettings(config),
            other_servers: hostsWithRole(config, "control-plane")
                .filter(({ name }) => name !== host.name)
                .map(({ address }) => address),
            is_external: isExternal(config),
            // A recovery removes lost members from the API servers' endpoints. This adds their replacements back.
            ...(isExternal(config) && { machines: machines(etcdHosts(config)) }),
            configuration: configurationHash(config, host),
        },
        files: [{ path: `${SETTINGS_DIRECTORY}/join.yaml`, mode: "0600", content: renderJoinConfig(config, host) }],
        body: [
            RETRY,
            APPLY_MANIFESTS,
            VERIFY_LEADERS,
            APPEND_CHAIN,
            scripts("secrets.sh", "membership.sh", "joining.sh", "servingCertificate.sh"),
            scripts("declaredSettings.sh", "applySettings.sh"),
            ...beside,
            script("member.sh"),
        ].join("\n"),
    };
}

/** The settings of `membership.sh`: the hosts that should have an etcd member. */
export function membershipSettings(config: ClusterConfig) {
    const members = etcdHosts(config);
    return {
        control_planes: members.map(({ name }) => name),
        addresses: members.map(({ address }) => address),
        patience: LOST_AFTER_SECONDS,
        settling: SETTLE_SECONDS,
    };
}

/**
 * The step that writes kubeadm's objects and kube-proxy into the cluster once, and prints the administrator's
 * kubeconfig.
 * @param edition changing it reruns the step, to print the host's current kubeconfig
 */
export function renderInitialise(config: ClusterConfig, first: HostConfig, edition = 0): HostScript {
    const addons = ["addon/coredns", ...(hasKubeProxy(config) ? [] : ["addon/kube-proxy"])];
    return {
        step: "initialise",
        settings: {
            endpoint: `${config.endpoint.address}:${config.endpoint.port}`,
            skipped_phases: [...UNUSED_PHASES, ...HOST_PHASES, ...addons].join(","),
            // Reruns the step, too.
            ...(keyGenerationOf(config) > 0 && { key_generation: keyGenerationOf(config) }),
            ...(edition > 0 && { kubeconfig_edition: String(edition) }),
        },
        files: [
            {
                path: `${SETTINGS_DIRECTORY}/initialise.yaml`,
                mode: "0600",
                content: renderInitialiseConfig(config, first),
            },
        ],
        body: scripts("secrets.sh", "initialise.sh"),
        output: "own",
    };
}

/**
 * A control plane's last step, once the cluster is bootstrapped.
 * @param isFirst whether this host applies the add-ons and the nodes' labels
 */
export function renderFinalize(config: ClusterConfig, isFirst = true): HostScript {
    const [snapshots, has_approver] = [takesSnapshots(config), securityOf(config).verifyKubelets];
    const runs = { snapshots, approver: has_approver, addons: isFirst, nodes: isFirst };
    const retired = Object.entries(runs).flatMap(([step, isRun]) => (isRun ? [] : [step]));
    const settings = { snapshots, has_approver, retired };
    return { step: "finalize", settings, body: script("finalize.sh") };
}
