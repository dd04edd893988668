import type { RotationScope, Stage } from "../../steps/rotation/rotationScripts";
import type { Report } from "./report";

/**
 * What a host can have completed, in order. Only control planes record `switched`, once every host presents the new
 * keys, and `finished`, once only the rotation's files are left to delete.
 */
export const MILESTONES = ["trust", "switch", "switched", "retire", "finished"] as const;
export type Milestone = (typeof MILESTONES)[number];

/** How far a host is in a rotation. It contains no secret. */
export interface RotationProgress {
    readonly id: string;
    readonly scope: RotationScope;
    /** The value for `security.keyGeneration`; missing if only the encryption key is rotated. */
    readonly generation?: number | undefined;
    /** The new CA, in the notation of the inventory's `caHash`; missing if only the encryption key is rotated. */
    readonly newCaHash?: string | undefined;
    /** The last stage whose files may be in place. */
    readonly applied?: Stage | undefined;
    readonly done?: Milestone | undefined;
}

/** What a plan needs to know of a host's keys. */
export interface HostKeys {
    /** Missing if the host takes part in no rotation. */
    readonly progress?: RotationProgress | undefined;
    /** Missing on an etcd host. */
    readonly caHash?: string | undefined;
    /** A hash of a control plane's other public keys, before a rotation. */
    readonly identity?: string | undefined;
    /** The files of a control plane's CAs that another CA has signed, before a rotation. */
    readonly intermediates: readonly string[];
    /** The issuer of an API server's tokens, if it is outside the cluster, where a copy of its keys is published. */
    readonly externalIssuers?: readonly string[];
    /** The `kid` of the new service account key, on a control plane in a rotation. */
    readonly newKeyId?: string | undefined;
    /** Reasons against a rotation, each with its fix. */
    readonly problems: readonly string[];
    /** The files with a certificate or a token that an old key has signed. */
    readonly old: readonly string[];
}

/** Reads the keys of a cluster. No result or error contains a secret. */
export interface RotationReadings {
    /** Cheap. Undefined if the host takes part in no rotation. @throws StoredFormatError */
    progress(host: string): Promise<RotationProgress | undefined>;
    /** @param scope of the rotation that would start, if none has */
    inspect(host: string, scope: RotationScope): Promise<HostKeys>;
    /** Why the encryption configuration of the control planes keeps a rotation from starting. */
    encryptionProblems(scope: RotationScope): Promise<readonly string[]>;
    /** Whether an old key has signed the credential that these ports use. @param host a control plane in the rotation */
    isOwnCredentialOld(host: string): Promise<boolean>;
}

/** Observes what a rotation affects, or depends on, besides the hosts. */
export interface KeyDependents {
    /** Who has a connection to etcd, other than API servers, members and quorate's tools on their hosts. */
    etcdClients(): Promise<readonly string[]>;
    /** The objects that Pulumi has written. */
    pulumiObjects(resource: "namespaces" | "persistentvolumeclaims"): Promise<readonly string[]>;
    /** The webhooks and admission policies that fail a dry run of an update of Secrets. */
    secretBlockers(): Promise<readonly string[]>;
}

/** The keys of a cluster. Every change fails on a host that takes part in another rotation than `id`. */
export interface RotationControl extends RotationReadings {
    /** Creates the new keys on a control plane, unless it has them. Nothing uses them yet. */
    create(host: string, id: string, scope: RotationScope): Promise<void>;
    /** Copies to each host the files that its role needs, unless it has them. */
    distribute(from: string, hosts: readonly string[], id: string): Promise<void>;
    /** Puts the files of a stage in place. A renewal must follow, which restarts whatever reads them. */
    apply(host: string, id: string, stage: Stage, report?: Report): Promise<void>;
    mark(host: string, id: string, milestone: Milestone): Promise<void>;
    /**
     * Makes the cluster's copies of the CAs equal those of a control plane.
     * @param restartsMetrics also waits until new pods get the new CA, and restarts quorate's metrics-server
     */
    publish(host: string, id: string, restartsMetrics: boolean, report?: Report): Promise<void>;
    /**
     * Re-encrypts what has the old encryption key, empties the token Secrets that the old key has signed, and compacts
     * etcd. Returns those Secrets, as `namespace/name`.
     */
    leaveOldKeys(host: string, id: string, report?: Report): Promise<readonly string[]>;
    /** Deletes the host's files of the rotation, with the old keys. */
    forget(host: string, id: string): Promise<void>;
}

/** Whether a host has completed a milestone. */
export function hasReached(progress: RotationProgress | undefined, milestone: Milestone): boolean {
    return progress?.done !== undefined && MILESTONES.indexOf(progress.done) >= MILESTONES.indexOf(milestone);
}

/** The advice for a command that an unfinished rotation prevents. */
export const FINISH_ROTATION = "finish it first; `quorate status` names the next step";

/** What the operator does for everybody else before the old keys are retired. */
export const REPLACE_KUBECONFIGS = "replace every other kubeconfig, the personal ones with `quorate users add`";
