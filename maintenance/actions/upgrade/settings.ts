import { z } from "zod";
import { type Release, releaseSchema } from "../../../model/release";
import { PACKAGE_SCOPES } from "../../../steps/packages/packageScript";
import { SERVICES } from "../../../steps/release/releaseScripts";
import { readSettings, type RunSettings } from "../../phases/runSettings";
import type { RollingContext } from "../../phases/hostScope";

/** When a host is rebooted: if its packages or kernel require it, always, or never. */
const REBOOT_MODES = ["required", "always", "never"] as const;
export type RebootMode = (typeof REBOOT_MODES)[number];

const hostWork = z.object({
    /** What the host runs; missing if that is the declared release. */
    from: releaseSchema.optional(),
    restarts: z.array(z.enum(SERVICES)),
    /** The kubelet fields that were staged on the host when the run was planned. */
    kubeletFields: z.array(z.string()).optional(),
    packages: z.enum(PACKAGE_SCOPES).optional(),
    reboot: z.enum(REBOOT_MODES),
    /** The last etcd member to get a new minor version: its start upgrades the data of all members. */
    isIrreversible: z.boolean(),
});

const kubeadmWork = z.object({
    etcdTag: z.string().optional(),
    /** The new image of each add-on that gets one. */
    addons: z.record(z.string(), z.string()),
    /** What each host downloads before the first one leaves service. */
    staged: z.record(z.string(), z.object({ packages: z.boolean(), images: z.array(z.string()) })),
});

/** The additional work of an upgrade with `--kubernetes`. */
export type KubeadmWork = z.output<typeof kubeadmWork>;

const work = z.object({
    /** Missing if only packages are upgraded on another installer's cluster. */
    to: releaseSchema.optional(),
    hosts: z.record(z.string(), hostWork),
    kubeadm: kubeadmWork.optional(),
});

/** What an upgrade does with one host. */
export type HostWork = z.output<typeof hostWork>;

/**
 * The settings of an upgrade. The journal stores them, so that a resumed run keeps its target even if the stack has
 * changed.
 */
export interface UpgradeSettings extends RunSettings {
    readonly upgrade: z.output<typeof work>;
}

/** The context of an upgrade's phases. */
export interface UpgradeContext extends RollingContext {
    readonly settings: UpgradeSettings;
}

/** The release that a run activates. @throws Error for a run that upgrades only packages */
export function targetRelease({ upgrade }: UpgradeSettings): Release {
    if (upgrade.to === undefined) throw new Error("this run upgrades only packages, and has no release to activate");
    return upgrade.to;
}

/** Parses the settings from the journal. @throws ZodError for the settings of another version */
export function readUpgradeSettings(stored: unknown): UpgradeSettings {
    return { ...readSettings(stored), ...z.object({ upgrade: work }).parse(stored) };
}
