import type {
    CoreV1Event,
    V1NetworkPolicy,
    V1Node,
    V1Pod,
    V1PodTemplateSpec,
    V1Service,
} from "@kubernetes/client-node";
import pLimit from "p-limit";
import { Duration } from "../../model/duration";
import { layoutOf } from "../../model/hostLayout";
import { isNode } from "../../model/hosts";
import { type ClusterInventory, inService, type InventoryHost } from "../../model/inventory";
import { connectScript, examineScript, runtimeQueryScript, SHOW_CLOCK } from "../../steps/doctor/doctorScripts";
import { unitsOf } from "../../steps/host/hostUnits";
import type { ApiCaller } from "../adapters/kubernetes/client/apiCaller";
import { readBody } from "../adapters/kubernetes/client/apiRequests";
import { freshReads, listPages } from "../adapters/kubernetes/client/freshReads";
import { inventoryHost } from "../adapters/ssh/inventoryHost";
import { warningEvents } from "../drain/objects/warningEvents";
import { execOk, type Remote } from "../adapters/ssh/remote";
import { errorLine } from "../base/errors";
import { type PodQuery, queryFromPods } from "./podNetwork";

/** What a host has printed, by the keys of steps/doctor/examine.sh. */
export interface HostState {
    readonly lines: Readonly<Record<string, readonly string[] | undefined>>;
    /** Its clock minus this machine's, in seconds, and how far that can be off. */
    readonly clock: { readonly offset: number; readonly error: number };
}

/** A ReplicaSet, StatefulSet or DaemonSet. */
export interface PodController {
    readonly kind: string;
    readonly metadata: { readonly namespace: string; readonly name: string; readonly uid: string };
    readonly podLabels: Readonly<Record<string, string>>;
    /** Numbers of pods. */
    readonly wanted: number;
    readonly created: number;
}

/** The API's objects. Timestamps are strings, whatever their types say. */
export interface ApiObjects {
    readonly nodes: readonly V1Node[];
    readonly pods: readonly V1Pod[];
    readonly services: readonly V1Service[];
    readonly workloads: readonly PodController[];
    readonly networkPolicies: readonly V1NetworkPolicy[];
    /** Warnings, the newest first. */
    readonly events: readonly CoreV1Event[];
}

/** Everything that the rules of `quorate doctor` read. Plain data. */
export interface Examination extends ApiObjects {
    readonly inventory: ClusterInventory;
    /** Milliseconds since 1970. */
    readonly now: number;
    /** A text says why a host could not be examined. Workers that are out of service are absent. */
    readonly hosts: Readonly<Record<string, HostState | string>>;
    /** DNS queries from pods. Only for nodes on which the host itself can resolve names. */
    readonly podQueries?: readonly PodQuery[];
    /** Why the objects could not be read; empty if they could. */
    readonly apiError: string;
}

/** Further queries, for what a rule suspects. Neither throws. */
export interface Probes {
    /** The end of a container's log; of its previous instance if that can be read. */
    readonly log: (pod: V1Pod, container: string) => Promise<readonly string[]>;
    /** Whether a pod refuses a TCP connection from its own node. */
    refuses(node: string, address: string, port: number): Promise<boolean>;
}

const PARALLEL = 20;
const HOST_TIMEOUT = Duration.seconds(45);
const NONE: ApiObjects = { nodes: [], pods: [], services: [], workloads: [], networkPolicies: [], events: [] };

/** Reads the API and every host in service. Changes nothing; what fails becomes a fact. */
export async function examine(inventory: ClusterInventory, remote: Remote, api: ApiCaller): Promise<Examination> {
    const limit = pLimit(PARALLEL);
    const [objects, ...hosts] = await Promise.all([
        readObjects(api).catch(errorLine),
        ...inService(inventory).hosts.map((host) =>
            limit(async () => [host.name, await examineHost(inventory, remote, host).catch(errorLine)] as const),
        ),
    ]);
    const read = typeof objects === "string" ? { ...NONE, apiError: objects } : { ...objects, apiError: "" };
    const resolving = hosts.filter(([, state]) => typeof state !== "string" && state.lines["dns"] === undefined);
    const queries = await Promise.all(
        resolving.map(([name]) => limit(() => queryFromPods(inventory, remote, inventoryHost(inventory, name), read))),
    );
    return { inventory, now: Date.now(), hosts: Object.fromEntries(hosts), podQueries: queries.flat(), ...read };
}

interface Controller {
    readonly metadata: PodController["metadata"];
    readonly spec: { readonly replicas?: number; readonly template?: V1PodTemplateSpec };
    readonly status: Partial<Record<"replicas" | "currentNumberScheduled" | "desiredNumberScheduled", number>>;
}

async function readObjects(api: ApiCaller): Promise<ApiObjects> {
    const [nodes, pods, services, networkPolicies, events, workloads] = await Promise.all([
        listPages<V1Node>(api, { path: "/api/v1/nodes" }),
        listPages<V1Pod>(api, { path: "/api/v1/pods" }),
        listPages<V1Service>(api, { path: "/api/v1/services" }),
        listPages<V1NetworkPolicy>(api, { path: "/apis/networking.k8s.io/v1/networkpolicies" }),
        warningEvents(freshReads(api)),
        readWorkloads(api),
    ]);
    return { nodes, pods, services, workloads, networkPolicies, events };
}

/** The ReplicaSets, StatefulSets and DaemonSets of the cluster, or of one namespace. */
export async function readWorkloads(api: ApiCaller, within?: string): Promise<PodController[]> {
    const lists = ["replicaset", "statefulset", "daemonset"].map(async (kind) => {
        const path = `/apis/apps/v1/${within === undefined ? "" : `namespaces/${within}/`}${kind}s`;
        return (await listPages<Controller>(api, { path })).map(
            ({ metadata: { namespace, name, uid }, spec, status }) => ({
                kind,
                metadata: { namespace, name, uid },
                podLabels: spec.template?.metadata?.labels ?? {},
                wanted: spec.replicas ?? status.desiredNumberScheduled ?? 0,
                created: status.replicas ?? status.currentNumberScheduled ?? 0,
            }),
        );
    });
    return (await Promise.all(lists)).flat();
}

async function examineHost(inventory: ClusterInventory, remote: Remote, host: InventoryHost): Promise<HostState> {
    const units = unitsOf(inventory, host);
    const script = examineScript(inventory, { isNode: isNode(host), units, layout: host.layout });
    const output = await execOk(remote, host, script, { timeout: HOST_TIMEOUT, what: "examining it" });
    const before = Date.now();
    const time = Number(await execOk(remote, host, SHOW_CLOCK, { what: "reading its clock" })) * 1000;
    const after = Date.now();
    const clock = { offset: (time - (before + after) / 2) / 1000, error: (after - before) / 2000 };
    return { lines: await withRuntimeConfirmed(remote, host, parseLines(output)), clock };
}

/** A busy host can miss the examination's short time limit, so a runtime that is running gets a second, longer query. */
async function withRuntimeConfirmed(remote: Remote, host: InventoryHost, lines: HostState["lines"]) {
    const layout = layoutOf(host);
    const { runtime, ...others } = lines;
    if (runtime === undefined || !lines["unit"]?.includes(`${layout.runtimeUnit} active`)) return lines;
    const result = await remote
        .exec(host, runtimeQueryScript(layout), { timeout: HOST_TIMEOUT })
        .catch(() => undefined);
    return result?.code === 0 ? others : lines;
}

/** Reads the output of examine.sh. */
function parseLines(output: string): HostState["lines"] {
    const pairs = [...output.matchAll(/^([^\t\n]+)\t(.*)$/gm)].map(([, key = "", value = ""]) => ({ key, value }));
    const grouped = [...Map.groupBy(pairs, ({ key }) => key)];
    return Object.fromEntries(grouped.map(([key, own]) => [key, own.map(({ value }) => value)]));
}

/** See {@link Probes.log}. */
export async function readLog(api: ApiCaller, { metadata }: V1Pod, container: string): Promise<string[]> {
    const path = `/api/v1/namespaces/${metadata?.namespace}/pods/${metadata?.name}/log`;
    const read = async (previous: string) => {
        const query = { container, previous, tailLines: "10", limitBytes: "20000" };
        const text = (await readBody(api, { path, query, accept: "*/*" })).toString();
        // kubelet reports a log that it has deleted as that log's text.
        if (text.startsWith("unable to retrieve container logs")) throw new Error(text);
        return text.split("\n").filter((line) => line.trim() !== "");
    };
    return read("true")
        .catch(() => read("false"))
        .catch(() => []);
}

/** Over the API and SSH, a few at a time. */
export function openProbes(inventory: ClusterInventory, remote: Remote, api: ApiCaller): Probes {
    const { hosts } = inService(inventory);
    const limit = pLimit(PARALLEL);
    return {
        log: (pod, container) => limit(() => readLog(api, pod, container)),
        async refuses(node, address, port) {
            const host = hosts.find(({ name }) => name === node);
            if (host === undefined) return false;
            const result = await limit(() => remote.exec(host, connectScript(address, port))).catch(() => undefined);
            return result?.stderr.includes("Connection refused") === true;
        },
    };
}
