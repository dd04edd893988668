import { versionsSchema } from "../../model/cluster/programs";
import type { ClusterConfig, Role } from "../../model/clusterConfig";
import type { ConfigProblem } from "../../model/configError";
import catalogue from "./catalogueDate.json";
import {
    type Architecture,
    type Component,
    type Download,
    type UpstreamFile,
    CNI_PLUGINS,
    downloads,
    fileOf,
    mirrored,
    upstreamFiles,
} from "./downloads";
import imageDigests from "./imageDigests.json";
import releases from "./releases.json";

// The catalogue: the binaries and images of each component version, with their checksums and digests.

/** A binary that is installed on nodes, whatever its source. */
export interface Program {
    readonly name: string;
    /** Path inside a bundle. */
    readonly inBundle: string;
    readonly destination: string;
}

export interface Image {
    readonly name: string;
    readonly reference: string;
    /** The configured version that decides which one it is. */
    readonly version: keyof Versions;
}

/** A download with its checksums. */
export interface Release extends Pick<Download, "name" | "version" | "url" | "members"> {
    readonly sha256: Readonly<Record<Architecture, string>>;
}

export type NodeRole = Exclude<Role, "load-balancer" | "etcd">;
type Versions = ClusterConfig["versions"];
type Checksums = Readonly<Record<string, string>>;

/** `releases.json`: checksums by download, version and architecture; newest version first. */
export type ChecksumTable = Record<string, Record<string, Partial<Record<Architecture, string>>>>;
/** `imageDigests.json`: digests by repository and tag; newest version first. */
export type DigestTable = Record<string, Record<string, string>>;
const CHECKSUMS: ChecksumTable = releases;
const DIGESTS: DigestTable = imageDigests;

/** The catalogue's digest of each image's multi-architecture index, by reference. */
export const KNOWN_DIGESTS: ReadonlyMap<string, string> = new Map(
    Object.entries(DIGESTS).flatMap(([repository, tags]) =>
        Object.entries(tags).map(([tag, digest]) => [`${repository}:${tag}`, digest] as const),
    ),
);

/** The catalogue has no release that was published after this day, such as `2026-09-25`. */
export const CATALOGUE_DATE: string = catalogue.date;

/** A placeholder version, for lookups whose result does not depend on it. */
export const ANY_VERSION = "1.0.0";

const BINARIES = [
    "kubeadm",
    "kubelet",
    "kubectl",
    "containerd",
    "containerd-shim-runc-v2",
    "ctr",
    "etcdctl",
    "etcdutl",
];

const binary = (name: string) => ({ name, inBundle: `bin/${name}`, destination: `/usr/local/bin/${name}` });

/** Every program of a node. The container runtime's `runc` comes from the distribution where a bundle has none. */
export function programs(): readonly Program[] {
    return [
        ...BINARIES.map(binary),
        ...CNI_PLUGINS.map((name) => ({ name, inBundle: `cni/${name}`, destination: `/opt/cni/bin/${name}` })),
    ];
}

/**
 * The binaries of a control plane. It needs etcd to inspect snapshots: as a binary with external etcd, and otherwise
 * from the image.
 */
export function controlPlanePrograms({ etcd }: Pick<ClusterConfig, "etcd">): readonly Program[] {
    return etcd.topology === "external" ? [...programs(), binary("etcd")] : programs();
}

/** The binaries of an external etcd host. kubeadm creates its certificates. */
export function etcdPrograms(): readonly Program[] {
    return ["kubeadm", "etcd", "etcdctl", "etcdutl"].map(binary);
}

const image = (version: keyof Versions, reference: string, name: string = version) => ({ name, reference, version });

/** Images a node of this role runs before any workload. */
export function images(versions: Versions, role: NodeRole): readonly Image[] {
    const kubernetes = (name: string) => image("kubernetes", `registry.k8s.io/${name}:${versions.kubernetes}`, name);
    const everywhere = [
        image("pause", pauseImage(versions)),
        kubernetes("kube-proxy"),
        image("flannel", `ghcr.io/flannel-io/flannel:${versions.flannel}`),
        image("coredns", `registry.k8s.io/coredns/coredns:${versions.coredns}`),
    ];
    const controlPlane = [
        ...["kube-apiserver", "kube-controller-manager", "kube-scheduler"].map(kubernetes),
        image("etcd", `registry.k8s.io/etcd:${etcdImageTag(versions)}`),
    ];
    return role === "control-plane" ? [...controlPlane, ...everywhere] : everywhere;
}

/** The images of the optional add-ons. Every node has those that are enabled. */
export function addonImages(versions: Versions): readonly Image[] {
    const addon = (version: keyof Versions, name: string, directory: string) =>
        image(version, `registry.k8s.io/${directory}/${name}:${versions[version]}`, name);
    return [
        addon("metricsServer", "metrics-server", "metrics-server"),
        addon("kubeNetworkPolicies", "kube-network-policies", "networking"),
    ];
}

/** etcd's image carries the packaging revision that kubeadm's own list gives it. */
export function etcdImageTag(versions: Versions): string {
    return `${versions.etcd.bare}-0`;
}

/** The sandbox image that kubelet and containerd must agree on. */
export function pauseImage(versions: Versions): string {
    return `registry.k8s.io/pause:${versions.pause}`;
}

/** The two parts of a reference that has a tag. */
export function repositoryAndTag(reference: string): readonly [repository: string, tag: string] {
    const colon = reference.lastIndexOf(":");
    return [reference.slice(0, colon), reference.slice(colon + 1)];
}

function checksumOf({ name, version, architecture, url }: UpstreamFile, given: Checksums = {}): string | undefined {
    return CHECKSUMS[name]?.[version]?.[architecture] ?? given[url];
}

/**
 * What to download for these versions from the projects' own sites, or from a mirror that has the same paths.
 * @param given `artifacts.checksums`, for files that are not in the catalogue
 * @throws Error naming a file that has no checksum
 */
export function releaseDownloads(versions: Versions, mirror?: string, given?: Checksums): readonly Release[] {
    return downloads(versions).map((download) => {
        const checksum = (architecture: Architecture): string => {
            const file = fileOf(download, architecture);
            const found = checksumOf(file, given);
            if (found !== undefined) return found;
            throw new Error(`${checksumKey(file.url)} is missing; copy it from ${file.checksumUrl}`);
        };
        const { name, version, url, members } = download;
        const sha256 = { amd64: checksum("amd64"), arm64: checksum("arm64") };
        return { name, version, url: mirrored(url, mirror), sha256, members };
    });
}

/** What one version of a component needs from the catalogue. */
export interface ComponentArtifacts {
    /** The component's version. All other components have placeholders. */
    readonly versions: Versions;
    readonly files: readonly UpstreamFile[];
    readonly images: readonly Image[];
}

/** The files and images of one version of a component. @throws ZodError for text that is not a version */
export function artifactsOf(component: Component, version: string): ComponentArtifacts {
    const versions = versionsSchema.parse({ kubernetes: ANY_VERSION, [component]: version });
    return {
        versions,
        files: upstreamFiles(versions).filter((file) => file.component === component),
        images: [...images(versions, "control-plane"), ...addonImages(versions)].filter(
            (image) => image.version === component,
        ),
    };
}

/** The versions for which the catalogue has every checksum and every digest, newest first. */
export function completeVersions(component: Component): readonly string[] {
    const sample = artifactsOf(component, ANY_VERSION);
    const [table = {}] = [
        ...sample.files.map(({ name }) => CHECKSUMS[name]),
        ...sample.images.map(({ reference }) => DIGESTS[repositoryAndTag(reference)[0]]),
    ];
    return Object.keys(table)
        .map((version) => artifactsOf(component, version))
        .filter(({ files }) => files.every((file) => checksumOf(file) !== undefined))
        .filter((needed) => needed.images.every(({ reference }) => KNOWN_DIGESTS.has(reference)))
        .map(({ versions }) => String(versions[component]));
}

/**
 * Strips a package or image suffix: `1.36.3` for `1.36.3-1.1`, under which upstream publishes no file. Undefined if
 * there is no suffix.
 */
export function withoutPackageSuffix(versions: Versions, component: Component): string | undefined {
    return /^([^-]+)-(?!alpha|beta|rc)/.exec(String(versions[component]))?.[1];
}

/** The command that pins a version, quoted for a message. @param choice `KEY` or `KEY=VERSION` */
export function pinCommand(choice: string, stack = "STACK"): string {
    return `\`quorate versions --stack ${stack} --pin ${choice}\``;
}

/**
 * The problems for a version with missing checksums or digests. The first one suggests the newest complete release of
 * each minor version.
 */
export function incompleteVersion(
    versions: Versions,
    component: Component,
    missing: readonly ConfigProblem[],
): ConfigProblem[] {
    const [path, version] = [`versions.${component}`, String(versions[component])];
    const release = withoutPackageSuffix(versions, component);
    if (release !== undefined)
        return [{ path, message: `${version} has the suffix of a package or image; write ${release}` }];
    const byMinor = Map.groupBy(completeVersions(component), (version) => version.split(".", 2).join("."));
    const offered = [...byMinor.values()].map(([newest]) => newest);
    const message =
        `quorate's catalogue (${CATALOGUE_DATE}) lacks checksums or digests for ${version}; ` +
        `set the keys below with ${pinCommand(`${component}=${version}`)}, ` +
        `write a version that needs none (${offered.join(", ")}), or use artifacts.source: bundle`;
    return [{ path, message }, ...missing];
}

/** The files that have a checksum neither in the catalogue nor in the configuration. */
export function filesWithoutChecksum(versions: Versions, given?: Checksums): readonly UpstreamFile[] {
    return upstreamFiles(versions).filter((file) => checksumOf(file, given) === undefined);
}

/** Every missing checksum with its source, and every configured checksum that cannot be right. */
export function releaseProblems({
    artifacts,
    versions,
}: Pick<ClusterConfig, "artifacts" | "versions">): ConfigProblem[] {
    if (artifacts.source === "bundle") return [];
    const { checksums = {} } = artifacts;
    const missing = Map.groupBy(filesWithoutChecksum(versions, checksums), ({ component }) => component);
    const files = upstreamFiles(versions);
    return [
        ...[...missing].flatMap(([component, itsFiles]) =>
            incompleteVersion(
                versions,
                component,
                itsFiles.map(({ url, checksumUrl }) => ({
                    path: checksumKey(url),
                    message: `is missing; copy it from ${checksumUrl}`,
                })),
            ),
        ),
        ...Object.entries(checksums).flatMap(([url, checksum]) => {
            const file = files.find((each) => each.url === url);
            const message =
                file === undefined
                    ? "is not the upstream URL of a download of the configured versions; remove it"
                    : checksumFault(file, checksum, checksums);
            return message === undefined ? [] : [{ path: checksumKey(url), message }];
        }),
    ];
}

/** Hosts cache downloads by checksum, so the checksum of another file would install that file without an error. */
function checksumFault(file: UpstreamFile, checksum: string, given: Checksums): string | undefined {
    const known = checksumOf(file);
    if (known === checksum) return undefined;
    if (known !== undefined) return `contradicts quorate's catalogue, which has ${known} for this file; remove it`;
    const inCatalogue = Object.entries(CHECKSUMS).flatMap(([name, byVersion]) =>
        Object.entries(byVersion)
            .filter(([, sums]) => Object.values(sums).includes(checksum))
            .map(([version]) => `${name} ${version}`),
    );
    const other = inCatalogue[0] ?? Object.keys(given).find((url) => url !== file.url && given[url] === checksum);
    return other === undefined ? undefined : `is also the checksum of ${other}; copy it from ${file.checksumUrl}`;
}

function checksumKey(url: string): string {
    return `artifacts.checksums["${url}"]`;
}
