import { isDeepStrictEqual } from "node:util";
import type { V1ConfigMap, V1Lease } from "@kubernetes/client-node";
import { z } from "zod";
import { refuseNewerFormat, STORED_FORMATS, StoredFormatError } from "../../../model/storedFormat";
import { drainRecordSchema, type DrainStore } from "../../ports/drains";
import { faultRecordSchema, type FaultStore } from "../../ports/faultRecord";
import { powerRecordSchema, type PowerStore } from "../../ports/power";
import type { LeaseRecord, RunLease, RunMirror } from "../../ports/runStore";
import { ApiError, CONFLICT, NOT_FOUND, orUndefined } from "../../ports/apiErrors";
import { unattendedSchema, type UnattendedState, type UnattendedStore } from "../../ports/unattended";
import type { ApiCaller } from "./client/apiCaller";
import { readJson, retryOnConflict, writeJson } from "./client/apiRequests";

// The objects in kube-system in which quorate keeps its state: the Lease that is the cluster lock, and ConfigMaps.

/** The Lease that is the cluster lock. */
const LEASE_NAME = "quorate-maintenance";
/** The ConfigMap with the status of the current run. */
export const MIRROR_NAME = "quorate-run";
/** The ConfigMap with the runs that another machine has aborted. */
export const ABORTED_NAME = "quorate-aborted";
/** The ConfigMap with the faults that runs have caused. */
export const FAULTS_NAME = "quorate-faults";
/** The ConfigMap with the hosts that are drained. */
export const DRAINED_NAME = "quorate-drained";
/** The ConfigMap with the verified power settings. */
export const POWER_NAME = "quorate-power";
/** The ConfigMap with the state of unattended runs. */
export const UNATTENDED_NAME = "quorate-unattended";

type ConfigMapFormat = "runStatus" | "abortedRuns" | "faultRecord" | "drainRecord" | "powerRecord";

/** An annotation, because a Lease's spec has no field for the run from which the lock is borrowed. */
const LENDER = "quorate.dev/lender";

const namespace = "kube-system";
const LEASES = `/apis/coordination.k8s.io/v1/namespaces/${namespace}/leases`;
const CONFIG_MAPS = `/api/v1/namespaces/${namespace}/configmaps`;
/** A write whose response was lost may have been applied, and only the caller knows how to handle that. */
const NO_FAILOVER = { failOver: false };

/** The run's lock as a Lease. */
export function openRunLease(api: ApiCaller): RunLease {
    const path = `${LEASES}/${LEASE_NAME}`;
    return {
        async read() {
            const lease = await orUndefined(readJson<V1Lease>(api, path));
            return lease === undefined ? undefined : leaseRecord(lease);
        },
        create: (record) =>
            unlessConflict([CONFLICT], () =>
                writeJson(api, "POST", { path: LEASES, object: leaseOf(record) }, NO_FAILOVER),
            ),
        replace: (record) =>
            unlessConflict([CONFLICT, NOT_FOUND], () =>
                writeJson(api, "PUT", { path, object: leaseOf(record, record.resourceVersion) }, NO_FAILOVER),
            ),
    };
}

/** The run's status, as a ConfigMap. */
export function openRunMirror(api: ApiCaller): Omit<RunMirror, "sign"> {
    const aborted = configMapRecord(api, ABORTED_NAME, "runs", "abortedRuns", z.record(z.string(), z.string()));
    return {
        ...configMapText(api, MIRROR_NAME, "run", "runStatus"),
        readAborted: aborted.read,
        writeAborted: aborted.write,
    };
}

/** The faults that runs have caused, as a ConfigMap. */
export function openFaultStore(api: ApiCaller): FaultStore {
    return configMapRecord(api, FAULTS_NAME, "runs", "faultRecord", faultRecordSchema);
}

/** The drained hosts, as a ConfigMap. */
export function openDrainStore(api: ApiCaller): DrainStore {
    return configMapRecord(api, DRAINED_NAME, "hosts", "drainRecord", drainRecordSchema);
}

/** The verified power settings and the unattended repairs, as a ConfigMap. */
export function openPowerStore(api: ApiCaller): PowerStore {
    return configMapRecord(api, POWER_NAME, "hosts", "powerRecord", powerRecordSchema);
}

function configMapRecord<T extends object>(
    api: ApiCaller,
    name: string,
    key: string,
    format: ConfigMapFormat,
    schema: { parse(value: unknown): T },
) {
    const stored = configMapText(api, name, key, format);
    return {
        async read(): Promise<T> {
            const text = await stored.read();
            try {
                return schema.parse(JSON.parse(text ?? "{}"));
            } catch {
                const next = `check the cluster with \`quorate doctor\`, then run \`kubectl -n ${namespace} delete configmap ${name}\``;
                throw new StoredFormatError(`ConfigMap ${namespace}/${name}`, key, `is damaged; ${next}`);
            }
        },
        write: (record: T) =>
            Object.keys(record).length === 0 ? stored.remove() : stored.write(JSON.stringify(record)),
    };
}

function configMapText(api: ApiCaller, name: string, key: string, format: ConfigMapFormat) {
    const path = `${CONFIG_MAPS}/${name}`;
    return {
        async read() {
            const found = await orUndefined(readJson<V1ConfigMap>(api, path));
            refuseNewerFormat(format, found?.metadata?.annotations, `ConfigMap ${namespace}/${name}`);
            return found?.data?.[key];
        },
        async write(text: string) {
            const metadata = { namespace, name, annotations: versionAnnotation(format) };
            const object = { metadata, data: { [key]: text } };
            const replaced = await orUndefined(writeJson(api, "PUT", { path, object }));
            if (replaced === undefined) await writeJson(api, "POST", { path: CONFIG_MAPS, object });
        },
        async remove() {
            await orUndefined(writeJson(api, "DELETE", { path }));
        },
    };
}

/**
 * Undefined if another client has changed, created or deleted the Lease. A webhook's denial may have the same codes,
 * and is thrown.
 */
async function unlessConflict(
    codes: readonly number[],
    write: () => Promise<V1Lease>,
): Promise<LeaseRecord | undefined> {
    try {
        return leaseRecord(await write());
    } catch (error) {
        if (error instanceof ApiError && codes.includes(error.code) && !error.isDenial) return undefined;
        throw error;
    }
}

function leaseOf(record: Omit<LeaseRecord, "resourceVersion">, resourceVersion?: string): V1Lease {
    return {
        apiVersion: "coordination.k8s.io/v1",
        kind: "Lease",
        metadata: {
            name: LEASE_NAME,
            namespace,
            ...(resourceVersion === undefined ? {} : { resourceVersion }),
            annotations: { ...versionAnnotation("lease"), ...(record.lender !== "" && { [LENDER]: record.lender }) },
        },
        spec: {
            // The API takes "" for "no holder", as client-go's leader election writes it on release.
            holderIdentity: record.holder,
            acquireTime: microTime(record.acquiredAt),
            renewTime: microTime(record.renewedAt),
            leaseDurationSeconds: record.durationSeconds,
        },
    };
}

/** The API requires six decimals. Its types say Date for what is text on the wire. */
function microTime(time: Date): Date {
    return time.toISOString().replace("Z", "000Z") as unknown as Date;
}

function versionAnnotation(format: "lease" | "unattended" | ConfigMapFormat): Record<string, string> {
    const { field, version } = STORED_FORMATS[format];
    return { [field]: String(version) };
}

/** @throws StoredFormatError for a Lease of a newer version, even one without a holder */
function leaseRecord({ metadata, spec }: V1Lease): LeaseRecord {
    refuseNewerFormat("lease", metadata?.annotations, `Lease ${namespace}/${LEASE_NAME}`);
    return {
        holder: spec?.holderIdentity ?? "",
        lender: metadata?.annotations?.[LENDER] ?? "",
        acquiredAt: new Date(spec?.acquireTime ?? 0),
        renewedAt: new Date(spec?.renewTime ?? 0),
        durationSeconds: spec?.leaseDurationSeconds ?? 0,
        resourceVersion: metadata?.resourceVersion ?? "",
    };
}

/** Each schedule has its own key, so that an operator can delete that of a retired timer. */
const SCHEDULE = "schedule.";
const UPDATE_ATTEMPTS = 5;

/** The state of unattended runs, as a ConfigMap. */
export function openUnattendedStore(api: ApiCaller): UnattendedStore {
    const path = `${CONFIG_MAPS}/${UNATTENDED_NAME}`;
    const get = () => orUndefined(readJson<V1ConfigMap>(api, path));
    return {
        read: async () => stateOf(await get()),
        update: (change) =>
            retryOnConflict(async () => {
                const found = await get();
                const state = change(stateOf(found));
                const object = configMapOf(state, found);
                if (isDeepStrictEqual(object.data, found?.data ?? {})) return state;
                await writeJson(api, found ? "PUT" : "POST", { path: found ? path : CONFIG_MAPS, object });
                return state;
            }, UPDATE_ATTEMPTS),
    };
}

function stateOf(found: V1ConfigMap | undefined): UnattendedState {
    const subject = `ConfigMap ${namespace}/${UNATTENDED_NAME}`;
    refuseNewerFormat("unattended", found?.metadata?.annotations, subject);
    try {
        const entries = Object.entries(found?.data ?? {}).map(([key, text]): [string, unknown] => [
            key,
            JSON.parse(text),
        ]);
        const schedules = entries
            .filter(([key]) => key.startsWith(SCHEDULE))
            .map(([key, value]) => [key.slice(SCHEDULE.length), value] as const);
        return unattendedSchema.parse({ ...Object.fromEntries(entries), schedules: Object.fromEntries(schedules) });
    } catch {
        const next = `check it for a pause or a fault, then run \`kubectl -n kube-system delete configmap ${UNATTENDED_NAME}\``;
        throw new StoredFormatError(subject, "data", `is damaged; ${next}`);
    }
}

/** Keeps the resourceVersion, so that the server rejects a write that would undo another. */
function configMapOf({ pause, fault, schedules }: UnattendedState, found: V1ConfigMap | undefined): V1ConfigMap {
    const entries = [
        ...Object.entries({ pause, fault }).filter(([, value]) => value !== undefined),
        ...Object.entries(schedules).map(([name, value]) => [`${SCHEDULE}${name}`, value] as const),
    ];
    const annotations = { ...found?.metadata?.annotations, ...versionAnnotation("unattended") };
    return {
        metadata: { ...found?.metadata, namespace, name: UNATTENDED_NAME, annotations },
        data: Object.fromEntries(entries.map(([key, value]) => [key, JSON.stringify(value)])),
    };
}
