import { ANNOTATIONS, type ObjectIdentity, type ObjectMetadata, type Owner } from "../pod";
import {
    alike,
    count,
    dictionary,
    flag,
    inner,
    many,
    message,
    onlyFor,
    text,
    texts,
    type Field,
    type Fields,
} from "./message";
import type { WireReader } from "./wireReader";

/* Numbers as in k8s.io/apimachinery's pkg/apis/meta/v1/generated.proto and pkg/api/resource/generated.proto. */

const TIME = message<{ readonly seconds?: number }>({ seconds: count(1) });
const QUANTITY = message<{ readonly string?: string }>({ string: text(1) });
const NUMBER_OR_TEXT = message<{ readonly isText?: boolean; readonly intVal?: number; readonly strVal?: string }>({
    isText: flag(1),
    intVal: count(2),
    strVal: text(3),
});

/** A time as in JSON. */
export function time(number: number): Field<string> {
    return {
        number,
        take: (reader) => new Date((inner(reader, TIME).seconds ?? 0) * 1000).toISOString().replace(".000", ""),
    };
}

/** Reads an amount of a resource. */
export function quantity(reader: WireReader): string {
    return inner(reader, QUANTITY).string ?? "0";
}

/** A number or a text, whichever it is in JSON (`IntOrString` in pkg/util/intstr/generated.proto). */
export function numberOrText(number: number): Field<number | string> {
    return {
        number,
        take(reader) {
            const { isText, intVal = 0, strVal = "" } = inner(reader, NUMBER_OR_TEXT);
            return isText === true ? strVal : intVal;
        },
    };
}

const OWNER = message<Owner>({ kind: text(1), name: text(3), uid: text(4), apiVersion: text(5), controller: flag(6) });

const IDENTITY_FIELDS: Fields<ObjectIdentity> = {
    name: text(1),
    namespace: text(3),
    uid: text(5),
    ownerReferences: alike(many(13, OWNER)),
};

/** Which object it is, and whose. */
export const IDENTITY = message<ObjectIdentity>(IDENTITY_FIELDS);

/** What is read of an object's metadata. */
export const METADATA = message<ObjectMetadata>({
    ...IDENTITY_FIELDS,
    deletionTimestamp: time(9),
    labels: alike(dictionary(11)),
    annotations: onlyFor(ANNOTATIONS, dictionary(12)),
    finalizers: texts(14),
});
