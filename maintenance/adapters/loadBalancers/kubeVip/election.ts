import type { V1Lease } from "@kubernetes/client-node";
import { Duration } from "../../../../model/duration";
import { restartKubeVipScript, stopKubeVipScript } from "../../../../steps/kubeVip/kubeVipScripts";
import { listPages } from "../../kubernetes/client/freshReads";
import { errorLine } from "../../../base/errors";
import { until } from "../../../base/until";
import type { Report } from "../../../ports/report";
import { type EndpointContext, runOn } from "../balancer";
import type { KubeVipProcess } from "./processes";

/** A released Lease is taken within a few retry periods, however long it would have lasted. */
const LONGEST_ELECTION = Duration.seconds(30);
const SCRIPT_TIMEOUT = Duration.seconds(60);
const POLL = Duration.milliseconds(300);

/** The state of one election. */
export interface Lease {
    /** `NAMESPACE/NAME`. */
    readonly id: string;
    readonly name: string;
    /** In lower case; empty once it is released. */
    readonly holder: string;
    /** Milliseconds since the epoch, on the holder's clock. */
    readonly renewed: number;
}

/** @param name by default, all except the nodes' */
export async function readLeases({ api }: EndpointContext, name?: string): Promise<Lease[]> {
    if (api === undefined) throw new Error("kube-vip's Leases cannot be read without the API");
    const fieldSelector = name === undefined ? "metadata.namespace!=kube-node-lease" : `metadata.name=${name}`;
    const leases = await listPages<V1Lease>(api, {
        path: "/apis/coordination.k8s.io/v1/leases",
        query: { fieldSelector },
    });
    return leases.map(({ metadata, spec }) => ({
        id: `${metadata?.namespace}/${metadata?.name}`,
        name: metadata?.name ?? "",
        holder: spec?.holderIdentity?.toLowerCase() ?? "",
        renewed: new Date(spec?.renewTime ?? 0).getTime(),
    }));
}

/** The holder of the Lease for the API's VIP; empty if there is none. */
export async function holderOf(context: EndpointContext, { lease }: KubeVipProcess): Promise<string> {
    return (await readLeases(context, lease.replace(/.*\//, ""))).find(({ id }) => id === lease)?.holder ?? "";
}

/** Two Lease durations, so that a Lease that was not released can expire. */
function electionSeconds({ leaseSeconds }: KubeVipProcess): number {
    return Math.min(2 * leaseSeconds, LONGEST_ELECTION.milliseconds / 1000);
}

/** Stops kubelet and kube-vip until {@link restartKubeVip} or the host's timer. @param address stays on the host meanwhile */
export async function stopKubeVip(context: EndpointContext, process: KubeVipProcess, address?: string): Promise<void> {
    const script = stopKubeVipScript(process.pid, electionSeconds(process), address);
    await runOn(context, process.host, script, "stopping kube-vip", SCRIPT_TIMEOUT);
}

/** Harmless where kube-vip was not stopped. @param address is removed from the host first */
export async function restartKubeVip(context: EndpointContext, host: string, address?: string): Promise<void> {
    await runOn(context, host, restartKubeVipScript(address), "starting kubelet", SCRIPT_TIMEOUT);
}

/** What an election must achieve. */
export interface Outcome {
    readonly what: string;
    /** The conditions that are not met yet. A failed query is retried, because the API's VIP may be moving. */
    missing(): Promise<readonly string[]>;
    readonly report: Report;
}

/** @throws DeadlineError */
export async function awaitElection(
    { clock }: EndpointContext,
    process: KubeVipProcess,
    outcome: Outcome,
): Promise<void> {
    await until({
        ...outcome,
        deadline: Duration.seconds(electionSeconds(process)),
        interval: POLL,
        clock,
        observe: () => outcome.missing().catch((error: unknown) => [errorLine(error)]),
        satisfied: (missing) => missing.length === 0,
        describe: (missing) => missing.join("; "),
    });
}
