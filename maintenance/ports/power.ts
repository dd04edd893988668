import { z } from "zod";
import type { InventoryHost } from "../../model/inventory";

/** What a fence agent reports. */
export type PowerState = "on" | "off";

/** A fence agent has failed, or its settings are wrong. The message contains no credentials. */
export class PowerError extends Error {
    override readonly name = "PowerError";
}

/** By host: the settings that `quorate reboot --verify-power` has verified, and the start of the last unattended repair. */
export const powerRecordSchema = z.record(
    z.string(),
    z.looseObject({
        verified: z.looseObject({ hash: z.string(), at: z.iso.datetime() }).optional(),
        repairedAt: z.iso.datetime().optional(),
    }),
);

/** See {@link powerRecordSchema}. */
export type PowerRecord = z.output<typeof powerRecordSchema>;

/** ConfigMap `quorate-power` in kube-system. Only the holder of the cluster lock writes it. */
export interface PowerStore {
    /** @throws StoredFormatError if it is damaged or newer */
    read(): Promise<PowerRecord>;
    write(record: PowerRecord): Promise<void>;
}

/** Reads whether hosts are alive. */
export interface PowerReadings extends Pick<PowerStore, "read"> {
    /** @throws PowerError */
    status(host: string): Promise<PowerState>;
    /** Changes with the host's address, and with every setting that selects its machine. @throws PowerError */
    settingsHash(host: string): Promise<string>;
    /** Whether the host's sshd or kubelet responds to another host. @throws RemoteError if that other host is unreachable */
    respondsTo(host: string, peer: string): Promise<boolean>;
    /** The end of the previous boot's kernel log, or of a crash dump; empty if the host has kept neither. */
    previousKernelLog(host: string): Promise<readonly string[]>;
}

/** The power of hosts, through their fence agents. */
export interface PowerControl extends PowerReadings, PowerStore {
    /** Returns once the agent reports the host as off. @throws PowerError */
    off(host: string): Promise<void>;
    /** Returns once the agent reports the host as on. @throws PowerError */
    on(host: string): Promise<void>;
}

/** Whether the host's current power settings are known to control it. @throws PowerError */
export async function isVerified(power: PowerReadings, record: PowerRecord, host: string): Promise<boolean> {
    return (await power.settingsHash(host)) === record[host]?.verified?.hash;
}

/** Changes one host's entry. */
export async function updatePowerRecord(store: PowerStore, host: string, change: PowerRecord[string]): Promise<void> {
    const record = await store.read();
    await store.write({ ...record, [host]: { ...record[host], ...change } });
}

/** The command that declares a host dead. */
export function fenceCommandFor({ name, power }: Pick<InventoryHost, "name" | "power">): string {
    return `quorate fence ${name}${power === undefined ? " --is-off" : ""}`;
}
