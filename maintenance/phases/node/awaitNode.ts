import type { Failures, Phase } from "../../base/phase";
import { notUpText } from "../../ports/balancers";
import { awaitNonePending } from "../waits";
import { memberFailures } from "../etcd/awaitMember";
import type { HostContext, HostScope } from "../hostScope";
import { failuresOf, hasNewFailure, notedKeys, TIMED_OUT_NOTE, verify } from "../verify";
import { notedLocalPods } from "./localPodsNote";

/**
 * Waits until the node's DaemonSet pods, static pods and their endpoints are ready in the current boot, and its
 * not-ready taints are gone. Then it waits for its etcd member, and for its API server on every load balancer. A node
 * reports Ready before any of that (TRAPS 42, 64).
 */
export const awaitNode: Phase<HostScope> = {
    name: "node-back",
    purpose: "proof",
    title: ({ host }) => `wait for the DaemonSet and static pods of ${host.name}`,
    deadline: ({ settings }) => settings.deadlines.ready,

    async run(scope) {
        const { host, ports, settings } = scope;
        const unreadyLocalPods = () =>
            ports.nodes.unreadyLocalPods(host.name, notedLocalPods(scope), settings.baseline?.unready[host.name]);
        const missingLocalPods = watchMissingPods(scope);
        await verify(scope, `node ${host.name} to be back`, async () => {
            await removeEnded(scope);
            const present = failuresOf([...(await notReadyTaints(scope)), ...(await unreadyLocalPods())]);
            if (hasNewFailure(scope, present)) return present;
            const absent = await missingLocalPods();
            return { ...present, ...(hasNewFailure(scope, absent) ? absent : await serverFailures(scope)) };
        });
    },
    // Pods are not tried in advance: those that are not ready are already in the run's baseline.
    trial: async (context) => ({ ...failuresOf(await notReadyTaints(context)), ...(await serverFailures(context)) }),
};

/**
 * Returns a poll for pods that ran before the reboot and are missing, as when the boot has changed a label that their
 * DaemonSet selects. The next host would lose them too, so only an operator who resumes the run accepts that.
 */
function watchMissingPods(scope: HostScope): () => Promise<Failures> {
    const { host, ports, notes, progress } = scope;
    const before = notedLocalPods(scope);
    const accepted = notedKeys(notes.read(TIMED_OUT_NOTE));
    let hasWarned = false;
    return async () => {
        const absent = before === undefined ? [] : await ports.nodes.missingLocalPods(host.name, before);
        const advised = (text: string) =>
            [text, `${text} (after a timeout, \`quorate resume\` continues without it)`] as const;
        if (absent.length === 0 || absent.some((text) => !accepted.includes(text)))
            return Object.fromEntries(absent.map(advised));
        if (!hasWarned) progress.warn(`continuing without pods that ran on ${host.name} before: ${absent.join("; ")}`);
        hasWarned = true;
        return {};
    };
}

/**
 * Runs at every poll, because a DaemonSet may have created a pod that kubelet rejected while the host was still
 * shutting down.
 */
async function removeEnded({ host, ports, progress }: HostScope): Promise<void> {
    const removed = await ports.nodes.removeEnded(host.name);
    if (removed.length === 0) return;
    progress.report(`the shutdown terminated ${removed.join(", ")}; deleted, to be recreated`);
}

async function notReadyTaints({ host, ports }: HostContext): Promise<string[]> {
    const node = await ports.nodes.node(host.name);
    if (node === undefined) return [`there is no node ${host.name}`];
    return node.notReadyTaints.map((taint) => `${host.name} still has the taint ${taint}`);
}

/**
 * Checked last, because querying etcd is the most expensive check on a booting host. An unreachable load balancer is
 * ignored.
 */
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

/**
 * Waits until the node is Ready with the host's current boot ID. Ready alone may be stale from before the reboot (TRAPS
 * 42).
 */
export const nodeReady: Phase<HostScope> = {
    name: "node-ready",
    purpose: "proof",
    title: ({ host }) => `wait for node ${host.name}`,
    deadline: ({ settings }) => settings.deadlines.ready,

    async run(scope) {
        const { host, ports, settings } = scope;
        let bootId: string | undefined;
        await awaitNonePending(scope, {
            what: `node ${host.name} to be ready`,
            deadline: settings.deadlines.ready,
            missing: async () => {
                bootId ??= await ports.hosts.bootId(host.name);
                const node = await ports.nodes.node(host.name);
                if (node === undefined) return [`there is no node ${host.name}`];
                if (node.bootId !== bootId) return [`kubelet of ${host.name} has not reported since the boot`];
                return node.ready ? [] : [`${host.name} is not ready: ${node.notReadyReason}`];
            },
        });
    },
};
