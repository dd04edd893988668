import { Duration } from "../../../model/duration";
import { type HostLayout, layoutOf } from "../../../model/hostLayout";
import { openLoopbackForward } from "../ssh/loopbackForward";
import { execOk, type Remote, type RemoteHost, type Tunnels } from "../ssh/remote";
import { dialDirectly } from "./dial";
import { readKubeconfig, type ClusterAccess } from "./kubeconfig";

/** Where kubeadm keeps the administrator's credentials on a control plane. */
const ADMIN = "/etc/kubernetes/admin.conf";
/** No certificate names the loopback that a forwarded connection begins at; kubeadm's name every API server so. */
const CERTIFICATE_NAME = "kubernetes";
const TIMEOUT = Duration.seconds(10);

type ControlPlane = RemoteHost & { readonly layout?: HostLayout | undefined };

/** Access that lives as long as its forwarded connections. */
export interface AccessOverSsh extends ClusterAccess {
    readonly forwards: readonly string[];
    close(): void;
}

/**
 * The cluster's API for whoever has nothing but SSH: the credentials of the first control plane, and a forwarded connection to the
 * API server of each.
 * @param controlPlanes those that serve; one at least
 */
export async function openAccessOverSsh(
    remote: Remote & Tunnels,
    controlPlanes: readonly [ControlPlane, ...ControlPlane[]],
): Promise<AccessOverSsh> {
    const [first] = controlPlanes;
    const text = await execOk(remote, first, `cat ${ADMIN}`, { timeout: TIMEOUT, what: `reading ${ADMIN}` });
    const access = readKubeconfig({ subject: `${ADMIN} of ${first.name}`, text });
    const forwards = await Promise.all(
        controlPlanes.map((host) => openLoopbackForward(remote, host, layoutOf(host).apiPort)),
    );
    return {
        ...access,
        dial: dialDirectly,
        configFor: (server) => access.configFor(server, CERTIFICATE_NAME),
        authenticationFor: (server) => access.authenticationFor(server, CERTIFICATE_NAME),
        forwards: forwards.map(({ port }) => `https://127.0.0.1:${port}`),
        close: () => forwards.forEach((forward) => forward.close()),
    };
}
