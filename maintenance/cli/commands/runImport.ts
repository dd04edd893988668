import { readApis } from "../../adapters/kubernetes/client/apiResources";
import { systemClock } from "../../base/clock";
import { EXIT } from "../../base/exitCodes";
import type { Io } from "../../base/io";
import { StopRequest } from "../../base/stopRequest";
import type { ApiObject } from "../../export/apiObject";
import { importObjects } from "../../export/importObjects";
import { readObjects } from "../../export/readObjects";
import { selectObjects } from "../../export/selectObjects";
import { importText } from "../../report/objectsText";
import { withProgress } from "../../report/progressLine";
import { type ClusterApi, withClusterApi } from "../clusterApi";
import { type ClusterOptions, dataFormat } from "../options/commonOptions";
import { warner } from "../warner";
import { printResult } from "../printResult";
import { usageError } from "../usageError";

export interface ImportOptions extends ClusterOptions {
    readonly namespace: readonly string[];
    readonly filename?: readonly string[];
    readonly dryRun: boolean;
    readonly forceConflicts: boolean;
}

/** Imports files and directories. Returns the exit status: 1 after a failure or a conflict. @throws ConfigError */
export async function runImport(sources: readonly string[], options: ImportOptions, io: Io): Promise<number> {
    const found = [];
    for (const source of sources) found.push(await readObjects(source, warner(io)));
    const objects = found.flat();
    if (objects.length === 0) throw usageError(sources.join(", "), "no objects found; expected YAML or JSON manifests");
    return withClusterApi(options, io, (api) => importInto(api, objects, options, io));
}

/** {@link runImport} with an open API connection. */
export async function importInto(
    api: ClusterApi,
    given: readonly ApiObject[],
    options: ImportOptions,
    io: Io,
): Promise<number> {
    const { dryRun, forceConflicts: force, namespace: namespaces } = options;
    const { defaultNamespace = "default" } = api;
    const selection = { namespaces, defaultNamespace, likeKubectl: options.filename !== undefined };
    const objects = selectObjects(given, (await readApis(api)).resources, selection, warner(io));
    if (objects.length === 0 && namespaces.length > 0)
        throw usageError("--namespace", `no objects found in ${namespaces.join(" or ")}`);
    const stop = new StopRequest();
    io.onInterrupt?.(() => stop.request("a signal; the import is incomplete, run the same command again to resume"));
    const imported = await withProgress(io, (report) =>
        importObjects(
            api,
            objects,
            { dryRun, force },
            {
                clock: systemClock,
                begin(object) {
                    stop.check();
                    report(`${dryRun ? "validating" : "applying"} objects: ${object}`);
                },
            },
        ),
    );
    printResult(io, options, { dryRun, objects: imported }, (paint) => importText(imported, dryRun, paint));
    const isWhole = imported.every(({ result }) => result !== "failed" && result !== "conflict");
    if (dataFormat(options) === undefined && imported.some(({ result }) => result === "conflict"))
        io.stderr.write("quorate: objects with conflicts were skipped; overwrite the fields with --force-conflicts\n");
    return isWhole ? EXIT.ok : EXIT.failed;
}
