import type { PackageState } from "../../maintenance/ports/hosts";
import type { Release } from "../../model/release";

/** The package state of a host with no pending or interrupted updates. */
export const CLEAN_PACKAGES: PackageState = {
    staleServices: [],
    unconfigured: [],
    bootFaults: [],
    automaticReboots: [],
};

/** What a sample cluster runs before an upgrade. */
export const OLD_RELEASE: Release = {
    kubernetes: "1.35.4",
    etcd: "3.6.11",
    containerd: "2.2.3",
    runc: "1.3.4",
    cniPlugins: "1.8.0",
    pause: "3.10.1",
    coredns: "1.13.1",
    flannel: "0.27.4",
    kubeletSettings: "k1",
    etcdSettings: "e1",
};

/** What changes with the next minor version of Kubernetes. */
export const NEXT_MINOR: Partial<Release> = {
    kubernetes: "1.36.3",
    etcd: "3.6.13",
    containerd: "2.3.4",
    coredns: "1.14.6",
};
