import type { V1Pod } from "@kubernetes/client-node";
import { Duration } from "../../../model/duration";
import { layoutOf } from "../../../model/hostLayout";
import type { InventoryHost } from "../../../model/inventory";
import { minorDistance, oldestFirst } from "../../../model/release";
import { CONTROL_PLANE, renderScript, SHOW_NODE } from "../../../steps/kubeadmUpgrade/upgradeScripts";
import { imageParts, type KubeadmTarget, type ManifestVersions, tagVersion } from "../../ports/kubeadm";
import { linesOf } from "../../base/linesOf";
import { execOk, type Remote } from "../ssh/remote";
import { type ClusterConfiguration, readConfiguration, type ReadObject } from "./clusterObjects";
import * as edits from "./edits";

const TIMEOUT = Duration.parse("7m");
const ADVERTISED = "kubeadm.kubernetes.io/kube-apiserver.advertise-address.endpoint";

/** The files in a script's output, by name. */
function filesIn(output: string): Map<string, Buffer> {
    const pairs = linesOf(output, "file").map((line) => line.split(" "));
    return new Map(pairs.map(([name = "", content = ""]) => [name, Buffer.from(content, "base64")]));
}

/** Runs a script whose input and output may contain secrets. */
type Run = (script: string, what: string, stdin?: string) => Promise<string>;

/** A node's files at one moment, and what an upgrade makes of them. */
export class NodeFiles {
    private readonly files: ReadonlyMap<string, Buffer>;

    private constructor(
        readonly run: Run,
        private readonly host: InventoryHost,
        private readonly cluster: ClusterConfiguration,
        private readonly shown: string,
    ) {
        this.files = filesIn(shown);
    }

    static async read(remote: Remote, read: ReadObject, host: InventoryHost): Promise<NodeFiles> {
        const run: Run = (script, what, stdin = "") =>
            execOk(remote, host, script, { what, stdin, timeout: TIMEOUT, isOutputSecret: true });
        return new NodeFiles(run, host, await readConfiguration(read), await run(SHOW_NODE, "reading kubeadm's files"));
    }

    /** @throws Error if the node lacks the file */
    content(path: string): Buffer {
        const found = this.files.get(path.slice(path.lastIndexOf("/") + 1));
        if (found === undefined) throw new Error(`${path} is missing; expected the file that kubeadm writes`);
        return found;
    }

    /** The versions in a control plane's manifests. @throws Error for an image without a version */
    versions(): ManifestVersions {
        const hasMember = this.files.has("etcd.yaml") && !this.cluster.etcd?.external;
        const kubernetes = oldestFirst(CONTROL_PLANE.map((component) => this.image(component).version));
        return { kubernetes, etcdTag: hasMember ? this.image("etcd").tag : undefined };
    }

    /** What kubeadm needs to render a control plane's files; by default, for the versions that it has now. */
    configuration({ kubernetes, etcdTag }: KubeadmTarget = this.current()): string {
        const { cluster, host } = this;
        const [, advertiseAddress, port] = /^\[?(.*?)\]?:(\d+)$/.exec(this.endpoint()) ?? [];
        const init = {
            apiVersion: cluster.apiVersion,
            kind: "InitConfiguration",
            localAPIEndpoint: { advertiseAddress, bindPort: Number(port) },
            nodeRegistration: { name: host.name, criSocket: "unix:///unused" },
        };
        const pinned = etcdTag && { etcd: { local: { ...cluster.etcd?.local, imageTag: etcdTag } } };
        return [init, { ...cluster, ...pinned, kubernetesVersion: `v${kubernetes}` }].map(edits.yamlText).join("---\n");
    }

    /**
     * Renders the manifests with both the installed and the new kubeadm, and applies the manual edits to the new ones.
     * Empty for a worker.
     */
    async manifests(target: KubeadmTarget): Promise<edits.UpgradedManifest[]> {
        if (this.host.role !== "control-plane") return [];
        const current = this.current();
        const render = (script: string, versions: KubeadmTarget) =>
            this.run(script, "rendering manifests with kubeadm", this.configuration(versions)).then(filesIn);
        const base = await render(renderScript(), current);
        const next = await render(renderScript(target.kubernetes), target);
        // From 1.36, kubeadm renders the flags of etcd 3.6 whatever the tag is, and 3.5 does not start with them.
        const staysOnOldEtcd = tagVersion(target.etcdTag ?? "")?.startsWith("3.5.");
        const nextEtcd = staysOnOldEtcd ? await render(renderScript(), { ...current, etcdTag: target.etcdTag }) : next;
        return [...(current.etcdTag ? ["etcd"] : []), ...CONTROL_PLANE].map((component) => {
            const isUpgraded = this.image(component).version === target.kubernetes;
            return edits.upgradeManifest(component, {
                base: String((isUpgraded ? next : base).get(`${component}.yaml`)),
                live: String(this.content(edits.manifestPath(component))),
                next: String((component === "etcd" ? nextEtcd : next).get(`${component}.yaml`)),
            });
        });
    }

    /** Like kubeadm, connects a control plane's kubelet to its own API server instead of the endpoint, so that it meets no older one. */
    nextKubeletServer(): string | undefined {
        if (this.host.role !== "control-plane") return undefined;
        const shared = `https://${this.cluster.controlPlaneEndpoint}`;
        const [server = ""] = linesOf(this.shown, "server");
        return [server, server.replace(/:\d+$/, "")].includes(shared) ? `https://${this.endpoint()}` : undefined;
    }

    /** Why the node cannot get these manifests and this version. */
    blockers(manifests: readonly edits.UpgradedManifest[], { kubernetes }: KubeadmTarget): string[] {
        const conflict = (component: string, field: string): string => {
            const otherwise = field.startsWith("--")
                ? ", or add the flag to extraArgs in the ConfigMap kubeadm-config"
                : "";
            return `${field} in ${edits.manifestPath(component)} was edited, and kubeadm ${kubernetes} changes it too: revert the edit${otherwise}`;
        };
        const cgroup = `kubelet ${kubernetes} does not start with cgroup v1: switch to cgroup v2, or set \`failCgroupV1: false\` in ${edits.KUBELET_CONFIG}`;
        return [
            ...manifests.flatMap(({ component, conflicts }) => conflicts.map((field) => conflict(component, field))),
            ...linesOf(this.shown, "copy").map(
                (path) => `kubelet may run ${path} instead of the new manifest: move it out of that directory`,
            ),
            ...(linesOf(this.shown, "cgroup").length > 0 && minorDistance("1.35.0", kubernetes) >= 0 ? [cgroup] : []),
        ];
    }

    /** What the operator should know about this node's upgrade. */
    warnings({ kubernetes }: KubeadmTarget): string[] {
        if (this.host.role !== "control-plane") return [];
        const current = this.current().kubernetes;
        const installed = tagVersion(linesOf(this.shown, "kubeadm")[0] ?? "") ?? current;
        const server = this.nextKubeletServer() ?? linesOf(this.shown, "server")[0];
        const rules: readonly (readonly [applies: boolean, warning: string])[] = [
            [
                minorDistance(current, installed) !== 0,
                `kubeadm is ${installed}, but the manifests are of ${current}, so defaults of that version may be kept as edits`,
            ],
            [
                minorDistance(current, kubernetes) > 0 && server !== `https://${this.endpoint()}`,
                `its new kubelet may reach an older API server through ${server} until all control planes are upgraded`,
            ],
        ];
        return rules.filter(([applies]) => applies).map(([, warning]) => warning);
    }

    private current(): KubeadmTarget {
        const { kubernetes, etcdTag } = this.versions();
        return { kubernetes: kubernetes[0] ?? "", etcdTag };
    }

    private pod(component: string): V1Pod {
        const path = edits.manifestPath(component);
        return edits.parseYaml(String(this.content(path)), path) as V1Pod;
    }

    private image(component: string): { tag: string; version: string } {
        const { tag } = imageParts(edits.mainContainer(this.pod(component), component).image ?? "");
        const version = tagVersion(tag);
        if (version !== undefined) return { tag, version };
        throw new Error(`the image in ${edits.manifestPath(component)} has no version; give it a tag with one`);
    }

    private endpoint(): string {
        const advertised = this.pod("kube-apiserver").metadata?.annotations?.[ADVERTISED] ?? "";
        const isValid = /^[\da-f.:[\]]+:\d+$/.test(advertised);
        return isValid ? advertised : `${this.host.address}:${layoutOf(this.host).apiPort}`;
    }
}
