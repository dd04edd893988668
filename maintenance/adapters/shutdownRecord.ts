import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { z } from "zod";
import type { ClusterInventory } from "../../model/inventory";
import { refuseNewerFormat, STORED_FORMATS, StoredFormatError } from "../../model/storedFormat";
import { replaceFile } from "../base/replaceFile";
import { shutdownRecordSchema, type ShutdownStore } from "../ports/wholeCluster";

/** The Pulumi stack from which a cluster was read. */
export interface StackName {
    readonly stack: string;
    readonly cwd: string;
}

const storedSchema = shutdownRecordSchema.extend({
    source: z.object({ stack: z.string(), cwd: z.string() }).optional(),
});

/**
 * The file of a cluster's last shutdown. That of a stack also has the inventory, in the form of `--outputs`, because the
 * stack's backend may run in the cluster. It has no kubeconfig.
 * @param state quorate's directory on this machine
 */
export function openShutdownStore(state: string, inventory: ClusterInventory, source?: StackName): ShutdownStore {
    // Many kubeadm clusters have the same name.
    const file = join(
        state,
        inventory.clusterName,
        `shutdown-${inventory.caHash.replace(/^.*:/, "").slice(0, 12)}.json`,
    );
    return {
        read: () => (existsSync(file) ? shutdownRecordSchema.parse(readStored(file)) : undefined),
        write(record) {
            const formatVersion = STORED_FORMATS.shutdownRecord.version;
            const stored = { formatVersion, ...record, ...(source && { source, inventory }) };
            mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
            replaceFile(file, `${JSON.stringify(stored, undefined, 2)}\n`, 0o600);
        },
        remove: () => rmSync(file, { force: true }),
    };
}

/** The file in which a shutdown has saved this stack's inventory, if any. */
export function savedOutputs(state: string, { stack, cwd }: StackName): string | undefined {
    const files = entriesOf(state)
        .flatMap(entriesOf)
        .filter((file) => /\/shutdown-\w*\.json$/.test(file));
    return files.find((file) => {
        const source = storedSchema.safeParse(parsed(file)).data?.source;
        return source?.stack === stack && source.cwd === cwd;
    });
}

function entriesOf(directory: string): string[] {
    try {
        return readdirSync(directory).map((name) => join(directory, name));
    } catch {
        return [];
    }
}

function readStored(file: string): unknown {
    const stored = parsed(file);
    refuseNewerFormat("shutdownRecord", stored, file);
    if (storedSchema.safeParse(stored).success) return stored;
    throw new StoredFormatError(file, "(whole)", "is damaged; delete it, and run the command again");
}

function parsed(file: string): unknown {
    try {
        return JSON.parse(readFileSync(file, "utf8"));
    } catch {
        return undefined;
    }
}
