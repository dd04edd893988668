import { labReleases, type ReleaseName, releaseVersions } from "./labReleases";

/** One container image of the bundle. */
export interface ImageRecipe {
    /** Name of the archive, without `.tar`. */
    readonly name: string;
    readonly reference: string;
    /** Programs by path in the image: `artifact/program`, as in the catalogue. */
    readonly programs: Readonly<Record<string, string>>;
    /** Adds a lower layer with nft, iptables, conntrack and a shell. */
    readonly networkTools?: boolean;
    readonly entrypoint: readonly string[];
    readonly command?: readonly string[];
    /** As a Dockerfile's VOLUME. */
    readonly volume?: string;
    /** As a Dockerfile's USER. */
    readonly user?: string;
}

const kubernetesImage = (program: string, version: string, networkTools: boolean): ImageRecipe => ({
    name: program,
    reference: `registry.k8s.io/${program}:v${version}`,
    programs: { [`/usr/local/bin/${program}`]: `kubernetes/${program}` },
    networkTools,
    entrypoint: [`/usr/local/bin/${program}`],
});

/** @param isDynamic whether Kubernetes' binaries need the C library, which is in the packet-filter layer */
const recipes = (versions: ReturnType<typeof releaseVersions>, isDynamic: boolean): readonly ImageRecipe[] => [
    kubernetesImage("kube-apiserver", versions.kubernetes, isDynamic),
    kubernetesImage("kube-controller-manager", versions.kubernetes, isDynamic),
    kubernetesImage("kube-scheduler", versions.kubernetes, isDynamic),
    kubernetesImage("kube-proxy", versions.kubernetes, true),
    {
        name: "etcd",
        reference: `registry.k8s.io/etcd:${versions.etcd}-0`,
        programs: Object.fromEntries(
            ["etcd", "etcdctl", "etcdutl"].map((program) => [`/usr/local/bin/${program}`, `${program}/${program}`]),
        ),
        entrypoint: [],
        command: ["etcd"],
    },
    {
        name: "pause",
        reference: `registry.k8s.io/pause:${versions.pause}`,
        programs: { "/pause": "pause/usr/bin/catatonit" },
        entrypoint: ["/pause", "-P"],
    },
    {
        name: "coredns",
        reference: `registry.k8s.io/coredns/coredns:v${versions.coredns}`,
        programs: { "/coredns": "coredns/coredns" },
        entrypoint: ["/coredns"],
    },
    {
        name: "flannel",
        reference: `ghcr.io/flannel-io/flannel:v${versions.flannel}`,
        programs: { "/opt/bin/flanneld": "flannel/flanneld" },
        networkTools: true,
        entrypoint: ["/opt/bin/flanneld"],
    },
    {
        name: "metrics-server",
        reference: `registry.k8s.io/metrics-server/metrics-server:v${versions.metricsServer}`,
        programs: { "/metrics-server": "metrics-server/metrics-server" },
        entrypoint: ["/metrics-server"],
    },
    {
        name: "kube-network-policies",
        reference: `registry.k8s.io/networking/kube-network-policies:v${versions.kubeNetworkPolicies}`,
        programs: { "/bin/netpol": "kube-network-policies/netpol" },
        entrypoint: [],
        command: ["/bin/netpol"],
    },
    {
        name: "agnhost",
        reference: `registry.k8s.io/e2e-test-images/agnhost:${versions.agnhost}`,
        programs: { "/agnhost": "agnhost/agnhost" },
        entrypoint: ["/agnhost"],
        command: ["pause"],
    },
    {
        name: "skipper",
        reference: `registry.opensource.zalan.do/teapot/skipper:v${versions.skipper}`,
        programs: { "/usr/bin/skipper": "skipper/skipper" },
        entrypoint: [],
        command: ["/usr/bin/skipper"],
    },
];

/** The images of a release: same names, paths and entry points as the ones their projects publish. */
export function releaseImages(release: ReleaseName): readonly ImageRecipe[] {
    return recipes(releaseVersions(release), labReleases[release].conda !== undefined);
}

/** The images of the current release. */
export const imageRecipes: readonly ImageRecipe[] = releaseImages("current");

/** The full name of one of the bundle's images. @throws Error for a name that is not in the catalogue */
export function imageReference(name: string): string {
    const recipe = imageRecipes.find((candidate) => candidate.name === name);
    if (recipe === undefined) throw new Error(`no image "${name}" in the catalogue of images`);
    return recipe.reference;
}
