import { isProtobuf, parseProtobuf } from "./envelope";
import { many, message, one, text } from "./message";

/** `Status` in k8s.io/apimachinery's pkg/apis/meta/v1/generated.proto. */
const STATUS = message({
    message: text(3),
    details: one(5, message({ causes: many(4, message({ reason: text(1), message: text(2), field: text(3) })) })),
});

/** Why a server refuses, as JSON or in its own words: who asks for protobuf is also refused in it. */
export function refusalText(body: Buffer): string {
    return isProtobuf(body) ? JSON.stringify(parseProtobuf(body, STATUS)) : body.toString();
}
