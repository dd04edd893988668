import { Duration } from "../../../../model/duration";
import { type HostLayout, layoutOf } from "../../../../model/hostLayout";
import { API_SERVER_NAME } from "../../../base/trust";
import { openLoopbackForward } from "../../ssh/loopbackForward";
import { execOk, type Remote, type RemoteHost, type Tunnels } from "../../ssh/remote";
import { dialDirectly } from "./dial";
import { readKubeconfig, type ClusterAccess } from "./kubeconfig";

/** kubeadm's admin kubeconfig on a control plane. */
const ADMIN = "/etc/kubernetes/admin.conf";
const TIMEOUT = Duration.seconds(10);

type ControlPlane = RemoteHost & { readonly layout?: HostLayout | undefined };

/** API access that lasts until its tunnels are closed. */
export interface AccessOverSsh extends ClusterAccess {
    readonly forwards: readonly string[];
    close(): void;
}

/** The credentials of a control plane's admin kubeconfig, for any address of an API server. */
export async function readAdminAccess(remote: Remote, host: RemoteHost): Promise<ClusterAccess> {
    const text = await execOk(remote, host, `cat ${ADMIN}`, { timeout: TIMEOUT, what: `reading ${ADMIN}` });
    const access = readKubeconfig({ subject: `${ADMIN} of ${host.name}`, text });
    // Tunnels start at 127.0.0.1, which no certificate names.
    return { ...access, dial: dialDirectly, serverName: API_SERVER_NAME };
}

/**
 * API access for a caller that has only SSH: the admin kubeconfig of the first control plane, and a tunnel to each API
 * server.
 * @param controlPlanes the control planes whose API server is ready; at least one
 */
export async function openAccessOverSsh(
    remote: Remote & Tunnels,
    controlPlanes: readonly [ControlPlane, ...ControlPlane[]],
): Promise<AccessOverSsh> {
    const access = await readAdminAccess(remote, controlPlanes[0]);
    const forwards = await Promise.all(
        controlPlanes.map((host) => openLoopbackForward(remote, host, layoutOf(host).apiPort)),
    );
    return {
        ...access,
        forwards: forwards.map(({ port }) => `https://127.0.0.1:${port}`),
        close: () => forwards.forEach((forward) => forward.close()),
    };
}
