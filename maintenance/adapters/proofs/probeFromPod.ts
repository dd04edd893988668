import type { V1Node, V1Pod } from "@kubernetes/client-node";
import { hasOwnCni } from "../../../model/cluster/network";
import { Duration } from "../../../model/duration";
import { inService, inventoryNodes } from "../../../model/inventory";
import { inPodScript } from "../../../steps/proofs/podScripts";
import type { CheckResult } from "../../ports/hosts";
import { orUndefined } from "../../ports/apiErrors";
import type { ApiCaller } from "../kubernetes/client/apiCaller";
import type { MetadataOnly } from "../../ports/clusterReads";
import { freshReads, listPages } from "../kubernetes/client/freshReads";
import { controllerOf, isReady, isProbePod } from "../../drain/objects/podView";
import { canProbeFrom } from "../kubernetes/probePod";
import { inventoryHost } from "../ssh/inventoryHost";
import { execOk } from "../ssh/remote";
import { type ProbeContext, removeProbePods, startProbePod } from "./probePods";

// The second half of the pod network check. The first half probes other pods and DNS from the host; this repeats the
// probes from inside a pod on that host.

/** The namespaces to try for a probe pod. Every cluster has them, and admission policies usually exempt the first. */
const NAMESPACES = ["kube-system", "default", "kube-public"];
const TIMEOUT = Duration.seconds(45);

/** The probes that have succeeded from the host. */
export interface HostProbes {
    /** Prints a line for each target that does not respond. */
    readonly script: string;
    /** For each target, a text that only its line contains. */
    readonly targets: readonly string[];
}

/**
 * Repeats the host's probes from a pod's network namespace, whose packets the host must forward. After a failure the probe pod stays,
 * except in a trial, for the next attempt and for `quorate doctor`.
 * @returns a result for each of `all`, whose `seen` is empty if it has passed
 */
export async function probeFromPod(context: ProbeContext, all: readonly HostProbes[]): Promise<CheckResult[]> {
    const results: CheckResult[] = [];
    try {
        const isolated = await isolatedNamespaces(context.api);
        const pod = await sourcePod(context, isolated);
        for (const probes of all) results.push(await verify(context, pod, isolated, probes));
        return results;
    } finally {
        const hasPassed = results.filter(({ passed }) => passed).length === all.length;
        await removeProbePods(context, hasPassed || context.isTrial ? undefined : context.host);
    }
}

/** The namespaces that have a NetworkPolicy. */
export async function isolatedNamespaces(api: ApiCaller): Promise<ReadonlySet<string | undefined>> {
    const policies = await orUndefined(
        listPages<MetadataOnly>(api, { path: "/apis/networking.k8s.io/v1/networkpolicies" }),
    );
    return new Set(policies?.map(({ metadata }) => metadata?.namespace));
}

async function verify(
    context: ProbeContext,
    pod: V1Pod | string,
    isolated: ReadonlySet<string | undefined>,
    { script, targets }: HostProbes,
): Promise<CheckResult> {
    const { inventory, host } = context;
    const inconclusive = (whyInconclusive: string): CheckResult => ({
        passed: true,
        seen: "",
        whyInconclusive: `only the host was verified: ${whyInconclusive}`,
    });
    if (typeof pod === "string")
        return inconclusive(
            `${host} has no pod on the pod network, and a probe pod is refused (${pod}); admit it in kube-system`,
        );
    const output = await run(context, pod, script);
    const failed = targets.filter((target) => output.includes(target));
    if (failed.length === 0) return { passed: true, seen: "" };

    // A NetworkPolicy has the same effect on every node, so the same probes from other nodes show whether a policy is
    // the cause.
    const mayBePolicy = hasOwnCni(inventory) || isolated.size > 0;
    const elsewhere = mayBePolicy ? await runOnOtherNodes(context, pod, script) : [];
    const name = `${pod.metadata?.namespace}/${pod.metadata?.name}`;
    const reachesNothing = failed.length === targets.length;
    const isUnrestricted = !hasOwnCni(inventory) && !isolated.has(pod.metadata?.namespace);
    const isFault = (target: string): boolean =>
        // DNS is the only target that may be in a namespace with a NetworkPolicy, because other such targets are not
        // probed.
        (isUnrestricted && !(target.startsWith("DNS") && isolated.has("kube-system"))) ||
        elsewhere.some((other) => !other.includes(target));
    const fault = output
        .split("\n")
        .sort()
        .find((line) => failed.some((target) => line.includes(target) && isFault(target)));
    if (fault !== undefined) {
        const seen =
            `${host} reaches the pod network, but its pod ${name} does not (${fault}); ` +
            `check the forward chains in \`nft list ruleset\`, and run \`quorate doctor node ${host}\``;
        return { passed: false, seen };
    }
    if (!reachesNothing) return { passed: true, seen: "" };
    return inconclusive(
        `pod ${name} reaches nothing, and no such pod on another node does; allow it to query DNS in your network policies`,
    );
}

/**
 * The pod to send probes from: a new probe pod, or else a pod that already runs on the node. Without either, returns
 * why the probe pod was refused. A check before a run prefers a running pod that no NetworkPolicy restricts.
 */
async function sourcePod(context: ProbeContext, isolated: ReadonlySet<string | undefined>): Promise<V1Pod | string> {
    const order = (a?: string, b?: string): number => Number(isolated.has(a)) - Number(isolated.has(b));
    const running = async () =>
        (await podsOn(context, context.host)).sort((a, b) => order(a.metadata?.namespace, b.metadata?.namespace));
    const existing = context.isTrial
        ? (await running()).find((pod) => !isProbePod(pod) && isReady(pod) && !isolated.has(pod.metadata?.namespace))
        : undefined;
    if (existing !== undefined) return existing;
    let refusal = "";
    for (const namespace of NAMESPACES.toSorted(order)) {
        const pod = await startProbePod(context, context.host, namespace);
        if (typeof pod !== "string") return pod;
        refusal ||= pod;
    }
    return (await running())[0] ?? refusal;
}

async function podsOn({ api }: ProbeContext, node: string): Promise<V1Pod[]> {
    return (await freshReads(api).list("v1/pods", { node })).filter(canProbeFrom);
}

/**
 * Runs the script in a similar pod on two other nodes, in case one of them is broken too, and returns the outputs.
 * @throws if both attempts fail
 */
async function runOnOtherNodes(context: ProbeContext, like: V1Pod, script: string): Promise<string[]> {
    const { api, inventory, host } = context;
    const items = await listPages<V1Node>(api, { path: "/api/v1/nodes" });
    const ready = new Set(
        items.filter((node) => isReady(node) && !node.spec?.unschedulable).map(({ metadata }) => metadata?.name),
    );
    const nodes = inventoryNodes(inService(inventory))
        .filter(({ name }) => name !== host && ready.has(name))
        .filter((_, index, all) => index === 0 || index === all.length - 1);
    const owner = controllerOf(like)?.uid;
    const results = await Promise.allSettled(
        nodes.map(async ({ name }) => {
            const pod = isProbePod(like)
                ? await startProbePod(context, name, like.metadata?.namespace ?? "")
                : (await podsOn(context, name)).find(
                      (each) => owner !== undefined && controllerOf(each)?.uid === owner,
                  );
            return typeof pod === "object" ? [await run(context, pod, script)] : [];
        }),
    );
    const outputs = results.flatMap((result) => (result.status === "fulfilled" ? result.value : []));
    const failure = results.find((result) => result.status === "rejected");
    if (outputs.length === 0 && failure !== undefined) throw failure.reason;
    return outputs;
}

function run({ remote, inventory }: ProbeContext, { spec, status }: V1Pod, script: string): Promise<string> {
    const options = { timeout: TIMEOUT, what: "probing from a pod's network namespace" };
    return execOk(
        remote,
        inventoryHost(inventory, spec?.nodeName ?? ""),
        inPodScript(status?.podIP ?? "", script),
        options,
    );
}
