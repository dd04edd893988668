import { parseDocument } from "yaml";
import { z } from "zod";
import type { Stage } from "../../steps/rotation/rotationScripts";

// The EncryptionConfiguration of each stage of a rotation. No error contains a secret.

const KEYED = ["aescbc", "aesgcm", "secretbox"];
/** The resources whose keys in etcd are `PREFIX/RESOURCE/NAMESPACE/NAME`, where a rotation verifies them. */
const REWRITTEN = ["secrets", "configmaps"];

const key = z.object({ name: z.coerce.string(), secret: z.string() });
const provider = z.record(z.string(), z.looseObject({ keys: z.array(key).optional() }).nullable());
const schema = z.object({
    resources: z.array(z.object({ resources: z.array(z.string()), providers: z.array(provider) })),
});
type Provider = z.output<typeof provider>;

/** An encryption key, whose secret is in base64. */
export type EncryptionKey = z.output<typeof key>;

function entriesOf(text: string): z.output<typeof schema>["resources"] {
    try {
        const document = parseDocument(text, { logLevel: "error", merge: true });
        if (document.errors.length === 0) return schema.parse(document.toJS()).resources;
    } catch {
        // A parser's message would quote the file.
    }
    throw new Error("it is not a valid EncryptionConfiguration: correct it");
}

const kindOf = (each: Provider = {}): string => Object.keys(each).find((kind) => each[kind] !== null) ?? "";

/** The resources that a configuration encrypts. @throws Error with the reason and the fix, if its key cannot be rotated */
export function encryptedResources(text: string): string[] {
    const entries = entriesOf(text);
    if (entries.some(({ providers }) => providers.some((each) => kindOf(each) === "kms")))
        throw new Error("it uses KMS, whose key only the KMS can rotate: rotate the CAs by kubeadm's manual procedure");
    const encrypted = entries.filter(({ providers }) => providers.some((each) => KEYED.includes(kindOf(each))));
    if (encrypted.some(({ providers }) => !KEYED.includes(kindOf(providers[0]))))
        throw new Error("its first provider does not encrypt: finish turning encryption on or off");
    const resources = encrypted.flatMap((entry) => entry.resources);
    const others = resources.filter((resource) => !REWRITTEN.includes(resource));
    if (others.length > 0)
        throw new Error(
            `it encrypts ${others.join(", ")}, and quorate re-encrypts only ${REWRITTEN.join(" and ")}: rotate the keys by kubeadm's manual procedure`,
        );
    return [...new Set(resources)];
}

/**
 * The configuration of each stage: the new key second, then first, and then without any other key.
 * @throws Error like {@link encryptedResources}
 */
export function encryptionStages(text: string, added: EncryptionKey): Readonly<Record<Stage, string>> {
    encryptedResources(text);
    const render = (keysOf: (keys: EncryptionKey[]) => EncryptionKey[], keepsOthers: boolean): string => {
        const document = parseDocument(text, { logLevel: "error", merge: true });
        const entries = entriesOf(text).map(({ resources, providers: [first = {}, ...rest] }) => {
            const kind = kindOf(first);
            if (!KEYED.includes(kind)) return { resources, providers: [first, ...rest] };
            const others = rest.filter((each) => keepsOthers || !KEYED.includes(kindOf(each)));
            return { resources, providers: [{ [kind]: { keys: keysOf(first[kind]?.keys ?? []) } }, ...others] };
        });
        document.set("resources", document.createNode(entries, { aliasDuplicateObjects: false }));
        // An API server reads a file that starts with a brace as JSON, which flow style is not.
        return document.toString({ lineWidth: 0, collectionStyle: "block" });
    };
    return {
        trust: render((keys) => [...keys.slice(0, 1), added, ...keys.slice(1)], true),
        switch: render((keys) => [added, ...keys], true),
        retire: render(() => [added], false),
    };
}
