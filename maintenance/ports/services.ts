import type { ServerName } from "./balancers";

/** A pod of an ingress controller that has neither finished nor started to terminate. */
export interface IngressPod {
    readonly uid: string;
    /** Undefined until it is scheduled. */
    readonly node: string | undefined;
    readonly ready: boolean;
}

/**
 * An ingress backend whose servers respond only on the nodes of certain pods, which a drain moves: a Deployment behind a NodePort
 * with `externalTrafficPolicy: Local`, or with a host port.
 */
export interface MovableIngress {
    readonly backend: string;
    readonly pods: readonly IngressPod[];
}

/** A Service of type LoadBalancer. */
export interface LoadBalancedService {
    /** `namespace/name`. */
    readonly name: string;
    /** The nodes that announce its address, according to MetalLB's ServiceL2Status. */
    readonly announcers: readonly string[];
    /** The nodes through which it could receive traffic now. */
    readonly eligible: readonly string[];
    /** With `externalTrafficPolicy: Local`, the UIDs of its ready pods; otherwise empty. */
    readonly localPods: readonly string[];
}

/** How external traffic reaches pods. Both lists are empty if the credentials may not list Services. */
export interface ServiceReadings {
    movableIngress(): Promise<readonly MovableIngress[]>;
    loadBalanced(): Promise<readonly LoadBalancedService[]>;
}

/** Whether a server is expected to be down, because its backend's pods are all on other nodes. */
export function hasNoPod(movable: readonly MovableIngress[], server: ServerName): boolean {
    return podsAt(movable, server)?.length === 0;
}

/** Whether a server cannot respond now, because its node has no ready pod of its backend. */
export function hasNoReadyPod(movable: readonly MovableIngress[], server: ServerName): boolean {
    return podsAt(movable, server)?.every(({ ready }) => !ready) ?? false;
}

function podsAt(movable: readonly MovableIngress[], { backend, host }: ServerName): IngressPod[] | undefined {
    return movable.find((each) => each.backend === backend)?.pods.filter(({ node }) => node === host);
}
