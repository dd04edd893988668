import type { MetadataOnly, Resources } from "../clusterReads";
import type { Page } from "../listPages";
import { DEPLOYMENT } from "./deploymentMessage";
import { many, message, one, text, type Message } from "./message";
import { IDENTITY } from "./metadataMessage";
import { NODE } from "./nodeMessage";
import { POD } from "./podMessage";

/** Resources that have megabytes, of which little is read: the others are read as JSON. */
export const LISTS: { readonly [R in keyof Resources]?: Message<Page<Resources[R]>> } = {
    "v1/nodes": listOf(NODE),
    "v1/pods": listOf(POD),
    "apps/v1/deployments": listOf(DEPLOYMENT),
};

/** Any objects, of which only that is read. */
export const METADATA_LIST = listOf(message<MetadataOnly>({ metadata: one(1, IDENTITY) }));

/** All lists have the same two fields. */
function listOf<T extends object>(item: Message<T>): Message<Page<T>> {
    return message<Page<T>>({ metadata: one(1, message({ continue: text(3) })), items: many(2, item) });
}
