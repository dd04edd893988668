import { layoutOf } from "../../../model/hostLayout";
import { type ClusterInventory, type InventoryHost, inventoryHosts } from "../../../model/inventory";
import { shellQuote } from "../../../steps/shellQuote";
import { EXTRACT_COMMAND } from "../../../steps/snapshot/uninstalledProgram";
import { errorLine } from "../../base/errors";
import { missingProviders } from "../../ports/encryptionConfiguration";
import { execOk, type Remote, UnreachableError } from "../ssh/remote";

/**
 * Why API servers of another installer could not read a snapshot's objects, and what to do. Their files are never changed, and are read
 * only into memory. An unreachable host is skipped; a restore refuses it anyway.
 * @param taken the snapshot's encryption file; empty if it has none
 */
export async function encryptionProblems(
    remote: Remote,
    inventory: ClusterInventory,
    taken: string,
): Promise<string[]> {
    const hosts = inventoryHosts(inventory, "control-plane");
    const found = await Promise.all(
        hosts.map(async (host) => ({ host, problem: await problemOn(remote, host, taken) })),
    );
    const failing = found.filter(({ problem }) => problem !== "");
    return [...Map.groupBy(failing, ({ problem }) => problem)].map(
        ([problem, same]) => `on ${same.map(({ host }) => host.name).join(", ")}, ${problem}`,
    );
}

async function problemOn(remote: Remote, host: InventoryHost, taken: string): Promise<string> {
    const file = layoutOf(host).encryptionFile;
    try {
        const options = { what: `reading ${file}`, isOutputSecret: true };
        const current = file === undefined ? "" : await execOk(remote, host, `cat ${shellQuote(file)}`, options);
        const missing = missingProviders(taken, current).join(", ");
        if (missing === "") return "";
        const source = `\`${EXTRACT_COMMAND}O quorate/encryption.yaml\` prints the snapshot's file after \`quorate snapshot pull\``;
        if (file === undefined)
            return `no encryption file is configured, and the snapshot needs ${missing}: set --encryption-provider-config and layout.encryptionFile (${source})`;
        return `${file} lacks ${missing}, which the snapshot needs: add that after the current providers and keys${taken === "" ? "" : ` (${source})`}`;
    } catch (error) {
        return error instanceof UnreachableError ? "" : `the encryption keys cannot be compared: ${errorLine(error)}`;
    }
}
