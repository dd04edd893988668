import { randomBytes } from "node:crypto";
import type { ApiSession } from "./apiSession";
import { exchange, type HttpRequest, type Exchange } from "./httpExchange";

/**
 * Writes go to so many objects in turn. An API server begins a write anew whenever another one to the same object has got ahead
 * (`GuaranteedUpdate` in k8s.io/apiserver's pkg/storage/etcd3/store.go): with one object the prober's own writes keep each other
 * waiting until they fail, where anybody else's takes half a second.
 */
export const CANARY_OBJECTS = 8;

/** ConfigMaps of the prober's own, that it reads, writes and watches. */
export interface Canary {
    /** Of labels; finds all of them, and no others. */
    readonly selector: string;
    /** Path of their collection. */
    readonly collection: string;
    /** Name of the one whose turn it is at the read or write of this number. */
    nameAt(turn: number): string;
    /** Deletes them; true when all are gone. */
    remove(): Promise<boolean>;
}

const INSTANCE = "app.kubernetes.io/instance";

/** Setting up and clearing away may take this long, in milliseconds: longer than a request that is measured. */
const SETUP_TIME = 10_000;

/** Makes all or none, under names of their own, so that probers beside each other do not meet. @throws Error saying why not */
export async function makeCanary(session: ApiSession, namespace: string): Promise<Canary> {
    const instance = `quorate-probe-${randomBytes(4).toString("hex")}`;
    const collection = `/api/v1/namespaces/${namespace}/configmaps`;
    const nameAt = (turn: number) => `${instance}-${turn % CANARY_OBJECTS}`;
    const headers = { ...session.headers, "content-type": "application/json" };
    const labels = {
        "app.kubernetes.io/name": "quorate-probe",
        "app.kubernetes.io/managed-by": "quorate",
        [INSTANCE]: instance,
    };
    const make = async (name: string) => {
        const body = JSON.stringify({ apiVersion: "v1", kind: "ConfigMap", metadata: { name, labels }, data: {} });
        return { name, ...(await once({ ...session, headers, method: "POST", path: collection, body })) };
    };
    const answers = await Promise.all(Array.from({ length: CANARY_OBJECTS }, (_, turn) => make(nameAt(turn))));
    const remove = async () => {
        const made = answers.filter(({ status }) => status === 201);
        const gone = made.map(({ name }) => once({ ...session, method: "DELETE", path: `${collection}/${name}` }));
        return (await Promise.all(gone)).every(({ status }) => status === 200 || status === 404);
    };
    const refused = answers.find(({ status }) => status !== 201);
    if (refused === undefined) return { selector: `${INSTANCE}=${instance}`, collection, nameAt, remove };
    await remove();
    const cause =
        refused.status === null
            ? "that this machine has a direct route to the API (the prober uses no SSH tunnel or proxy)"
            : "the kubeconfig's RBAC permissions";
    throw new Error(
        `cannot create the probe's ConfigMap ${namespace}/${refused.name} at ` +
            `${session.host}:${session.port}: ${why(refused)}; check \`quorate status\` and ${cause}, ` +
            "or skip the API with --no-api",
    );
}

function once(ask: HttpRequest): Promise<Exchange> {
    return exchange(ask, false, SETUP_TIME);
}

function why({ error, detail, status, body }: Exchange): string {
    return error === null ? `HTTP ${status} ${body.slice(0, 200).trim()}` : `${error}: ${detail}`;
}
