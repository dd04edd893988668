import { createHash } from "node:crypto";
import { managedBy } from "./managedFields";

/** An API object. Only the fields that a request can select by are typed. */
export interface RecordedObject {
    readonly metadata: {
        readonly name: string;
        readonly namespace?: string;
        readonly uid: string;
        readonly labels?: Readonly<Record<string, string>>;
    };
    readonly spec?: object;
}

/** The controller in an object's `ownerReferences`. */
export interface Owner {
    readonly apiVersion: string;
    readonly kind: string;
    readonly name: string;
}

export interface ObjectParts {
    readonly apiVersion: string;
    readonly kind: string;
    readonly name: string;
    readonly namespace?: string;
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
    readonly owner?: Owner;
    /** The top-level fields other than `metadata` and `status`, such as `spec`. */
    readonly content: object;
    readonly status?: object;
    /** The field manager that writes the status. */
    readonly reporter?: string;
}

const CREATED = "2026-11-02T07:14:55Z";
const REPORTED = "2026-12-01T10:02:11Z";

/** A deterministic UID. */
export function uidOf(kind: string, namespace: string, name: string): string {
    const hex = createHash("sha256").update(`${kind} ${namespace}/${name}`).digest("hex");
    return [
        hex.slice(0, 8),
        hex.slice(8, 12),
        `4${hex.slice(13, 16)}`,
        `a${hex.slice(17, 20)}`,
        hex.slice(20, 32),
    ].join("-");
}

/** Builds an object with the metadata that the API server and controllers add to a manifest. */
export function recordedObject(parts: ObjectParts): RecordedObject {
    const { apiVersion, kind, name, namespace, labels, annotations, owner, content, status, reporter } = parts;
    const ownerReferences = owner && [
        { ...owner, uid: uidOf(owner.kind, namespace ?? "", owner.name), controller: true, blockOwnerDeletion: true },
    ];
    const optionalMetadata = {
        ...(annotations && { annotations }),
        ...(labels && { labels }),
        ...(owner && { ownerReferences }),
    };
    return {
        metadata: {
            name,
            ...(namespace === undefined ? {} : { namespace }),
            uid: uidOf(kind, namespace ?? "", name),
            resourceVersion: "48120331",
            generation: 1,
            creationTimestamp: CREATED,
            ...optionalMetadata,
            managedFields: [
                managedBy("kube-controller-manager", apiVersion, CREATED, { metadata: optionalMetadata, ...content }),
                ...(status === undefined ? [] : [managedBy(reporter ?? "kubelet", apiVersion, REPORTED, { status })]),
            ],
        },
        ...content,
        ...(status === undefined ? {} : { status }),
    } as RecordedObject;
}
