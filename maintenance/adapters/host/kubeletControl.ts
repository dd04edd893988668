import type { V1Lease, V1Pod } from "@kubernetes/client-node";
import { Duration } from "../../../model/duration";
import type { ClusterInventory } from "../../../model/inventory";
import { STOP_KUBELET } from "../../../steps/apiServer/apiServerScripts";
import { DISCONNECT_KUBELET, RECONNECT_KUBELET } from "../../../steps/kubelet/disconnectScripts";
import { pauseKubeletScript, RESUME_KUBELET } from "../../../steps/kubelet/pauseScripts";
import type { KubeletControl, PauseResult } from "../../ports/kubelets";
import type { ApiCaller } from "../kubernetes/client/apiCaller";
import { freshReads, listPages } from "../kubernetes/client/freshReads";
import { restartsAfterOneTimeout } from "../../drain/podRisks";
import type { Remote } from "../ssh/remote";
import { openHostScripts } from "./hostScripts";

/** The default before Kubernetes 1.32; later versions have 50 s. */
const DEFAULT_GRACE_PERIOD = "40s";
/** The rest of the node's grace period is for kubelet to renew its Lease. */
const SHARE_OF_GRACE_PERIOD = 0.75;
/** A Lease is this old before a pause can start. */
const LEASE_AGE_MILLISECONDS = 1000;
/** For systemd to stop or start kubelet. */
const UNIT_CHANGE = Duration.seconds(45);
const CONTROLLER_MANAGER = { matchLabels: { component: "kube-controller-manager" } };

/** Pauses kubelets over SSH, within the limits that the cluster's own settings imply. */
export function openKubeletControl(remote: Remote, inventory: ClusterInventory, api: ApiCaller): KubeletControl {
    const { run, perform, at } = openHostScripts(remote, inventory, Duration.seconds(10));
    const reads = freshReads(api);
    return {
        async pause(host, limits) {
            const [pods, managers, [lease]] = await Promise.all([
                reads.list("v1/pods", { node: host }),
                reads.list("v1/pods", { namespace: "kube-system", labels: CONTROLLER_MANAGER }),
                listPages<V1Lease>(api, {
                    path: "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases",
                    query: { fieldSelector: `metadata.name=${host}` },
                }),
            ]);
            const fragile = pods.find(restartsAfterOneTimeout)?.metadata;
            if (fragile !== undefined) {
                const probe = `the liveness probe of pod ${fragile.namespace}/${fragile.name}`;
                return { kind: "unsafe", reason: `${probe} has failureThreshold: 1 and could time out; raise that` };
            }
            const grace = nodeGracePeriod(managers);
            const allowed = grace.times(SHARE_OF_GRACE_PERIOD).milliseconds;
            if (allowed < limits.shortest + LEASE_AGE_MILLISECONDS)
                return { kind: "unsafe", reason: `the node grace period is only ${grace}; lower --sigterm-delay` };
            const leaseDeadline = new Date(lease?.spec?.renewTime ?? 0).getTime() + allowed;
            return parsePause(await run(host, pauseKubeletScript({ ...limits, leaseDeadline }), "pausing kubelet"));
        },
        resume: (host) => perform(host, RESUME_KUBELET, "resuming kubelet"),
        async disconnect(host) {
            const script = at(host).role === "control-plane" ? STOP_KUBELET : DISCONNECT_KUBELET;
            const output = await run(host, script, "disconnecting kubelet", UNIT_CHANGE);
            return /^unsafe (.+)/m.exec(output)?.[1];
        },
        async reconnect(host) {
            if (at(host).role !== "control-plane")
                await run(host, RECONNECT_KUBELET, "reconnecting kubelet", UNIT_CHANGE);
        },
    };
}

/** The shortest of all controller managers, because any may lead. */
function nodeGracePeriod(managers: readonly V1Pod[]): Duration {
    const words = managers
        .flatMap(({ spec }) => spec?.containers ?? [])
        .flatMap(({ command = [], args = [] }) => [...command, ...args]);
    const flags = [...words.join(" ").matchAll(/--node-monitor-grace-period[= ](\S+)/g)].map(([, value = ""]) => value);
    const periods = [DEFAULT_GRACE_PERIOD, ...flags].map((text) => Duration.parse(text).milliseconds);
    return Duration.milliseconds(Math.min(...periods));
}

function parsePause(output: string): PauseResult {
    const [, kind, rest = ""] = /^(\w+) (.+)/.exec(output) ?? [];
    if (kind === "paused") return { kind, milliseconds: Number(rest) };
    if (kind === "retry" || kind === "unsafe") return { kind, reason: rest };
    throw new Error(`unexpected output from pausing kubelet: ${output}`);
}
