import { randomBytes } from "node:crypto";
import type { ApiSession } from "./apiSession";
import { exchange, type HttpRequest, type Exchange } from "./httpExchange";

/**
 * Writes rotate over this many objects. An API server retries a write whenever a concurrent write to the same object
 * wins (`GuaranteedUpdate` in k8s.io/apiserver's pkg/storage/etcd3/store.go). With a single object, the prober's writes
 * would delay each other until they time out, while other clients' writes take half a second.
 */
export const CANARY_OBJECTS = 8;

/** The ConfigMaps that the prober reads, writes and watches. */
export interface Canary {
    /** The label selector that matches exactly these ConfigMaps. */
    readonly selector: string;
    /** The API path of their collection. */
    readonly collection: string;
    /** The ConfigMap for the read or write with this number. */
    nameAt(index: number): string;
    /** Deletes them; true when all are gone. */
    remove(): Promise<boolean>;
}

const INSTANCE = "app.kubernetes.io/instance";

/** The timeout for creating and deleting them, in milliseconds. Longer than that of a measured request. */
const SETUP_TIMEOUT_MS = 10_000;

/**
 * Creates all ConfigMaps or none. Their names are random, so concurrent probers do not collide.
 * @throws Error with the cause
 */
export async function makeCanary(session: ApiSession, namespace: string): Promise<Canary> {
    const instance = `quorate-probe-${randomBytes(4).toString("hex")}`;
    const collection = `/api/v1/namespaces/${namespace}/configmaps`;
    const nameAt = (index: number) => `${instance}-${index % CANARY_OBJECTS}`;
    const headers = { ...session.headers, "content-type": "application/json" };
    const labels = {
        "app.kubernetes.io/name": "quorate-probe",
        "app.kubernetes.io/managed-by": "quorate",
        [INSTANCE]: instance,
    };
    const make = async (name: string) => {
        const body = JSON.stringify({ apiVersion: "v1", kind: "ConfigMap", metadata: { name, labels }, data: {} });
        return { name, ...(await sendOnce({ ...session, headers, method: "POST", path: collection, body })) };
    };
    const responses = await Promise.all(Array.from({ length: CANARY_OBJECTS }, (_, index) => make(nameAt(index))));
    const remove = async () => {
        const made = responses.filter(({ status }) => status === 201);
        const gone = made.map(({ name }) => sendOnce({ ...session, method: "DELETE", path: `${collection}/${name}` }));
        return (await Promise.all(gone)).every(({ status }) => status === 200 || status === 404);
    };
    const refused = responses.find(({ status }) => status !== 201);
    if (refused === undefined) return { selector: `${INSTANCE}=${instance}`, collection, nameAt, remove };
    await remove();
    const cause =
        refused.status === null
            ? "that this machine has a direct route to the API (the prober uses no SSH tunnel or proxy)"
            : "the kubeconfig's RBAC permissions";
    throw new Error(
        `cannot create the probe's ConfigMap ${namespace}/${refused.name} at ` +
            `${session.host}:${session.port}: ${failureText(refused)}; check \`quorate status\` and ${cause}, ` +
            "or skip the API with --no-api",
    );
}

function sendOnce(request: HttpRequest): Promise<Exchange> {
    return exchange(request, false, SETUP_TIMEOUT_MS);
}

function failureText({ error, detail, status, body }: Exchange): string {
    return error === null ? `HTTP ${status} ${body.slice(0, 200).trim()}` : `${error}: ${detail}`;
}
