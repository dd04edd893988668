import { nodeTimes } from "../../model/cluster/failureDetection";
import { hasOwnCni } from "../../model/cluster/network";
import { optionalAddons } from "../../model/cluster/security";
import { type ClusterConfig, type PoolConfig, balancerHosts } from "../../model/clusterConfig";
import type { Duration } from "../../model/duration";
import { type NodeRole, pauseImage } from "../artifacts/catalogue";
import { type PinnedImage, pinnedImages } from "../artifacts/digests";
import { type HostFile, type HostScript, loadScript } from "../hostScript";
import { POD_NETWORK_UNITS, podNetworkFiles } from "../network/podNetworkFiles";
import { balancingNodeRules, nodeRules, packetFilterBody, packetFilterFiles } from "../packetFilter/packetFilter";
import { proxyDropIn, proxyDropInPath, proxyEnvironment } from "../proxy";
import { declaredRelease, releaseLines } from "../release/declaredRelease";
import { CONTAINERD_UNIT, KUBELET_DROP_IN, KUBELET_UNIT, renderContainerdConfig } from "./containerdConfig";
import { dropIns } from "./dropIns";
import { hasRegistries, REMOVE_REGISTRIES } from "./registries";

/** kubelet's default nodeStatusUpdateFrequency. */
const KUBELET_STATUS_SECONDS = 10;

/**
 * The step that configures and starts containerd. It may restart containerd, so running nodes get it one at a time.
 * @param pool of a worker
 */
export function renderRuntime(role: NodeRole, config: ClusterConfig, pool?: PoolConfig): HostScript {
    const { registries = [], kubelet, network, versions } = config;
    const proxy = proxyEnvironment(config);
    const balancers = balancerHosts(config);
    // If the host is also a load balancer, that step writes the same file, so both must use the same rules.
    const rules = balancers.some((host) => host.role === role) ? balancingNodeRules : nodeRules;
    const extra = dropIns(config.containerd, pool?.containerd);
    return {
        step: "container-runtime",
        hasBaseline: true,
        settings: {
            ...extra.settings,
            ...REMOVE_REGISTRIES.settings,
            has_registries: hasRegistries(config),
            // Images from a mirror are pinned by digest, so containerd needs no restart to learn about that mirror.
            loads_registries: registries.length > 0,
            status_seconds: nodeTimes(config)?.nodeStatusInterval.wholeSeconds ?? KUBELET_STATUS_SECONDS,
            proxy,
            proxy_file: proxyDropInPath("containerd.service"),
            // Reruns the step when the release changes, because reverting a staged release can activate other images.
            release: releaseLines(declaredRelease(config)),
            units: hasOwnCni({ network }) ? [] : POD_NETWORK_UNITS,
        },
        prelude: loadScript(__dirname, "beforeRuntime.sh"),
        files: [
            {
                path: "/etc/containerd/config.toml",
                mode: "0644",
                content: renderContainerdConfig(pauseImage(versions)),
                isVersioned: true,
                appends: "runc_options",
            },
            ...extra.files,
            { path: "/etc/systemd/system/containerd.service", mode: "0644", content: CONTAINERD_UNIT },
            { path: "/etc/systemd/system/kubelet.service", mode: "0600", content: KUBELET_UNIT },
            { path: "/etc/systemd/system/kubelet.service.d/10-kubeadm.conf", mode: "0600", content: KUBELET_DROP_IN },
            shutdownDelay(kubelet.shutdownGracePeriod),
            ...proxyDropIn("containerd.service", proxy),
            ...(hasOwnCni({ network }) ? [] : podNetworkFiles()),
            ...packetFilterFiles(rules(config)),
        ],
        body: packetFilterBody() + REMOVE_REGISTRIES.body + loadScript(__dirname, "runtime.sh"),
    };
}

/** The step that pulls or imports this role's images, and the bundle's additional ones. It restarts nothing. */
export function renderImages(role: NodeRole, config: ClusterConfig): HostScript {
    const { artifacts } = config;
    const own = artifacts.source === "bundle" ? artifacts.images : [];
    return {
        step: "images",
        settings: {
            bundle: artifacts.source === "bundle" ? artifacts.directory : "",
            images: [...ofNode(role, config), ...own].map(imageLine),
            optional_images: optionalImages(config),
            registry: artifacts.source === "mirror" ? artifacts.imageRegistry : "",
            hosts_directory: REMOVE_REGISTRIES.settings.hosts_directory,
        },
        body: loadScript(__dirname, "images.sh"),
    };
}

/** A bundle or a mirror may lack the image of an add-on that only the preset asks for. */
function optionalImages(config: ClusterConfig): readonly string[] {
    if (config.artifacts.source === "release") return [];
    return optionalAddons(config).flatMap(({ name, isEnabled, isExplicit }) =>
        isEnabled && !isExplicit ? [name] : [],
    );
}

/** An image's name, reference and, if it is pulled, digest. */
function imageLine({ name, reference, digest }: Pick<PinnedImage, "name" | "reference" | "digest">): string {
    return [name, reference, ...(digest === undefined ? [] : [digest])].join(" ");
}

/** A node's images. Only a control plane with stacked etcd needs etcd's. */
function ofNode(role: NodeRole, config: ClusterConfig): readonly PinnedImage[] {
    const images = pinnedImages(config, role);
    return config.etcd.topology === "external" ? images.filter(({ name }) => name !== "etcd") : images;
}

/**
 * The last file by name wins, in any directory. Ubuntu's unattended-upgrades has one that allows only 30 s, and sorts
 * after the 99-kubelet.conf that kubelet writes (kubernetes#102818).
 */
const LOGIND_DROP_IN = "/etc/systemd/logind.conf.d/zz-quorate.conf";

/**
 * Lets kubelet delay a host's shutdown until its pods have terminated. Without this, it would not stop them at all
 * (TRAPS 40).
 */
function shutdownDelay(gracePeriod: Duration): HostFile {
    return { path: LOGIND_DROP_IN, mode: "0644", content: `[Login]\nInhibitDelayMaxSec=${gracePeriod.wholeSeconds}\n` };
}
