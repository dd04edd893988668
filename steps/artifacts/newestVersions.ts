import { versionsSchema } from "../../model/cluster/programs";
import { completeVersions } from "./catalogue";
import type { Component } from "./downloads";

/** Every key of `versions`. */
export const COMPONENTS = Object.keys(versionsSchema.shape) as readonly Component[];

/** Other components have their default's minor version. The catalogue's runc 1.4 can crash on current kernels. */
const NEW_CLUSTER_MINORS = { kubernetes: "1.36.0", runc: "1.5.0" };

/** `1.36` of `v1.36.3`. */
export function minorOf(version: string): string {
    return version.replace(/^v/, "").split(".", 2).join(".");
}

/** 3 of `v1.36.3`, and 0 of `3.10`. */
export function patchOf(version: string): number {
    return Number.parseInt(version.split(".")[2] ?? "0");
}

/** The newest release of a minor version, such as `1.36`, that has every checksum and digest in the catalogue. */
export function newestInCatalogue(component: Component, minor: string): string | undefined {
    return completeVersions(component).find((version) => minorOf(version) === minor);
}

/**
 * What a new stack file names: the catalogue's newest patch releases. The defaults of omitted keys do not follow the
 * catalogue, because existing mirrors and bundles were filled with them.
 */
export function newClusterVersions(): Record<Component, string> {
    const entries = Object.entries(versionsSchema.parse(NEW_CLUSTER_MINORS)).map(([component, version]) => [
        component,
        newestInCatalogue(component as Component, minorOf(String(version))),
    ]);
    return Object.fromEntries(entries) as Record<Component, string>;
}
