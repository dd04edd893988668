import { disposableLines } from "../../model/disposable";
import type { ClusterInventory } from "../../model/inventory";
import { errorLine } from "../base/errors";
import { type Io, isYes } from "../base/io";
import { saveDisposable } from "../discover/savedFile";
import { remediesFor } from "../ports/distributions/distribution";

/**
 * After a "yes" to losses, offers to save their entries, so that later runs and timers need no consent. A stack's file is
 * the operator's to edit. Never throws.
 * @param path of the cluster file, if there is one
 */
export async function keepConsent(
    entries: readonly string[],
    inventory: Pick<ClusterInventory, "installer" | "disposable">,
    path: string | undefined,
    io: Io,
): Promise<void> {
    const say = (text: string) => void io.stderr.write(`quorate: ${text}\n`);
    const set = remediesFor(inventory).setKey(disposableLines([...(inventory.disposable ?? []), ...entries]));
    if (path === undefined) return say(`to accept these losses in every run, ${set}`);
    const question = `To accept these losses in every run, add ${entries.join(", ")} to \`disposable\` in ${path}? `;
    if (!isYes((await io.ask?.(question)) ?? "")) return;
    try {
        say(saveDisposable(path, entries));
    } catch (error) {
        say(`warning: ${errorLine(error)}; ${set}`);
    }
}
