import { createHash } from "node:crypto";
import { groupResource, type ApiResource } from "../adapters/kubernetes/client/apiResources";
import type { ApiObject } from "./apiObject";
import { stringifyYaml } from "./kubernetesYaml";

/** The directory of cluster-scoped objects. No namespace can have this name. */
const CLUSTER_SCOPED = "_cluster";
/** Windows reserves these names for devices, whatever the extension. */
const DEVICES = /^(con|prn|aux|nul|com\d|lpt\d)(?=\.|$)/;
/** Leaves room for a suffix within the 255 bytes that file systems allow. */
const MAX_NAME_LENGTH = 200;

/** A file of an export. Its path is relative, with forward slashes. */
export interface ObjectFile {
    readonly path: string;
    readonly text: string;
}

/**
 * An object's path, such as `shop/deployments.apps/web.yaml`, and content. A Namespace goes into its own directory, so
 * that directory can be imported alone. Pure.
 */
export function objectFile(resource: ApiResource, object: ApiObject): ObjectFile {
    const { name, namespace } = object.metadata;
    const kind = groupResource(resource);
    const folder = namespace ?? (kind === "namespaces" ? name : CLUSTER_SCOPED);
    return { path: [fileName(folder), kind, `${fileName(name)}.yaml`].join("/"), text: stringifyYaml(object) };
}

/**
 * A unique file name that every file system accepts. Object names may have colons, capitals and 253 characters, but
 * never a percent sign (https://kubernetes.io/docs/concepts/overview/working-with-objects/names/).
 */
function fileName(name: string): string {
    const safe = name
        .replace(/^\.|[^a-z0-9._-]/gu, escaped)
        .replace(DEVICES, (device) => escaped(device[0]) + device.slice(1));
    if (safe.length <= MAX_NAME_LENGTH) return safe;
    return `${safe.slice(0, MAX_NAME_LENGTH - 17)}%${createHash("sha256").update(name).digest("hex").slice(0, 16)}`;
}

function escaped(character = ""): string {
    return [...Buffer.from(character)].map((byte) => `%${byte.toString(16).padStart(2, "0")}`).join("");
}
