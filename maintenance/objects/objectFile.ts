import { createHash } from "node:crypto";
import { groupResource, type ApiResource } from "../adapters/kubernetes/apiResources";
import type { ApiObject } from "./apiObject";
import { stringifyYaml } from "./kubernetesYaml";

/** Folder of what belongs to no namespace; no namespace can have this name. */
const WHOLE_CLUSTER = "_cluster";
/** Windows keeps them for devices, whatever follows the first dot. */
const DEVICES = /^(con|prn|aux|nul|com\d|lpt\d)(?=\.|$)/;
/** With the ending still below the 255 bytes that file systems allow. */
const LONGEST = 200;

/** A file below an export's folder, with slashes. */
export interface ObjectFile {
    readonly path: string;
    readonly text: string;
}

/**
 * An object's place and text: `shop/deployments.apps/web.yaml`. A namespace stands in its own folder, which is whole by itself. The
 * same object always gives the same file. Pure.
 */
export function objectFile(resource: ApiResource, object: ApiObject): ObjectFile {
    const { name, namespace } = object.metadata;
    const kind = groupResource(resource);
    const folder = namespace ?? (kind === "namespaces" ? name : WHOLE_CLUSTER);
    return { path: [fileName(folder), kind, `${fileName(name)}.yaml`].join("/"), text: stringifyYaml(object) };
}

/**
 * A name as every file system takes it, and tells it from all others. Names may have colons, capitals and 253 characters, but never a
 * percent sign (https://kubernetes.io/docs/concepts/overview/working-with-objects/names/).
 */
function fileName(name: string): string {
    const safe = name
        .replace(/^\.|[^a-z0-9._-]/gu, escaped)
        .replace(DEVICES, (device) => escaped(device[0]) + device.slice(1));
    if (safe.length <= LONGEST) return safe;
    return `${safe.slice(0, LONGEST - 17)}%${createHash("sha256").update(name).digest("hex").slice(0, 16)}`;
}

function escaped(character = ""): string {
    return [...Buffer.from(character)].map((byte) => `%${byte.toString(16).padStart(2, "0")}`).join("");
}
