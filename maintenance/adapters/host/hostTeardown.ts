import { Duration } from "../../../model/duration";
import { runDetached } from "../ssh/detachedStep";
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

/** Removes hosts over SSH. @param report receives a line while a host is unreachable */
export function openHostTeardown(remote: Remote, report: (line: string) => void = () => undefined): HostTeardown {
    /** As a systemd unit, so that a lost connection cannot leave a host half removed. */
    const run = async (host: RemoteHost, unit: string, script: string, what: string, deadline = SERVICE) => {
        const step = { unit, script, what, deadline };
        await runDetached(remote, host, step, { report: (line) => report(`${host.name}: ${line}`) });
    };
    return {
        async storedState(host) {
            const what = "reading its ownership marker";
            return parseStoredState(
                await execOk(remote, host, SHOW_STORED_STATE, { timeout: SERVICE, what }),
                host.name,
            );
        },
        stopKubelet: (host) => run(host, "quorate-leave-stop-kubelet", STOP_KUBELET, "stopping kubelet"),
        stopKeepalived: (host) => run(host, "quorate-leave-stop-keepalived", STOP_KEEPALIVED, "stopping keepalived"),
        async reset(host, cluster) {
            const script = resetScript(cluster ? [cluster.name, cluster.foundingId] : []);
            await run(host, "quorate-leave-reset", script, `running ${RESET}`, RESET_DEADLINE);
        },
    };
}
