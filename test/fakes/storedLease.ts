/** A Lease in the protobuf encoding that Kubernetes stores in etcd. */
export function storedLease(renewed: Date): Buffer {
    const time = number(1, renewed.getTime() / 1000);
    const spec = Buffer.concat([text(1, "cp1_0b9f"), number(2, 15), text(3, "", time), text(4, "", time)]);
    const lease = Buffer.concat([text(1, "", text(1, "kube-scheduler")), text(2, "", spec)]);
    const kind = Buffer.concat([text(1, "coordination.k8s.io/v1"), text(2, "Lease")]);
    return Buffer.concat([Buffer.from("k8s\0"), text(1, "", kind), text(2, "", lease), text(3, ""), text(4, "")]);
}

/** Encodes a protobuf field that holds a string or a nested message. */
function text(field: number, value: string, bytes: Buffer = Buffer.from(value)): Buffer {
    return Buffer.concat([varint(field * 8 + 2), varint(bytes.length), bytes]);
}

function number(field: number, value: number): Buffer {
    return Buffer.concat([varint(field * 8), varint(value)]);
}

function varint(value: number): Buffer {
    const bytes: number[] = [];
    for (let rest = value; ; rest = Math.floor(rest / 128)) {
        if (rest < 128) return Buffer.from([...bytes, rest]);
        bytes.push((rest % 128) + 128);
    }
}
