import { Duration } from "../../../model/duration";
import { runDetached, type DetachedStep } from "../ssh/detachedStep";
import { type ClusterMark, type HostTraces, parseTraces, RESET } from "./hostTraces";
import { resetScript, SHOW_TRACES, STOP_KEEPALIVED, STOP_KUBELET } from "../../../steps/teardown/teardownScripts";
import { execOk, type Remote, type RemoteHost } from "../ssh/remote";

/** What is done on a host that goes. */
export interface HostTeardown {
    /** What tells whose the host is. Nothing below is done on a host that is not ours. */
    traces(host: RemoteHost): Promise<HostTraces>;
    /** Keeps a deleted node from registering itself again. */
    stopKubelet(host: RemoteHost): Promise<void>;
    /** Hands the virtual address over while HAProxy still serves (TRAPS 70). */
    stopKeepalived(host: RemoteHost): Promise<void>;
    /**
     * Takes everything away that was installed, the mark last. The host itself looks at its mark again.
     * @param cluster as in the mark; undefined for a host that an earlier version has set up
     * @throws RemoteError when anything is left, naming it
     */
    reset(host: RemoteHost, cluster: ClusterMark | undefined): Promise<void>;
}

const SERVICE = Duration.seconds(60);
const RESET_DEADLINE = Duration.seconds(540);

/** The changes as steps of the host's systemd: a host half taken down is worse than one that took longer (F50). */
const STEPS = {
    stopKubelet: {
        unit: "quorate-leave-stop-kubelet",
        script: STOP_KUBELET,
        what: "stopping kubelet",
        deadline: SERVICE,
    },
    stopKeepalived: {
        unit: "quorate-leave-stop-keepalived",
        script: STOP_KEEPALIVED,
        what: "stopping keepalived",
        deadline: SERVICE,
    },
} as const satisfies Record<string, DetachedStep>;

function resetStep(cluster: ClusterMark | undefined): DetachedStep {
    return {
        unit: "quorate-leave-reset",
        script: resetScript(cluster ? [cluster.name, cluster.foundingId] : []),
        what: `running ${RESET}`,
        deadline: RESET_DEADLINE,
    };
}

/** Shell on the hosts, over SSH. @param report told which host does not answer while it is waited for */
export function openHostTeardown(remote: Remote, report: (line: string) => void = () => undefined): HostTeardown {
    const run = (host: RemoteHost, step: DetachedStep) =>
        runDetached(remote, host, step, { report: (line) => report(`${host.name}: ${line}`) });
    const change = (step: DetachedStep) => async (host: RemoteHost) => {
        await run(host, step);
    };
    return {
        async traces(host) {
            const what = "reading its ownership marker";
            return parseTraces(await execOk(remote, host, SHOW_TRACES, { timeout: SERVICE, what }), host.name);
        },
        stopKubelet: change(STEPS.stopKubelet),
        stopKeepalived: change(STEPS.stopKeepalived),
        async reset(host, cluster) {
            await run(host, resetStep(cluster));
        },
    };
}
