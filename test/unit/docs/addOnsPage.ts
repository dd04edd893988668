import { parse } from "yaml";
import type { ClusterConfigInput } from "../../../model/clusterConfig";
import { fenced } from "./manualText";

/** The guide to add-ons, by its path from the root. */
export const ADD_ONS = "docs/reference/add-ons.md";

/** A cluster's configuration with the keys that the guide shows for an add-on. Maps are merged, and lists replaced. */
export function withAddOn(cluster: ClusterConfigInput, name: string): ClusterConfigInput {
    return deepMerge(cluster, parse(fenced(ADD_ONS, `cluster ${name}`)));
}

const isMap = (value) => typeof value === "object" && value !== null && !Array.isArray(value);

function deepMerge(base, added) {
    if (!isMap(base) || !isMap(added)) return added;
    const entries = Object.entries(added).map(([key, value]) => [key, deepMerge(base[key], value)]);
    return { ...base, ...Object.fromEntries(entries) };
}
