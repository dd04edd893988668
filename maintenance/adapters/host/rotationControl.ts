import { randomBytes, X509Certificate } from "node:crypto";
import pLimit from "p-limit";
import { z } from "zod";
import { Duration } from "../../../model/duration";
import { type ClusterInventory, inventoryHosts } from "../../../model/inventory";
import { refuseNewerFormat, StoredFormatError } from "../../../model/storedFormat";
import { KEY_PREFIX, ROTATION } from "../../../steps/keys/keyFunctions";
import * as scripts from "../../../steps/rotation/rotationScripts";
import { shellQuote } from "../../../steps/shellQuote";
import { errorLine } from "../../base/errors";
import { onAllHosts } from "../../base/concurrently";
import { missingProviders } from "../../ports/encryptionConfiguration";
import { encryptedResources, encryptionStages } from "../../ports/encryptionStages";
import { type HostKeys, MILESTONES, type RotationControl, type RotationProgress } from "../../ports/rotation";
import type { KubeconfigUser } from "../kubernetes/client/kubeconfigUser";
import { signingKeyOf } from "../kubernetes/client/serviceAccountToken";
import type { Remote } from "../ssh/remote";
import { certificatesIn } from "./certificateFiles";
import { openHostScripts } from "./hostScripts";
import { linesOf } from "../../base/linesOf";

const SHORT = Duration.seconds(90);
/** Hosts that receive their files concurrently. */
const PARALLEL = 20;
/** Every provider accepts keys of this length. */
const KEY_BYTES = 32;
/** Keys are published only below an HTTPS URL. */
const EXTERNAL_ISSUER = /^https:\/\/(?!kubernetes\.default\.svc\b)/;

const progressSchema = z.object({
    id: z.string().regex(/^[\w-]+$/),
    scope: z.enum(["all", "encryption"]),
    generation: z.coerce.number().int().optional(),
    newCaHash: z.string().optional(),
    applied: z.enum(scripts.STAGES).optional(),
    done: z.enum(MILESTONES).optional(),
});

/** The keys of a cluster, over SSH. Private keys pass through this process's memory, and only on standard input and output. */
export function openRotationControl(
    remote: Remote,
    inventory: ClusterInventory,
    user: KubeconfigUser,
): RotationControl {
    const { run, secretly, change, perform, at } = openHostScripts(remote, inventory, SHORT);
    /** Empty without encryption at rest. */
    const encryptionOf = async (host: string): Promise<string> => {
        const file = scripts.encryptionFileOf(at(host));
        return file === undefined ? "" : secretly(host, `cat ${shellQuote(file)}`, `reading ${file}`);
    };
    const onCluster = (unit: string, what: string, script: string) =>
        ({ unit: `quorate-${unit}`, what, script, deadline: scripts.OBJECTS_DEADLINE }) as const;
    return {
        progress: async (host) => parseProgress(await run(host, scripts.SHOW_PROGRESS, "reading its rotation"), host),
        async inspect(host, scope) {
            return parseHostKeys(
                await run(host, scripts.inspectScript(at(host), scope === "all"), "inspecting its keys"),
                host,
            );
        },
        encryptionProblems: (scope) => encryptionProblems(inventory, encryptionOf, scope),
        async isOwnCredentialOld(host) {
            const old = await run(host, `cat ${ROTATION.rotation}/old.{crt,kid}`, "reading the old CAs");
            return isSignedBy(old, user);
        },
        async create(host, id, scope) {
            const text = await encryptionOf(host);
            const key = { name: KEY_PREFIX + id, secret: randomBytes(KEY_BYTES).toString("base64") };
            const stages = resourcesOf(text).length === 0 ? undefined : encryptionStages(text, key);
            const lines = scripts.STAGES.map((stage) => `${Buffer.from(stages?.[stage] ?? "").toString("base64")}\n`);
            await secretly(host, scripts.createScript(at(host), id, scope), "creating the new keys", lines.join(""));
        },
        async distribute(from, hosts, id) {
            const limit = pLimit(PARALLEL);
            for (const [role, same] of Map.groupBy(hosts, (host) => at(host).role)) {
                const archive = await secretly(from, scripts.packScript(at(from), id, role), "reading the new keys");
                await onAllHosts(same, (host) =>
                    limit(() => secretly(host, scripts.unpackScript(at(host), id), "storing the new keys", archive)),
                );
            }
        },
        async apply(host, id, stage, report) {
            const step = { unit: "quorate-apply-keys", what: "installing keys", deadline: SHORT };
            await change(host, { ...step, script: scripts.applyScript(at(host), id, stage) }, report);
        },
        mark: async (host, id, milestone) =>
            perform(host, scripts.markScript(at(host), id, milestone), "recording its stage"),
        async publish(host, id, restartsMetrics, report) {
            const script = scripts.publishScript(at(host), id, restartsMetrics);
            await change(host, onCluster("publish-authorities", "publishing the CAs", script), report);
        },
        async leaveOldKeys(host, id, report) {
            const encrypted = { keyName: KEY_PREFIX + id, resources: resourcesOf(await encryptionOf(host)) };
            const script = scripts.leaveOldKeysScript(inventory, at(host), id, encrypted);
            const output = await change(host, onCluster("leave-old-keys", "re-encrypting Secrets", script), report);
            return linesOf(output, "reissued");
        },
        forget: async (host, id) => perform(host, scripts.forgetScript(at(host), id), "deleting the old keys"),
    };
}

function resourcesOf(text: string): string[] {
    return text === "" ? [] : encryptedResources(text);
}

/** Every control plane gets the first one's configuration, so all must have the same keys. */
async function encryptionProblems(
    inventory: ClusterInventory,
    read: (host: string) => Promise<string>,
    scope: scripts.RotationScope,
): Promise<string[]> {
    const hosts = inventoryHosts(inventory, "control-plane");
    const texts = await Promise.all(hosts.map(({ name }) => read(name)));
    const [first = ""] = texts;
    return hosts.flatMap((host, index) => {
        const [text = "", file = scripts.encryptionFileOf(host) ?? "the encryption configuration"] = [texts[index]];
        try {
            if (resourcesOf(text).length === 0 && scope === "encryption")
                return [`${host.name} encrypts no Secrets, so there is no key to rotate: leave out --only-encryption`];
            if ([...missingProviders(first, text), ...missingProviders(text, first)].length === 0) return [];
            return [`${file} has other keys on ${host.name} than on ${hosts[0]?.name}: make them equal`];
        } catch (error) {
            return [`${host.name}: ${file}: ${errorLine(error)}`];
        }
    });
}

/** @param old the old CAs in PEM, followed by the ID of the old service account key */
async function isSignedBy(old: string, { clientCertificate, credentials }: KubeconfigUser): Promise<boolean> {
    if (clientCertificate !== undefined)
        return certificatesIn(old).some(({ publicKey }) => new X509Certificate(clientCertificate).verify(publicKey));
    const token = /Bearer (\S+)/.exec(Object.values((await credentials()).headers).join("\n"))?.[1] ?? "";
    return signingKeyOf(token) === old.trim().split("\n").at(-1);
}

/** Parses the output of `SHOW_PROGRESS`. @throws StoredFormatError if the files are newer or damaged */
export function parseProgress(stdout: string, host: string): RotationProgress | undefined {
    const [format, id, scope, generation, newCaHash, applied, done] = [
        ...["format", "id", "scope", "generation", "new-ca", "applied", "done"],
    ].map((word) => linesOf(stdout, word)[0]);
    if (format === undefined) return undefined;
    const subject = `${ROTATION.rotation} on ${host}`;
    refuseNewerFormat("rotation", { format }, subject);
    const { data } = progressSchema.safeParse({ id, scope, generation, newCaHash, applied, done });
    if (data !== undefined) return data;
    throw new StoredFormatError(subject, "(whole)", "is damaged; delete it, and `quorate rotate` copies it again");
}

/** Parses the output of `inspectScript`. @throws StoredFormatError */
export function parseHostKeys(stdout: string, host: string): HostKeys {
    return {
        progress: parseProgress(stdout, host),
        caHash: linesOf(stdout, "ca")[0],
        identity: linesOf(stdout, "identity")[0],
        intermediates: linesOf(stdout, "intermediate"),
        externalIssuers: linesOf(stdout, "issuer").filter((url) => EXTERNAL_ISSUER.test(url)),
        newKeyId: linesOf(stdout, "new-key")[0],
        problems: linesOf(stdout, "problem"),
        old: linesOf(stdout, "old"),
    };
}
