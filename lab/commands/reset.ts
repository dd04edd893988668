import { forgetApplied } from "../cluster/applied";
import { parseTraits, resetHosts } from "../hosts";
import { whileLocked } from "../lock";
import { prepareImage } from "../prepare";
import { labProfile } from "../profiles";
import { Progress } from "../progress";
import { labReleaseName } from "../releaseChoice";
import { findHost } from "../topology";

/** The options of `reset`, as typed. */
export interface ResetOptions {
    readonly traits?: string;
    readonly newKeys?: boolean;
}

/** `npm run lab -- reset [HOST...]`: recreates the named hosts, or all. They may keep their SSH host keys. */
export async function reset(names: readonly string[], options: ResetOptions = {}): Promise<void> {
    const renewal = { traits: parseTraits(options.traits ?? ""), newKeys: options.newKeys ?? false };
    const hosts = names.length > 0 ? names.map((name) => findHost(name).name) : (await labProfile()).hosts;
    const progress = new Progress();
    await whileLocked(async () => {
        const image = await prepareImage(progress, await labReleaseName(), renewal.traits);
        await forgetApplied();
        await progress.during(`new hosts ${hosts.join(" ")}`, () => resetHosts(hosts, image, renewal));
    });
}
