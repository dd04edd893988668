import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { z } from "zod";
import type { ClusterInventory } from "../../model/inventory";
import { refuseNewerFormat, STORED_FORMATS, StoredFormatError } from "../../model/storedFormat";
import { attempt } from "../../model/attempt";
import { replaceFile } from "../base/replaceFile";
import type { DrainControl, DrainRecord } from "../ports/drains";
import { type ShutdownRecord, shutdownRecordSchema, type ShutdownStore } from "../ports/wholeCluster";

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
    const file = fileOf(state, inventory, "shutdown");
    return {
        read: () => (existsSync(file) ? shutdownRecordSchema.parse(readStored(file)) : undefined),
        write: (record) => store(file, { ...record, ...(source && { source, inventory }) }),
        remove: () => rmSync(file, { force: true }),
        lastOutOfService: () => storedSchema.safeParse(parsed(fileOf(state, inventory, "drains"))).data?.outOfService,
    };
}

/** Notes on this machine which hosts are drained or fenced, for a start after a power loss. The note has the form of a shutdown's record. */
export function notingDrains(drains: DrainControl, state: string, inventory: ClusterInventory): DrainControl {
    const file = fileOf(state, inventory, "drains");
    const note = (record: DrainRecord): DrainRecord => {
        // No command needs a writable disk for this. A start shuts down a fenced host that it has turned on.
        attempt(() => store(file, { outOfService: Object.keys(record), wrongPower: [] }));
        return record;
    };
    return {
        ...drains,
        read: () => drains.read().then(note),
        write: (record) => drains.write(record).then(() => void note(record)),
    };
}

/** Many kubeadm clusters have the same name. */
function fileOf(state: string, { clusterName, caHash }: ClusterInventory, kind: string): string {
    return join(state, clusterName, `${kind}-${caHash.replace(/^.*:/, "").slice(0, 12)}.json`);
}

function store(file: string, record: ShutdownRecord): void {
    const stored = { formatVersion: STORED_FORMATS.shutdownRecord.version, ...record };
    mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
    replaceFile(file, `${JSON.stringify(stored, undefined, 2)}\n`, 0o600);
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
    return attempt(() => readdirSync(directory).map((name) => join(directory, name))) ?? [];
}

function readStored(file: string): unknown {
    const stored = parsed(file);
    refuseNewerFormat("shutdownRecord", stored, file);
    if (storedSchema.safeParse(stored).success) return stored;
    throw new StoredFormatError(file, "(whole)", "is damaged; delete it, and run the command again");
}

function parsed(file: string): unknown {
    return attempt((): unknown => JSON.parse(readFileSync(file, "utf8")));
}
