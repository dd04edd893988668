import { Duration } from "../../../model/duration";
import type { HostContext, HostScope } from "../hostScope";
import type { Failures, Phase } from "../../base/phase";
import { notUpText } from "../../cluster/downServers";
import { memberFailures } from "../etcd/memberBack";
import { failuresOf, hasNewFailure, verify } from "../verify";
import { notedOwnWork } from "./ownWorkNote";

/**
 * The node's DaemonSet and static pods and their endpoints are those of the host's present boot, and ready, and nothing keeps
 * other pods away; then also its etcd member, and its API server behind every balancer. Ready nodes come before all of that
 * (TRAPS 42, 64).
 */
export const nodeBack: Phase<HostScope> = {
    name: "node-back",
    purpose: "proof",
    title: ({ host }) => `wait for the DaemonSet and static pods of ${host.name}`,
    deadline: ({ settings }) => settings.deadlines.ready,

    async run(scope) {
        const absentWork = watchAbsentWork(scope);
        await verify(scope, `node ${scope.host.name} to be back`, async () => {
            await removeEnded(scope);
            const present = failuresOf([...(await notReadyTaints(scope)), ...(await unreadyWork(scope))]);
            if (hasNewFailure(scope, present)) return present;
            const absent = await absentWork();
            return { ...present, ...(absent.length > 0 ? failuresOf(absent) : await serverFailures(scope)) };
        });
    },
    // The pods that were not ready are in the run's baseline.
    trial: async (context) => ({ ...failuresOf(await notReadyTaints(context)), ...(await serverFailures(context)) }),
};

/**
 * A DaemonSet makes its pod in moments, or when another controller-manager has taken the lead. One that has made none then does
 * not want the node any more, as when the boot has changed a label, or somebody has tainted the node since the pod came.
 */
const TO_BE_MADE = Duration.seconds(60);

/** Says what ran before and does not now, until it no longer can be about to come; then warns of it once. */
function watchAbsentWork(scope: HostScope): () => Promise<readonly string[]> {
    const { host, ports, progress, settings } = scope;
    const before = notedOwnWork(scope);
    const patience = Math.min(TO_BE_MADE.milliseconds, settings.deadlines.ready.milliseconds / 2);
    const begun = ports.clock.monotonic();
    let hasWarned = false;
    return async () => {
        const absent = before === undefined ? [] : await ports.nodes.absentWork(host.name, before);
        if (absent.length === 0 || ports.clock.monotonic() - begun < patience) return absent;
        if (!hasWarned) progress.warn(`continuing without pods that ran on ${host.name} before: ${absent.join("; ")}`);
        hasWarned = true;
        return [];
    };
}

/** At every look: a DaemonSet may have made a pod that the host, still going down, has turned away. */
async function removeEnded({ host, ports, progress }: HostScope): Promise<void> {
    const removed = await ports.nodes.removeEnded(host.name);
    if (removed.length === 0) return;
    progress.report(`the shutdown terminated ${removed.join(", ")}; deleted, to be recreated`);
}

function unreadyWork(scope: HostScope): Promise<readonly string[]> {
    const { host, ports, settings } = scope;
    return ports.nodes.unreadyWork(host.name, notedOwnWork(scope), settings.baseline?.unready[host.name]);
}

async function notReadyTaints({ host, ports }: HostContext): Promise<string[]> {
    const node = await ports.nodes.node(host.name);
    if (node === undefined) return [`there is no node ${host.name}`];
    return node.notReadyTaints.map((taint) => `${host.name} still has the taint ${taint}`);
}

/** Asked last, because asking etcd costs a booting host more than anything else. A balancer that does not answer says nothing about the host. */
async function serverFailures(context: HostContext): Promise<Failures> {
    const { host, ports } = context;
    const [member, balancers] = await Promise.all([
        memberFailures(context),
        host.role === "control-plane" ? ports.balancers.observe() : [],
    ]);
    const down = balancers
        .flatMap(({ servers }) => servers)
        .filter((server) => server.purpose === "api" && server.host === host.name && !server.up);
    return { ...member, ...failuresOf(down.map(notUpText)) };
}
