import { createHash } from "node:crypto";
import { hasKubeProxy } from "../../model/cluster/kubeProxy";
import { securityOf } from "../../model/cluster/security";
import { takesSnapshots } from "../../model/cluster/snapshots";
import { type ClusterConfig, type HostConfig, etcdHosts, hostsWithRole } from "../../model/clusterConfig";
import { ETCD_CONFIG, MAKE_ETCD_CERTIFICATES, etcdConfigFile } from "./etcdCertificates";
import { machines } from "../machines";
import { type HostScript, loadScript } from "../hostScript";
import { RETRY } from "../maintenanceScript";
import { APPLY_MANIFESTS, MANIFESTS, VERIFY_LEADERS } from "../manifests/manifestScripts";
import { proxyEnvironment } from "../proxy";
import { SETTINGS_DIRECTORY } from "./componentFiles";
import { renderFoundingConfig, renderInitialiseConfig, renderJoinConfig } from "./kubeadmConfig";
import { settingsFiles } from "./settingsFiles";

/** kubeadm's phases by what they touch: the single host, or the cluster as a whole. */
const HOST_PHASES = ["certs", "kubeconfig", "etcd", "kubelet-start"];
const CLUSTER_PHASES = ["upload-config", "bootstrap-token", "addon"];
/** Replaced by quorate's own: preflight, manifests, waiting, labels and taints, certificates carried as a secret. */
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

/** Hash over everything that control planes are configured with; a change is applied to one after the other. */
export function configurationHash(config: ClusterConfig, host: HostConfig): string {
    const text = [...settingsFiles(config, host).map((file) => file.content), ...proxyEnvironment(config)];
    return createHash("sha256").update(text.join("\n")).digest("hex").slice(0, 16);
}

const peerUrl = (host: HostConfig) => `${host.name}=https://${host.address}:2380`;

const isExternal = ({ etcd }: ClusterConfig) => etcd.topology === "external";

/** Makes or finds the cluster's identity on its first control plane, and hands it out. */
export function renderPki(config: ClusterConfig, first: HostConfig): HostScript {
    const controlPlanes = hostsWithRole(config, "control-plane");
    const members = etcdHosts(config);
    const external = isExternal(config);
    return {
        step: "pki",
        settings: {
            cluster: config.name,
            members: members.map(peerUrl).join(","),
            others: controlPlanes.filter(({ name }) => name !== first.name).map(({ address }) => address),
            // What is handed out to a new machine depends on whether the cluster is formed by now.
            machines: machines([...new Set([...controlPlanes, ...members])]),
        },
        files: [...settingsFiles(config, first), ...(external ? [etcdConfigFile(config, first)] : [])],
        body: scripts("identityFiles.sh", "pki.sh", ...(external ? ["etcdIdentity.sh"] : [])).replace(
            "@CONFIG@",
            external ? ETCD_CONFIG : "quorate/cluster.yaml",
        ),
        output: "own",
    };
}

/** Puts the identity onto a control plane. The same text for every host and every configuration: what comes in differs. */
export function renderIdentity(): HostScript {
    return { step: "identity", body: identityScript("pki/ca.crt") };
}

/** @param authority tells whose identity a host has, below /etc/kubernetes */
export function identityScript(authority: string): string {
    return scripts("secrets.sh", "identity.sh").replaceAll("@AUTHORITY@", authority);
}

/** Starts a founding control plane; all of them run at the same time. */
export function renderFound(config: ClusterConfig, host: HostConfig): HostScript {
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
            { path: `${SETTINGS_DIRECTORY}/founding.yaml`, mode: "0600", content: renderFoundingConfig(config, host) },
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

/** How long a member of a host that is not configured any more stays silent before it counts as gone, in seconds. */
const PATIENCE = 15;
/** How long members may take to be whole after the change before, in seconds. */
const SETTLING = 60;

/**
 * Joins a later control plane, takes out members that are dead for good, or applies changed settings; must run on one
 * control plane at a time.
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
            // A recovery has API servers leave out lost members: they ask them again when others are there in their place.
            ...(isExternal(config) && { machines: machines(etcdHosts(config)) }),
            configuration: configurationHash(config, host),
        },
        files: [{ path: `${SETTINGS_DIRECTORY}/join.yaml`, mode: "0600", content: renderJoinConfig(config, host) }],
        body: [
            RETRY,
            APPLY_MANIFESTS,
            VERIFY_LEADERS,
            scripts("secrets.sh", "membership.sh", "joining.sh", "servingCertificate.sh"),
            scripts("declaredSettings.sh", "applySettings.sh"),
            ...beside,
            script("member.sh"),
        ].join("\n"),
    };
}

/** What `membership.sh` reads: who is configured to have a member of etcd. */
export function membershipSettings(config: ClusterConfig) {
    const members = etcdHosts(config);
    return {
        control_planes: members.map(({ name }) => name),
        addresses: members.map(({ address }) => address),
        patience: PATIENCE,
        settling: SETTLING,
    };
}

/**
 * Writes kubeadm's records and kube-proxy into the cluster, once, and prints the administrator's kubeconfig.
 * @param edition another one makes it run again, to print what the host has by then
 */
export function renderInitialise(config: ClusterConfig, first: HostConfig, edition = 0): HostScript {
    const addons = ["addon/coredns", ...(hasKubeProxy(config) ? [] : ["addon/kube-proxy"])];
    return {
        step: "initialise",
        settings: {
            endpoint: `${config.endpoint.address}:${config.endpoint.port}`,
            skipped_phases: [...UNUSED_PHASES, ...HOST_PHASES, ...addons].join(","),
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

/** The last touch on a control plane, once the cluster is formed. @param isFirst it applies the add-ons and the nodes' labels */
export function renderFinalize(config: ClusterConfig, isFirst = true): HostScript {
    const [snapshots, has_approver] = [takesSnapshots(config), securityOf(config).verifyKubelets];
    const runs = { snapshots, approver: has_approver, addons: isFirst, nodes: isFirst };
    const retired = Object.entries(runs).flatMap(([step, isRun]) => (isRun ? [] : [step]));
    const settings = { snapshots, has_approver, retired };
    return { step: "finalize", settings, body: script("finalize.sh") };
}
