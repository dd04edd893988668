import { inventoryHosts } from "../../../../model/inventory";
import { SNAPSHOT_DIRECTORY } from "../../../../steps/snapshot/uninstalledProgram";
import { EXIT } from "../../../base/exitCodes";
import type { Io } from "../../../base/io";
import { unknownHostAdvice } from "../../../base/suggestHost";
import { distributionOf } from "../../../ports/distributions/distribution";
import type { SnapshotCluster } from "../../../ports/findSnapshot";
import { isOnDemand } from "../../../ports/snapshots";
import { withProgress } from "../../../report/progressLine";
import type { ClusterOptions } from "../../options/commonOptions";
import { printResult } from "../../printResult";
import { usageError } from "../../usageError";

export interface CreateSnapshotOptions extends ClusterOptions {
    readonly host?: string | undefined;
    readonly selector?: string;
    readonly label?: string;
}

/** Takes a snapshot on a control plane, and prints its name. @throws ConfigError, RemoteError */
export async function createSnapshot(
    { inventory, snapshots }: SnapshotCluster,
    options: CreateSnapshotOptions,
    io: Io,
): Promise<number> {
    const names = inventoryHosts(inventory, "control-plane").map(({ name }) => name);
    if (options.host !== undefined && !names.includes(options.host)) {
        const message = `is not a control plane; ${unknownHostAdvice(options.host, names)}`;
        throw usageError(`--host ${options.host}`, message);
    }
    if (options.label !== undefined && !/^[^\p{Cc}\p{Zl}\p{Zp}]{1,63}$/u.test(options.label))
        throw usageError("--label", "must be one line of 1 to 63 characters");
    const warn = (line: string): void => void io.stderr.write(`quorate: warning: ${line}\n`);
    const name = await withProgress(io, (report) => snapshots.create(options.host, report, options.label, warn));
    if (!isOnDemand(name))
        io.stderr.write(
            "quorate: warning: the control plane has an older snapshot script, so this snapshot has no label and is pruned like a scheduled one; run pulumi up\n",
        );
    if (!distributionOf(inventory).snapshots.areInstalled)
        io.stderr.write(
            `quorate: the only copy is in ${SNAPSHOT_DIRECTORY} on the control plane, until it is pruned; download it with \`quorate snapshot pull\`\n`,
        );
    printResult(io, options, { name }, () => name);
    return EXIT.ok;
}
