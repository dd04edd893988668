import { type Component, type CondaBuild, type ReleaseName, labReleases } from "./labReleases";
import { architecture, artifactVersions as versions } from "./versions";

/** Binaries that share a source and a version. */
export interface Artifact {
    readonly name: string;
    readonly version: string;
    /** The binaries' file names. */
    readonly programs: readonly string[];
    /** If omitted, they are always downloaded. */
    readonly build?: GoBuild;
    /** The project's published binaries. If omitted, they are always built. */
    readonly release?: Release;
}

/** How to build programs from Go modules. */
export interface GoBuild {
    /** More source files, by their path in the module. A change among the module's own rebuilds all its programs. */
    readonly sources?: Readonly<Record<string, string>>;
    /** Directory below `modules/` whose go.mod and go.sum pin everything. Default: `lab`, whose programs share a build cache. */
    readonly module?: string;
    /** Import path of each program, in the order of `programs`. */
    readonly packages: readonly string[];
    /** String variables for the linker to set, such as the version. */
    readonly variables?: Readonly<Record<string, string>>;
    /** Links C code statically; needs a C compiler. */
    readonly staticC?: boolean;
    /** Compiles the packages' tests, as `NAME.test`. */
    readonly tests?: boolean;
}

/** Published files. Each is checked against its checksum. */
export interface Release {
    readonly files: readonly ReleaseFile[];
}

export type ReleaseFile = {
    readonly url: string;
    /** For an archive, the path of each wanted binary. If omitted, the file itself is the binary. */
    readonly members?: readonly string[];
} & (
    | {
          /** A file of `sha256  name` lines, or of a bare sha256. */
          readonly checksumUrl: string;
      }
    | { readonly sha256: string }
);

function kubernetesVersionVariables(version: string): Record<string, string> {
    const [major, minor] = version.split(".");
    return Object.fromEntries(
        ["k8s.io/component-base/version", "k8s.io/client-go/pkg/version"].flatMap((source) =>
            Object.entries({
                gitVersion: `v${version}`,
                gitMajor: `${major}`,
                gitMinor: `${minor}`,
                gitCommit: "lab",
                gitTreeState: "clean",
                buildDate: "2026-01-01T00:00:00Z",
            }).map(([variable, value]) => [`${source}.${variable}`, value]),
        ),
    );
}

const kubernetesPrograms = [
    ...["kube-apiserver", "kube-controller-manager", "kube-scheduler", "kube-proxy"],
    ...["kubeadm", "kubectl", "kubelet"],
];

const github = (repository: string, tag: string, file: string): string =>
    `https://github.com/${repository}/releases/download/${tag}/${file}`;

const etcdProgram = (name: string, importPath: string, version: string): Artifact => {
    const folder = `etcd-v${version}-linux-${architecture}`;
    const release = (file: string): string => github("etcd-io/etcd", `v${version}`, file);
    const file: ReleaseFile = {
        url: release(`${folder}.tar.gz`),
        checksumUrl: release("SHA256SUMS"),
        members: [`${folder}/${name}`],
    };
    const build = { packages: [importPath] };
    return { name, version, programs: [name], build, release: { files: [file] } };
};

const containerd = (version: string): Artifact => ({
    name: "containerd",
    version,
    programs: ["containerd", "ctr", "containerd-shim-runc-v2"],
    build: {
        packages: ["containerd", "ctr", "containerd-shim-runc-v2"].map(
            (program) => `github.com/containerd/containerd/v2/cmd/${program}`,
        ),
        variables: { "github.com/containerd/containerd/v2/version.Version": version },
    },
    release: archiveRelease("containerd/containerd", `v${version}`, {
        file: `containerd-${version}-linux-${architecture}.tar.gz`,
        checksumSuffix: ".sha256sum",
        members: ["bin/containerd", "bin/ctr", "bin/containerd-shim-runc-v2"],
    }),
});

const kubernetes = (version: string): Artifact => ({
    name: "kubernetes",
    version,
    programs: kubernetesPrograms,
    build: {
        packages: kubernetesPrograms.map((program) => `k8s.io/kubernetes/cmd/${program}`),
        variables: kubernetesVersionVariables(version),
    },
    release: {
        files: kubernetesPrograms.map((program) => {
            const url = `https://dl.k8s.io/release/v${version}/bin/linux/${architecture}/${program}`;
            return { url, checksumUrl: `${url}.sha256` };
        }),
    },
});

const condaPrograms = {
    client: ["kubectl"],
    node: ["kubeadm", "kubelet", "kube-proxy"],
    server: ["kube-apiserver", "kube-controller-manager", "kube-scheduler"],
};

const condaKubernetes = (version: string, { build, sha256 }: CondaBuild): Artifact => ({
    name: "kubernetes",
    version,
    programs: kubernetesPrograms,
    release: {
        files: (["client", "node", "server"] as const).map((part) => ({
            url: `https://conda.anaconda.org/conda-forge/linux-64/kubernetes-${part}-${version}-${build}.conda`,
            sha256: sha256[part],
            members: condaPrograms[part].map((program) => `bin/${program}`),
        })),
    },
});

const coredns = (version: string): Artifact => ({
    name: "coredns",
    version,
    programs: ["coredns"],
    build: {
        packages: ["lab/coredns"],
        sources: { "coredns/hosts.go": 'package main\n\nimport _ "github.com/coredns/coredns/plugin/hosts"\n' },
    },
    release: archiveRelease("coredns/coredns", `v${version}`, {
        file: `coredns_${version}_linux_${architecture}.tgz`,
        checksumSuffix: ".sha256",
        members: ["coredns"],
    }),
});

const cniPlugins: Artifact = {
    name: "cni-plugins",
    version: versions.cniPlugins,
    programs: ["bridge", "loopback", "host-local", "portmap", "firewall"],
    build: {
        packages: ["main/bridge", "main/loopback", "ipam/host-local", "meta/portmap", "meta/firewall"].map(
            (plugin) => `github.com/containernetworking/plugins/plugins/${plugin}`,
        ),
    },
    release: archiveRelease("containernetworking/plugins", `v${versions.cniPlugins}`, {
        file: `cni-plugins-linux-${architecture}-v${versions.cniPlugins}.tgz`,
        checksumSuffix: ".sha256",
        members: ["./bridge", "./loopback", "./host-local", "./portmap", "./firewall"],
    }),
};

const agnhost: Artifact = {
    name: "agnhost",
    version: versions.agnhost,
    programs: ["agnhost"],
    build: { packages: ["k8s.io/kubernetes/test/images/agnhost"] },
};

const flannel: Artifact = {
    name: "flannel",
    version: versions.flannel,
    programs: ["flanneld"],
    build: {
        packages: ["github.com/flannel-io/flannel"],
        variables: { "github.com/flannel-io/flannel/pkg/version.Version": `v${versions.flannel}` },
        staticC: true,
    },
};

const metricsServer: Artifact = {
    name: "metrics-server",
    version: versions.metricsServer,
    programs: ["metrics-server"],
    build: { module: "metrics-server", packages: ["sigs.k8s.io/metrics-server/cmd/metrics-server"] },
};

const kubeNetworkPolicies: Artifact = {
    name: "kube-network-policies",
    version: versions.kubeNetworkPolicies,
    programs: ["netpol"],
    build: {
        module: "kube-network-policies",
        packages: ["sigs.k8s.io/kube-network-policies/cmd/kube-network-policies/standard"],
    },
};

const skipper: Artifact = {
    name: "skipper",
    version: versions.skipper,
    programs: ["skipper"],
    build: { module: "skipper", packages: ["github.com/zalando/skipper/cmd/skipper"] },
};

/** All artifacts of a release, smallest first, so that a first run shows progress early. */
export function releaseArtifacts(release: ReleaseName): readonly Artifact[] {
    const { versions: changed, module, conda } = labReleases[release];
    const inRelease = (component: Component, describe: (version: string) => Artifact): Artifact => {
        const artifact = describe(changed[component] ?? versions[component]);
        if (changed[component] === undefined || module === undefined || artifact.build === undefined) return artifact;
        return { ...artifact, build: { ...artifact.build, module } };
    };
    return [
        cniPlugins,
        inRelease("etcd", (version) => etcdProgram("etcd", "go.etcd.io/etcd/server/v3", version)),
        inRelease("etcd", (version) => etcdProgram("etcdctl", "go.etcd.io/etcd/etcdctl/v3", version)),
        inRelease("etcd", (version) => etcdProgram("etcdutl", "go.etcd.io/etcd/etcdutl/v3", version)),
        inRelease("containerd", containerd),
        inRelease("kubernetes", (version) => (conda ? condaKubernetes(version, conda) : kubernetes(version))),
        agnhost,
        inRelease("coredns", coredns),
        flannel,
        metricsServer,
        kubeNetworkPolicies,
        skipper,
    ];
}

/** The artifacts of the current release. */
export const clusterArtifacts: readonly Artifact[] = releaseArtifacts("current");

/** The Pulumi command line that drives the lab's cluster. */
export const pulumiArtifact: Artifact = {
    name: "pulumi",
    version: versions.pulumi,
    programs: ["pulumi"],
    build: {
        module: "pulumi",
        packages: ["github.com/pulumi/pulumi/pkg/v3/cmd/pulumi"],
        variables: { "github.com/pulumi/pulumi/sdk/v3/go/common/version.Version": `v${versions.pulumi}` },
    },
    release: {
        files: [
            {
                url: github(
                    "pulumi/pulumi",
                    `v${versions.pulumi}`,
                    `pulumi-v${versions.pulumi}-linux-${architecture === "amd64" ? "x64" : architecture}.tar.gz`,
                ),
                checksumUrl: github("pulumi/pulumi", `v${versions.pulumi}`, `pulumi-${versions.pulumi}-checksums.txt`),
                members: ["pulumi/pulumi"],
            },
        ],
    },
};

interface ReleaseArchive {
    readonly file: string;
    readonly checksumSuffix: string;
    readonly members: readonly string[];
}

function archiveRelease(repository: string, tag: string, archive: ReleaseArchive): Release {
    const url = github(repository, tag, archive.file);
    return { files: [{ url, checksumUrl: url + archive.checksumSuffix, members: archive.members }] };
}
