import { amountOf } from "../../model/quantity";
import { isRecord, memberOf, type ApiObject } from "./apiObject";

const QUANTITY_PATH = /\.(limits|requests|hard|capacity|overhead|podFixed|target)\b|\.(sizeLimit|divisor)$/;

/**
 * The fields of a manifest that the cluster did not store as written, for example because a mutating webhook changed them. Fields
 * that the cluster added, such as defaults, are not differences. Pure.
 */
export function differences(manifest: ApiObject, stored: ApiObject): readonly string[] {
    // The API server ignores the status, and moves a Secret's stringData into its data.
    const ignored = manifest.kind === "Secret" ? ["status", "stringData"] : ["status"];
    const compared = Object.fromEntries(Object.entries(manifest).filter(([key]) => !ignored.includes(key)));
    return differing(compared, stored, "");
}

function differing(wanted: unknown, stored: unknown, path: string): readonly string[] {
    if (isRecord(wanted))
        return Object.entries(wanted).flatMap(([key, inner]) =>
            differing(inner, memberOf(stored, key), `${path}.${key}`),
        );
    if (Array.isArray(wanted)) {
        const items: readonly unknown[] = Array.isArray(stored) ? stored : [];
        // Admission can insert elements, such as a sidecar container, and these shift the rest.
        const added = Math.max(0, items.length - wanted.length);
        return wanted.flatMap((item, index) => {
            const at = (candidate: unknown) => differing(item, candidate, `${path}[${index}]`);
            const isStored = items.slice(index, index + added + 1).some((candidate) => at(candidate).length === 0);
            return isStored ? [] : at(items[index]);
        });
    }
    return isEquivalent(wanted, stored, path) ? [] : [path];
}

/** Built-in kinds omit zero values, default null and "", and store quantities in canonical form. */
function isEquivalent(wanted: unknown, stored: unknown, path: string): boolean {
    if (wanted === stored || wanted === null || wanted === "" || (!wanted && stored === undefined)) return true;
    const isQuantity = typeof stored === "string" && QUANTITY_PATH.test(path);
    const [one, other] = [wanted, stored].map((value) => amountOf(String(value))?.toPrecision(15));
    return isQuantity && one !== undefined && one === other;
}
