import { LabError, exitCode } from "../errors";
import { bootHosts, parseTraits, powerOff } from "../hosts";
import { whileLocked } from "../lock";
import { prepareImage } from "../prepare";
import { Progress } from "../progress";
import { labReleaseName } from "../releaseChoice";
import { findHost } from "../topology";

/**
 * `npm run lab -- power HOST off|on`: cuts a host's power without warning, or starts it. Also works for spare hosts.
 * @param list comma-separated hosts, which are switched at the same time
 * @param traitList the traits of a new host, as typed
 */
export async function power(list: string, state: string, traitList = ""): Promise<void> {
    const hosts = list.split(",").map((name) => findHost(name).name);
    const traits = parseTraits(traitList);
    const progress = new Progress();
    await whileLocked(async () => {
        if (state === "off") {
            await progress.during(`${hosts.join(" ")} off`, () => Promise.all(hosts.map(powerOff)));
            return;
        }
        if (state !== "on") throw new LabError(`power ${list} ${state}; expected on or off`, exitCode.usage);
        const image = await prepareImage(progress, await labReleaseName(), traits);
        await progress.during(`${hosts.join(" ")} on`, () => bootHosts(hosts, image, () => traits));
    });
}
