import { ConfigError } from "../../../model/configError";
import { orUndefined, isForbidden } from "../../ports/apiErrors";
import { type ApiCaller, openApiCaller } from "../../adapters/kubernetes/client/apiCaller";
import { readBody } from "../../adapters/kubernetes/client/apiRead";
import { EXIT } from "../../base/exitCodes";
import type { Io } from "../../base/io";
import { gatherWorkloadFacts, mayListAllPods } from "../../doctor/workloadFacts";
import { workloadReport } from "../../doctor/workloadReport";
import { workloadText } from "../../doctor/workloadText";
import { passes } from "../../doctor/workloadVerdict";
import { dataText } from "../../report/dataText";
import { paintFor } from "../../report/paint";
import { kubectlAccess } from "../clusterAccess";
import { dataFormat } from "../options/commonOptions";
import { readPolicyConfig } from "../policyConfig";
import type { DoctorOptions } from "./runManifestDoctor";

/** `quorate doctor` with only a kubeconfig: prints the report, and returns the exit status. @throws ConfigError, ApiError, NoAnswerError */
export async function runWorkloadDoctor(options: DoctorOptions, io: Io): Promise<number> {
    const configuration = readPolicyConfig(options.policyConfig);
    const access = kubectlAccess(options, io.environment);
    const api = openApiCaller(access, [access.server], options.timeout);
    if (options.namespace !== undefined) await requireNamespace(api, options.namespace);
    const isConfined = !(await mayListAllPods(api)) && options.namespace === undefined;
    const namespace = isConfined ? (access.namespace ?? "default") : options.namespace;
    const facts = await gatherWorkloadFacts(api, { namespace });
    const report = workloadReport(facts, { context: access.context, isConfined, configuration });
    const format = dataFormat(options);
    const style = { paint: paintFor(io.stdout, io.environment), all: options.all };
    io.stdout.write(format ? dataText(report, format) : `${workloadText(report, style)}\n`);
    return passes(report) ? EXIT.ok : EXIT.unhealthy;
}

/** The lists of a misspelled namespace are empty, which would pass. @throws ConfigError */
async function requireNamespace(api: ApiCaller, namespace: string): Promise<void> {
    const read = readBody(api, { path: `/api/v1/namespaces/${encodeURIComponent(namespace)}` });
    const found = await orUndefined(read).catch((error: unknown) => {
        if (isForbidden(error)) return true;
        throw error;
    });
    const message = `${JSON.stringify(namespace)} does not exist; see \`kubectl get namespaces\``;
    if (found === undefined) throw new ConfigError("command line", [{ path: "--namespace", message }]);
}
