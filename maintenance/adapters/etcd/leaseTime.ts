/** The prefix of every object that Kubernetes stores as protobuf. */
const MAGIC = "k8s\0";
/**
 * Protobuf field numbers: the envelope's `raw`, the Lease's `spec`, and its `renewTime`. SECONDS is that time's
 * `seconds`.
 */
const PATH = [2, 2, 4] as const;
const SECONDS = 1;

/**
 * A Lease's last renewal in milliseconds since 1970, from its bytes in etcd; undefined for any other value. The fields
 * are defined in k8s.io/api/coordination/v1/generated.proto and k8s.io/apimachinery/pkg/runtime/generated.proto.
 */
export function leaseTime(stored: Buffer): number | undefined {
    if (stored.subarray(0, MAGIC.length).toString("latin1") !== MAGIC) return undefined;
    let message: Buffer | number | undefined = stored.subarray(MAGIC.length);
    for (const number of [...PATH, SECONDS]) message = typeof message === "object" ? field(message, number) : undefined;
    return typeof message === "number" ? message * 1000 : undefined;
}

/** The first field with this number: a varint, or the bytes of a string or a nested message. */
function field(message: Buffer, wanted: number): Buffer | number | undefined {
    let at = 0;
    const number = () => {
        for (let value = 0, factor = 1; ; factor *= 128) {
            const byte = message[at++] ?? 0;
            value += (byte & 127) * factor;
            if (byte < 128) return value;
        }
    };
    while (at < message.length) {
        const tag = number();
        const kind = tag % 8;
        // A Lease has only varint (0) and length-delimited (2) fields.
        if (kind !== 0 && kind !== 2) return undefined;
        const value = number();
        const found = kind === 0 ? value : message.subarray(at, (at += value));
        if (Math.floor(tag / 8) === wanted) return found;
    }
    return undefined;
}
