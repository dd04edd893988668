import { Duration } from "../../../model/duration";
import { runDetached, type DetachedStep } from "../ssh/detachedStep";
import { type ClusterMark, type StoredHostState, parseStoredState, RESET } from "./storedHostState";
import { resetScript, SHOW_STORED_STATE, STOP_KEEPALIVED, STOP_KUBELET } from "../../../steps/teardown/teardownScripts";
import { execOk, type Remote, type RemoteHost } from "../ssh/remote";

/** The steps on a host that is being removed. */
export interface HostTeardown {
    /**
     * Reads the on-host state that shows which cluster owns the host. The other methods are only for this cluster's
     * hosts.
     */
    storedState(host: RemoteHost): Promise<StoredHostState>;
    /** Stops kubelet, so that a deleted node does not register again. */
    stopKubelet(host: RemoteHost): Promise<void>;
    /** Moves the VIP away while HAProxy still serves (TRAPS 70). */
    stopKeepalived(host: RemoteHost): Promise<void>;
    /**
     * Removes everything that quorate installed, the ownership marker last. The host checks its marker again itself.
     * @param cluster the cluster that the marker must name; undefined for a host that an earlier version set up
     * @throws RemoteError naming anything that is left
     */
    reset(host: RemoteHost, cluster: ClusterMark | undefined): Promise<void>;
}

const SERVICE = Duration.seconds(60);
const RESET_DEADLINE = Duration.seconds(540);

/** These run as systemd units, so that a lost connection cannot leave a host half removed. */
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

/** Removes hosts over SSH. @param report receives a line while a host is unreachable */
export function openHostTeardown(remote: Remote, report: (line: string) => void = () => undefined): HostTeardown {
    const run = (host: RemoteHost, step: DetachedStep) =>
        runDetached(remote, host, step, { report: (line) => report(`${host.name}: ${line}`) });
    const change = (step: DetachedStep) => async (host: RemoteHost) => {
        await run(host, step);
    };
    return {
        async storedState(host) {
            const what = "reading its ownership marker";
            return parseStoredState(
                await execOk(remote, host, SHOW_STORED_STATE, { timeout: SERVICE, what }),
                host.name,
            );
        },
        stopKubelet: change(STEPS.stopKubelet),
        stopKeepalived: change(STEPS.stopKeepalived),
        async reset(host, cluster) {
            await run(host, resetStep(cluster));
        },
    };
}
