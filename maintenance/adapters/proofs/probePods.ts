import { createHash } from "node:crypto";
import type { V1Pod } from "@kubernetes/client-node";
import { Duration } from "../../../model/duration";
import type { ClusterInventory } from "../../../model/inventory";
import { SHOW_SANDBOX_IMAGE } from "../../../steps/proofs/podScripts";
import { systemClock } from "../../base/clock";
import { until } from "../../base/until";
import { ApiError, CONFLICT, NoAnswerError, orUndefined } from "../../ports/apiErrors";
import type { ApiCaller } from "../kubernetes/client/apiCaller";
import { createBody, readJson, writeJson } from "../kubernetes/client/apiRequests";
import { listPages } from "../kubernetes/client/freshReads";
import { podPath } from "../kubernetes/podDeletion";
import { isFinished, PROBE_LABEL } from "../../drain/objects/podView";
import { probePod } from "../kubernetes/probePod";
import { inventoryHost } from "../ssh/inventoryHost";
import { execOk, type Remote } from "../ssh/remote";

const STARTUP = Duration.seconds(20);
const DEFAULT_IMAGE = "registry.k8s.io/pause:3.10";
/** Reasons of kubelet's admission that waiting does not change. */
const REJECTED = /^(OutOf|NodeAffinity)/;

/** The cluster, and the node whose network is verified. */
export interface ProbeContext {
    readonly remote: Remote;
    readonly inventory: ClusterInventory;
    readonly api: ApiCaller;
    readonly host: string;
    /**
     * Set for the check before a run. Its pods get different names, because another process may be verifying the same
     * node.
     */
    readonly isTrial?: boolean;
}

const checkName = ({ host, isTrial }: ProbeContext): string => (isTrial ? `${host} trial` : host);

/** A node's name may be too long for a label. */
const shortHash = (text: string): string => createHash("sha256").update(text).digest("hex").slice(0, 10);

/**
 * A probe pod with an IP address on this node, or why it is not admitted. Reuses the pod of an earlier attempt.
 * @throws DeadlineError if it gets no address
 */
export async function startProbePod(context: ProbeContext, node: string, namespace: string): Promise<V1Pod | string> {
    const { api } = context;
    const name = `quorate-network-probe-${shortHash(`${checkName(context)} ${node}`)}`;
    const read = () => readJson<V1Pod>(api, podPath(namespace, name));
    if ((await orUndefined(read())) === undefined) {
        const refusal = await create(context, node, namespace, name);
        if (refusal !== "") return refusal;
    }
    const pod = await until({
        what: `a new pod on ${node} to get an IP address`,
        deadline: STARTUP,
        interval: Duration.milliseconds(250),
        clock: systemClock,
        observe: read,
        satisfied: (found) => isFinished(found) || Boolean(found.status?.podIP),
        describe: () => `it has none; run \`kubectl -n ${namespace} describe pod ${name}\``,
    });
    if (!isFinished(pod)) return pod;
    await remove(api, pod);
    const reason = pod.status?.reason ?? "";
    if (REJECTED.test(reason)) return `kubelet rejects it: ${reason}`;
    throw new Error(`the probe pod on ${node} has terminated (${reason}), and is recreated`);
}

/** @returns why it is refused; empty if it exists now */
async function create(context: ProbeContext, node: string, namespace: string, name: string): Promise<string> {
    const { remote, inventory, api } = context;
    const listing = { timeout: Duration.seconds(30), what: "listing its images" };
    const image = (await execOk(remote, inventoryHost(inventory, node), SHOW_SANDBOX_IMAGE, listing)).trim();
    const body = probePod(name, shortHash(checkName(context)), node, image || DEFAULT_IMAGE);
    try {
        await createBody(api, { path: podPath(namespace), object: body });
        return "";
    } catch (error) {
        const response = error instanceof NoAnswerError ? error.refusals[0] : error;
        if (!(response instanceof ApiError)) throw error;
        const isRefused =
            response.isDenial || [400, 403, 404, 422].includes(response.code) || response.reason.includes("webhook");
        if (isRefused) return response.reason;
        if (response.code === CONFLICT) return "";
        throw error;
    }
}

/** Deletes the probe pods of this node's check, also those of a killed run. @param keptOn a node whose pod stays */
export async function removeProbePods(context: ProbeContext, keptOn?: string): Promise<void> {
    const { api } = context;
    const labelSelector = `${PROBE_LABEL}=${shortHash(checkName(context))}`;
    const items = await listPages<V1Pod>(api, { path: "/api/v1/pods", query: { labelSelector } });
    await Promise.all(items.filter(({ spec }) => spec?.nodeName !== keptOn).map((pod) => remove(api, pod)));
}

/** A pod whose deletion is forbidden stops at its deadline. */
async function remove(api: ApiCaller, { metadata: { namespace = "", name = "" } = {} }: V1Pod): Promise<void> {
    try {
        await writeJson(api, "DELETE", { path: podPath(namespace, name) }, { isAdmitted: true });
    } catch (error) {
        if (!(error instanceof ApiError && (error.isDenial || [403, 404].includes(error.code)))) throw error;
    }
}
