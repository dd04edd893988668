import type { V1Container, V1Pod } from "@kubernetes/client-node";
import { parse, stringify, type Tags, YAMLError } from "yaml";
import { imageParts, isUpstreamTag, type ManualEdit } from "../../ports/kubeadm";
import { type Difference, differences, merge, type Path } from "./merge";

// Finds manual edits of kubeadm's files and add-ons, by comparing them with what kubeadm renders, and carries edits of
// static pod manifests over to a new version.

/** Where kubeadm writes a node's KubeletConfiguration. */
export const KUBELET_CONFIG = "/var/lib/kubelet/config.yaml";

/** Where kubeadm writes a static pod. */
export const manifestPath = (component: string): string => `/etc/kubernetes/manifests/${component}.yaml`;

/** Kubernetes reads YAML 1.1, but takes dates and times for strings. */
const withoutTimes = (tags: Tags): Tags =>
    tags.filter((each) => typeof each === "string" || !(each.format === "TIME" || each.tag.endsWith(":timestamp")));

/** Parses as Kubernetes does. @throws Error without the text, which may contain secrets */
export function parseYaml(text: string, file: string): unknown {
    try {
        return parse(text, { version: "1.1", customTags: withoutTimes, uniqueKeys: false, logLevel: "error" });
    } catch (error) {
        const line = error instanceof YAMLError ? error.linePos?.[0].line : undefined;
        throw new Error(`${file} is not a valid YAML document${line === undefined ? "" : ` (line ${line})`}; fix it`);
    }
}

/** In kubeadm's style, on which scripts that read a manifest line by line rely. */
export function yamlText(value: unknown): string {
    return stringify(value, { version: "1.1", indentSeq: false, lineWidth: 0, aliasDuplicateObjects: false });
}

/** The container that runs the component. @throws Error if there is none */
export function mainContainer(pod: unknown, component: string): V1Container {
    const found = (pod as V1Pod | null)?.spec?.containers?.find(({ name }) => name === component);
    if (found === undefined) throw new Error(`${manifestPath(component)} has no container named ${component}`);
    return found;
}

/** Fields of the component's own container are named without their prefix. */
function fieldName(path: Path, component: string): string {
    return path
        .map((key) => (/^[\w-]+$/.test(key) ? `.${key}` : `[${key}]`))
        .join("")
        .replace(new RegExp(`^.*\\.containers\\.${component}\\.(command\\.(?=-))?|^\\.`), "");
}

function described(found: readonly Difference[], file: string, component = ""): ManualEdit[] {
    return found.map(({ path, before, after }) => ({
        file,
        field: fieldName(path, component),
        change: before === undefined ? "added" : after === undefined ? "removed" : "changed",
    }));
}

/** A manifest of the new version, with the edits of the live one. */
export interface UpgradedManifest {
    readonly component: string;
    /** Undefined if the live file stays. */
    readonly text: string | undefined;
    /** The new kubeadm's rendering, without the edits. */
    readonly rendered: string;
    readonly image: string;
    readonly edits: readonly ManualEdit[];
    /** From the live file to the new one. */
    readonly changes: readonly ManualEdit[];
    /** Edited fields that the new kubeadm changes, too. */
    readonly conflicts: readonly string[];
}

/** Carries the differences between `base`, kubeadm's rendering of the running version, and `live` over to `next`. Pure. */
export function upgradeManifest(
    component: string,
    texts: Readonly<Record<"base" | "live" | "next", string>>,
): UpgradedManifest {
    const file = manifestPath(component);
    const [base, live, next] = [texts.base, texts.live, texts.next].map((text) => parseYaml(text, file));
    // A different image version does not count as a manual edit: a manual upgrade may have stopped between two
    // components.
    const { tag } = imageParts(mainContainer(live, component).image ?? "");
    const rendered = mainContainer(base, component);
    if (isUpstreamTag(tag)) rendered.image = `${imageParts(rendered.image ?? "").repository}:${tag}`;
    const { merged, conflicts } = merge(base, live, next);
    const changes = described(differences(live, merged), file, component);
    const text = differences(merged, next).length === 0 ? texts.next : yamlText(merged);
    const found = differences(base, live);
    // `kubeadm join` lists the other members, and sets the state. Both are kept like edits.
    const hasJoined = found.some(({ path }) => path.at(-1) === "--initial-cluster");
    const edits = found.filter(({ path }) => !(hasJoined && /^--initial-cluster(-state)?$/.test(path.at(-1) ?? "")));
    return {
        component,
        text: changes.length === 0 ? undefined : text,
        rendered: texts.next,
        image: mainContainer(merged, component).image ?? "",
        edits: described(edits, file, component),
        changes,
        conflicts: conflicts.map((path) => fieldName(path, component)),
    };
}

/** Whether a value is empty or zero. kubeadm writes such values for every field that its version knows. */
function isUnset(value: unknown): boolean {
    if (typeof value === "object" && value !== null) return Object.values(value).every(isUnset);
    return value === undefined || value === "" || value === "0s" || value === "0";
}

/** How a node's KubeletConfiguration differs from the cluster's, apart from what kubeadm itself sets for each node. Pure. */
export function kubeletEdits(shared: string, live: string): ManualEdit[] {
    const found = differences(parseYaml(shared, "the ConfigMap kubelet-config"), parseYaml(live, KUBELET_CONFIG));
    const isKubeadms = ({ path: [field], before, after }: Difference): boolean =>
        field === "containerRuntimeEndpoint" ||
        (isUnset(before) && (isUnset(after) || after === "/run/systemd/resolve/resolv.conf"));
    return described(
        found.filter((each) => !isKubeadms(each)),
        KUBELET_CONFIG,
    );
}

/** A Deployment or a DaemonSet. */
export interface AddonObject {
    readonly metadata?: V1Pod["metadata"];
    readonly spec: { readonly template: V1Pod; readonly updateStrategy?: { readonly type?: string } };
}

/** How an add-on differs from kubeadm's, apart from its version, its replicas and `kubectl rollout restart`. Pure. */
export function workloadEdits(object: string, name: string, rendered: AddonObject, live: AddonObject): ManualEdit[] {
    const comparable = ({ spec }: AddonObject): object => {
        const annotations = { ...spec.template.metadata?.annotations, "kubectl.kubernetes.io/restartedAt": null };
        const template = { ...spec.template, metadata: { ...spec.template.metadata, annotations } };
        return { spec: { ...spec, replicas: null, template } };
    };
    const edits = described(differences(comparable(rendered), comparable(live)), object, name);
    return edits.filter(({ field }) => field !== "image.tag");
}
