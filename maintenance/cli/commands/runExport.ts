import { setMaxListeners } from "node:events";
import { stringify } from "yaml";
import { STORED_FORMATS } from "../../../model/storedFormat";
import type { ApiCaller } from "../../adapters/kubernetes/client/apiCaller";
import { EXIT } from "../../base/exitCodes";
import { InterruptedError, RefusedError } from "../../base/errors";
import type { Io } from "../../base/io";
import { SECRETS } from "../../export/exclusions";
import { writeDirectoryAtomically } from "../../export/exportFolder";
import { type ExportChoice, exportObjects } from "../../export/exportObjects";
import { exportText } from "../../report/objectsText";
import { withProgress } from "../../report/progressLine";
import type { ClusterOptions } from "../options/commonOptions";
import { printResult } from "../printResult";

export interface ExportOptions extends ClusterOptions {
    readonly namespace: readonly string[];
    readonly selector?: string;
    readonly secrets: boolean;
}

/** Writes the cluster's objects into a directory, and returns the exit status. @throws ConfigError, RefusedError */
export async function exportCluster(api: ApiCaller, folder: string, options: ExportOptions, io: Io): Promise<number> {
    const { secrets, selector } = options;
    const choice = { namespaces: [...new Set(options.namespace)].sort(), selector, secrets };
    const stop = new AbortController();
    io.onInterrupt?.(() => stop.abort(new InterruptedError("a signal; nothing was written")));
    const summary = await withProgress(io, (report) =>
        writeDirectoryAtomically({ folder, marker: marker(choice) }, async (write, isReplacing) => {
            const found = await exportObjects(abortable(api, stop.signal), choice, write, (kind) => {
                stop.signal.throwIfAborted();
                report(`exporting objects: ${kind}`);
            });
            if (isReplacing && found.silent.length > 0) throw incomplete(folder, found.silent);
            return found;
        }),
    );
    printResult(io, options, { folder, ...summary }, (paint) => exportText(folder, summary, paint));
    const open = Object.keys(SECRETS).reduce((sum, kind) => sum + (summary.written[kind] ?? 0), 0);
    if (open > 0)
        io.stderr.write(
            `quorate: ${folder} contains unencrypted Secrets (${open}). Their files have mode 0600, which git does not preserve: encrypt them before you commit or copy them\n`,
        );
    return summary.silent.length === 0 ? EXIT.ok : EXIT.unhealthy;
}

function marker({ namespaces, selector, secrets }: ExportChoice): string {
    const chosen = {
        formatVersion: STORED_FORMATS.export.version,
        ...(namespaces.length > 0 && { namespaces }),
        selector,
        secrets,
    };
    return `# Made by quorate export, which replaces the whole folder the next time.\n${stringify(chosen)}`;
}

/** An incomplete export is an error, because the missing objects would look as if they had been deleted. */
function incomplete(folder: string, silent: readonly { readonly what: string; readonly why: string }[]): RefusedError {
    const seen = silent.map(({ what, why }) => `cannot list ${what}: ${why}`);
    return new RefusedError(
        `export to ${folder}`,
        seen,
        "the earlier export was kept; fix the API, or write a partial export to another directory",
    );
}

/** Gives up the reads in flight, for which a busy server could make the export wait for minutes. */
function abortable(api: ApiCaller, signal: AbortSignal): ApiCaller {
    setMaxListeners(0, signal);
    return {
        call: (request, options) =>
            new Promise((resolve, reject) => {
                signal.throwIfAborted();
                const abort = () => reject(signal.reason);
                signal.addEventListener("abort", abort);
                void api
                    .call(request, options)
                    .then(resolve, reject)
                    .finally(() => signal.removeEventListener("abort", abort));
            }),
    };
}
