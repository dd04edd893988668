import { UnknownValueError } from "@pulumi/policy";
import { asset } from "@pulumi/pulumi";
import { UNKNOWN, type Value, at } from "../graph/value";

/** The key under which @pulumi/policy 1.21.0 exposes the target of its proxies (proxy.js). */
const PROXY_TARGET = "__getSpecialProxyTarget";

/**
 * A resource's properties as plain data, with UNKNOWN for unknown values. The SDK's proxies throw when such a value is
 * read, which would abort the rule for all resources. Text assets become `{ text }`.
 */
export async function plainProperties(properties: unknown): Promise<Value> {
    if (typeof properties !== "object" || properties === null) return properties as Value;
    if (asset.Asset.isInstance(properties)) return { text: await assetText(properties) };
    const entries = await Promise.all(
        Object.keys(properties).map(async (key) => [key, await read(properties, key)] as const),
    );
    return Array.isArray(properties) ? entries.map(([, value]) => value) : Object.fromEntries(entries);
}

/** The `command` plugin replaces an unknown secret with an empty value, and every connection is a secret. */
async function read(from: object, key: string): Promise<Value> {
    try {
        const value = await plainProperties(Reflect.get(from, key));
        const isEmpty = (key === "connection" ? at(value, "host") : value) === "";
        return isEmpty && /^(connection|create|update|delete|stdin)$/.test(key) ? UNKNOWN : value;
    } catch (error) {
        if (error instanceof UnknownValueError) return UNKNOWN;
        throw error;
    }
}

/** The text of a text asset. Its promise works only outside the proxy. */
async function assetText(found: object): Promise<string | undefined> {
    const text: unknown = await Reflect.get(unwrapped(found), "text");
    return typeof text === "string" ? text : undefined;
}

function unwrapped(value: object): object {
    const target: unknown = Reflect.get(value, PROXY_TARGET);
    return typeof target === "object" && target !== null ? unwrapped(target) : value;
}
