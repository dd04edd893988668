import type { V1APIGroup, V1APIResourceList, V1ObjectMeta } from "@kubernetes/client-node";
import { Version } from "../../../model/version";
import { orUndefined } from "../../ports/apiErrors";
import type { ApiCaller } from "./client/apiCaller";
import { readJson } from "./client/apiRequests";
import { readEach } from "../../base/concurrently";
import { listPages, METADATA_ONLY } from "./client/freshReads";

/** A resource in an API version that Kubernetes stops serving. */
export interface RemovedApi {
    /** For example `networking.k8s.io/v1beta1`. */
    readonly apiVersion: string;
    /** The plural, as in a path. */
    readonly resource: string;
    /** The first minor version without it, for example `1.37`. */
    readonly removedIn: string;
}

/**
 * The removals of 1.35 to 1.37. Source: `APILifecycleRemoved` in `zz_generated.prerelease-lifecycle.go` of the module
 * k8s.io/api, v0.34.3 to v0.37.1.
 */
const REMOVED_APIS: readonly RemovedApi[] = [
    { apiVersion: "storage.k8s.io/v1alpha1", resource: "volumeattributesclasses", removedIn: "1.35" },
    { apiVersion: "certificates.k8s.io/v1alpha1", resource: "clustertrustbundles", removedIn: "1.37" },
    { apiVersion: "networking.k8s.io/v1beta1", resource: "ipaddresses", removedIn: "1.37" },
    { apiVersion: "networking.k8s.io/v1beta1", resource: "servicecidrs", removedIn: "1.37" },
    { apiVersion: "storage.k8s.io/v1beta1", resource: "volumeattributesclasses", removedIn: "1.37" },
    // Alpha types that are absent from the module in that release, whatever removal they had announced.
    { apiVersion: "certificates.k8s.io/v1alpha1", resource: "podcertificaterequests", removedIn: "1.35" },
    { apiVersion: "storagemigration.k8s.io/v1alpha1", resource: "storageversionmigrations", removedIn: "1.35" },
    { apiVersion: "scheduling.k8s.io/v1alpha1", resource: "workloads", removedIn: "1.36" },
    { apiVersion: "scheduling.k8s.io/v1alpha2", resource: "podgroups", removedIn: "1.37" },
    { apiVersion: "scheduling.k8s.io/v1alpha2", resource: "workloads", removedIn: "1.37" },
];

const METRIC = "apiserver_requested_deprecated_apis";
/** The maximum number of objects that a finding names. */
const SHOWN = 5;

const CLIENTS =
    `clients have requested it (metric ${METRIC}): find them by the annotation k8s.io/deprecated in ` +
    "the API servers' audit logs (see or set their --audit-log-path; the audit policy may omit some clients), " +
    "migrate them, then reset the metric by restarting every API server, for example with `quorate reboot`";

/**
 * One finding for each API that `target` no longer serves, and that clients or objects still use.
 * @param metrics the text of each API server's `/metrics`
 * @throws ApiError, NoAnswerError
 */
export async function removedApisInUse(
    api: ApiCaller,
    metrics: readonly string[],
    target: Version,
    table: readonly RemovedApi[] = REMOVED_APIS,
): Promise<string[]> {
    const isRemoved = ({ removedIn }: RemovedApi) =>
        /^\d+\.\d+$/.test(removedIn) && Version.parse(`${removedIn}.0-0`).compare(target) <= 0;
    const removed = table.filter(isRemoved);
    const requested = metrics.flatMap(requestedApis);
    // The built-in table comes last, so that its removal version overrides the one in the metric.
    const apis = new Map([...requested.filter(isRemoved), ...removed].map((one) => [nameOf(one), one]));
    const findings = await readEach([...apis], async ([name, one]) => {
        const objects = removed.includes(one) ? await readMetadata(api, one, removed) : [];
        const uses = [...(requested.map(nameOf).includes(name) ? [CLIENTS] : []), ...objectUses(objects, one)];
        return uses.length === 0 ? [] : [`Kubernetes ${one.removedIn} removes ${name}, but ${uses.join("; and ")}`];
    });
    return findings.flat();
}

function nameOf({ apiVersion, resource }: Omit<RemovedApi, "removedIn">): string {
    return `${apiVersion} ${resource}`;
}

/** `removedIn` is empty where no removal is announced, as for every custom resource. */
function requestedApis(metrics: string): readonly RemovedApi[] {
    return (metrics.match(new RegExp(`^${METRIC}\\{.*\\} 1$`, "gm")) ?? []).map((sample) => {
        const label = (name: string) => new RegExp(`[{,]${name}="([^"]*)"`).exec(sample)?.[1] ?? "";
        const apiVersion = [label("group"), label("version")].filter((part) => part !== "").join("/");
        return { apiVersion, resource: label("resource"), removedIn: label("removed_release") };
    });
}

/** At most one clause, which names the objects that were written in the removed version. */
function objectUses(objects: readonly V1ObjectMeta[], { apiVersion }: RemovedApi): readonly string[] {
    const names = objects.flatMap(({ namespace, name, managedFields = [] }) => {
        const entries = managedFields.filter((entry) => entry.apiVersion === apiVersion);
        const managers = [...new Set(entries.map(({ manager }) => manager ?? "unknown"))].join(", ");
        return entries.length === 0 ? [] : [`${namespace ? `${namespace}/` : ""}${name} (field manager ${managers})`];
    });
    if (names.length === 0) return [];
    const more = names.length > SHOWN ? ` and ${names.length - SHOWN} more` : "";
    return [
        `it was used to write ${names.slice(0, SHOWN).join(", ")}${more}: migrate these managers to a newer API version ` +
            `and remove any ${apiVersion} entry that remains in metadata.managedFields, or delete the objects`,
    ];
}

/** The metadata of all objects of a resource; none if the cluster does not serve the removed version. */
async function readMetadata(
    api: ApiCaller,
    { apiVersion, resource }: RemovedApi,
    removed: readonly RemovedApi[],
): Promise<readonly V1ObjectMeta[]> {
    const serves = async (version: string) => {
        const list = await orUndefined(readJson<V1APIResourceList>(api, `/apis/${version}`));
        return list?.resources.some(({ name }) => name === resource) ? [version] : [];
    };
    if ((await serves(apiVersion)).length === 0) return [];
    // A list in the removed version would set the metric, so it is the last resort.
    const { versions } = await readJson<V1APIGroup>(api, `/apis/${apiVersion.split("/")[0]}`);
    const remaining = versions
        .map(({ groupVersion }) => groupVersion)
        .filter((version) => !removed.map(nameOf).includes(nameOf({ apiVersion: version, resource })));
    const [version = apiVersion] = (await readEach(remaining, serves)).flat();
    const request = { path: `/apis/${version}/${resource}`, accept: METADATA_ONLY };
    // The default parser drops managedFields.
    const items = await listPages<{ metadata: V1ObjectMeta }>(api, request, (body) => JSON.parse(body.toString()));
    return items.map(({ metadata }) => metadata);
}
