import { RemoteError } from "../../../../../maintenance/adapters/ssh/remote";
import { RefusedError } from "../../../../../maintenance/base/errors";
import type { ClusterPorts } from "../../../../../maintenance/ports/clusterPorts";
import type { NodePreview } from "../../../../../maintenance/ports/kubeadm";
import type { Request } from "./simPorts";
import type { World } from "./world";

/** What the hosts of a kubeadm cluster have downloaded, and what they report. */
export interface SimKubeadm {
    readonly cache: Map<string, "resolved" | "downloaded">;
    /** As `HOST IMAGE`. */
    readonly pulled: Set<string>;
    /** Why a host's repository is refused. */
    readonly repositories: Record<string, string>;
    readonly previews: Record<string, Partial<NodePreview>>;
    /** What the new binaries reject on a host. */
    rejected?: Record<string, string[]>;
    unpullable?: RegExp;
    /** The new kubeadm's default, if it is not the staged version. */
    etcd?: string;
}

/** Adds repositories and registries, and the rule that nothing is used before its download or after its deletion. */
export function withKubeadm(world: World, ports: ClusterPorts, request: Request): ClusterPorts {
    const releases = world.releases!;
    const { cache, pulled, repositories, previews } = releases.kubeadm!;
    const { staged, hosts } = releases;
    const expect = (isTrue: boolean, what: string) => void (isTrue || world.violations.push(what));
    const withDownloads =
        (port) =>
        (name, ...args) => {
            expect(cache.get(name) === "downloaded", `${name} lacks its packages`);
            return port(name, ...args);
        };
    const fetch = (state) =>
        request((name) => {
            if (name in repositories) throw new RefusedError("upgrade", [`${name}: ${repositories[name]}`], "fix it");
            if (cache.get(name) !== "downloaded") cache.set(name, state);
            return { packages: [], warnings: [] };
        });
    const imagesOf = (name) => (hosts[name]!.running["control-plane"] ? [`kube-apiserver:v${staged.kubernetes}`] : []);
    return {
        ...ports,
        kubernetesPackages: {
            resolve: fetch("resolved"),
            download: fetch("downloaded"),
            clean: request((name, scope) => void ([cache.get(name), "all"].includes(scope) && cache.delete(name))),
        },
        kubeadm: {
            cluster: request(() => ({
                version: releases.recorded.kubernetes,
                addons: Object.entries(releases.images).map(([name, image]) => ({ name, image })),
            })),
            manifestVersions: request((name) => {
                const { files, running } = hosts[name]!;
                return { kubernetes: [files.kubernetes], etcdTag: running.etcd && `${files.etcd}-0` };
            }),
            imageTags: request((_name, version) => ({
                etcd: `${releases.kubeadm!.etcd ?? staged.etcd}-0`,
                "kube-proxy": `v${version}`,
                coredns: "v1.14.2",
            })),
            preview: request((name) => {
                expect(cache.has(name), `${name} lacks the new kubeadm`);
                return {
                    edits: [],
                    manifestDiff: [],
                    images: imagesOf(name),
                    blockers: [],
                    warnings: [],
                    ...previews[name],
                };
            }),
            checkSettings: request((name) => {
                expect(cache.has(name), `${name} lacks the new kubelet`);
                for (const image of imagesOf(name)) expect(pulled.has(`${name} ${image}`), `${name} lacks ${image}`);
                return { problems: releases.kubeadm!.rejected?.[name] ?? [], warnings: [] };
            }),
            addonEdits: request(() => []),
            pull: request((name, images) => {
                for (const image of images) {
                    if (releases.kubeadm!.unpullable?.test(`${name} ${image}`))
                        throw new RemoteError(name, `cannot pull ${image}`, 1);
                    pulled.add(`${name} ${image}`);
                }
            }),
        },
        releases: {
            ...ports.releases,
            prepare: withDownloads(ports.releases.prepare),
            rollBack: withDownloads(ports.releases.rollBack),
            activate: withDownloads((name, ...args) => {
                for (const image of imagesOf(name)) {
                    expect(pulled.has(`${name} ${image}`), `${name} lacks ${image}`);
                    expect(releases.snapshots > 0, `${name} was upgraded without a snapshot`);
                }
                return ports.releases.activate(name, ...args);
            }),
        },
        addons: { ...ports.addons, configureCluster: withDownloads(ports.addons.configureCluster) },
    };
}
