import { shortList } from "../base/shortList";
import { type ApiObject, memberOf } from "../export/apiObject";
import { type Exemptions, type NotChecked, type WorkloadVerdict, workloadVerdict } from "./workloadVerdict";

/** The result of `quorate doctor -f`, as `-o json` prints it. */
export interface ManifestReport extends WorkloadVerdict {
    readonly schemaVersion: number;
    /** The arguments of `-f`. */
    readonly files: readonly string[];
    readonly objects: number;
    readonly workloads: number;
}

const WORKLOAD = /^(v1 (Pod|ReplicationController)|apps\/v1 (Deployment|\w+Set)|batch\/v1 (Cron)?Job)$/;
/** The API groups of Kubernetes itself have no dot, or end in `k8s.io`. */
const BUILT_IN = /^[^.]*$|\.k8s\.io\//;

const NEEDS_CLUSTER: NotChecked = {
    what: "where pods run, capacity, volumes, and missing Secrets or ConfigMaps",
    why: "needs a cluster",
};

/** Evaluates manifests. Pure. @param objects each with its namespace */
export function manifestReport(
    files: readonly string[],
    objects: readonly ApiObject[],
    exemptions: Exemptions,
): ManifestReport {
    // No rule needs a Secret, so none gets the chance to quote one.
    const verdict = workloadVerdict(
        objects.filter(({ kind }) => kind !== "Secret"),
        exemptions,
    );
    return {
        schemaVersion: 1,
        files,
        objects: objects.length,
        workloads: workloadsIn(objects),
        ...verdict,
        notChecked: [...verdict.notChecked, ...customResources(objects), NEEDS_CLUSTER],
    };
}

/** `kubectl get all` also prints the ReplicaSets and pods of each Deployment. */
function workloadsIn(objects: readonly ApiObject[]): number {
    const all = objects.filter(({ apiVersion, kind }) => WORKLOAD.test(`${apiVersion} ${kind}`));
    const keys = new Set(all.map(({ kind, metadata }) => `${metadata.namespace}/${kind}/${metadata.name}`));
    const isOwned = ({ metadata: { namespace, ownerReferences } }: ApiObject) =>
        [ownerReferences]
            .flat()
            .some((owner) => keys.has(`${namespace}/${memberOf(owner, "kind")}/${memberOf(owner, "name")}`));
    return all.filter((object) => !isOwned(object)).length;
}

function customResources(objects: readonly ApiObject[]): NotChecked[] {
    const kinds = [...new Set(objects.filter(({ apiVersion }) => !BUILT_IN.test(apiVersion)).map(({ kind }) => kind))];
    if (kinds.length === 0) return [];
    return [{ what: `pods that an operator may create for ${shortList(kinds.sort())}`, why: "not in the manifests" }];
}
