import type { ClusterConfig } from "../../model/clusterConfig";
import type { Progress } from "../progress";
import type { InitChanges } from "./kubeadmConfig";

/** What the parts of a variant work on. */
export interface Site {
    /** Its `endpoint` is kubeadm's `controlPlaneEndpoint`. */
    readonly config: ClusterConfig;
    /** The directory of the binaries on the hosts. */
    readonly bundle: string;
    readonly progress: Progress;
}

/** One aspect of a cluster, such as its etcd or its endpoint. The methods run in this order. */
export interface Part {
    /** Fills the cache with what the other methods need. A test's lab cannot download anything later. */
    download?(progress: Progress): Promise<unknown>;
    /** A directory in the cache to lay over the hosts' file system. */
    layer?(progress: Progress): Promise<string>;
    /** Commands that install and start another containerd than the bundle's. @param pause the sandbox image */
    readonly containerd?: (pause: string) => string;
    /** Runs on nodes that have containerd and kubelet, and may return settings for `kubeadm init`. */
    beforeInit?(site: Site): Promise<InitChanges | void>;
    /** Runs once all nodes have joined, before the pod network exists. It is retried, so it must be idempotent. */
    afterJoin?(site: Site): Promise<void>;
}
