import { DRAIN_LABEL } from "../../model/drainLabel";

/** Identifies a workload's pods. It is the only label in selectors, which are immutable. */
const WORKLOAD_LABEL = "quorate.dev/workload";

/** Set by the components themselves: arguments may not contain them. */
export const RESERVED_LABELS: readonly string[] = [
    WORKLOAD_LABEL,
    DRAIN_LABEL,
    "app.kubernetes.io/name",
    "app.kubernetes.io/managed-by",
];

/** The labels by which Services, PDBs and controllers select a workload's pods. */
export function selectorOf(name: string): Readonly<Record<string, string>> {
    return { [WORKLOAD_LABEL]: name };
}

/**
 * Name, namespace, labels and annotations of an object that belongs to a workload.
 * @param own the annotations of only this object, which override the workload's
 */
export function metadataOf({ name, namespace, labels, annotations }: Identity, own: Identity["annotations"] = {}) {
    return {
        name,
        namespace,
        labels: {
            ...labels,
            "app.kubernetes.io/name": name,
            "app.kubernetes.io/managed-by": "quorate",
            ...selectorOf(name),
        },
        annotations: { ...annotations, ...own },
    };
}

/** {@link metadataOf} for an object without a namespace. */
export function clusterWide(args: Identity, own?: Identity["annotations"]) {
    const { namespace: _, ...metadata } = metadataOf(args, own);
    return metadata;
}

/** What all objects of a workload have in common. */
export interface Identity {
    readonly name: string;
    readonly namespace: string;
    readonly labels: Readonly<Record<string, string>>;
    readonly annotations: Readonly<Record<string, string>>;
}
