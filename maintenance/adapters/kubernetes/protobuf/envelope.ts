import { message, one, type Message } from "./message";
import { WireReader } from "./wireReader";

/** To be had for kinds that are built in. What comes second is taken from servers that do not know the first. */
export const PROTOBUF = "application/vnd.kubernetes.protobuf";

/** How it begins (https://kubernetes.io/docs/reference/using-api/api-concepts/#protobuf-encoding). */
const MAGIC = Buffer.from("k8s\0");

/** Whether a server has answered in protobuf. */
export function isProtobuf(body: Buffer): boolean {
    return body.subarray(0, MAGIC.length).equals(MAGIC);
}

/**
 * Reads an answer in protobuf out of its envelope (`Unknown` in apimachinery's pkg/runtime/generated.proto).
 * @throws RangeError for one that is cut off
 */
export function parseProtobuf<T extends object>(body: Buffer, read: Message<T>): T {
    const reader = new WireReader(body, MAGIC.length);
    const { raw } = message<{ readonly raw?: T }>({ raw: one(2, read) })(reader, reader.end);
    // An object whose fields are all empty has no bytes at all.
    return raw ?? read(reader, reader.end);
}
