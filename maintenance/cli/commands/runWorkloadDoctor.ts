import { ConfigError } from "../../../model/configError";
import { type ApiCaller, openApiCaller, orUndefined } from "../../adapters/kubernetes/apiCaller";
import { readBody } from "../../adapters/kubernetes/apiRead";
import { dialDirectly, proxyDial } from "../../adapters/kubernetes/dial";
import { type ClusterAccess, readKubeconfig } from "../../adapters/kubernetes/kubeconfig";
import { isForbidden } from "../../adapters/kubernetes/partialReads";
import { systemAuthorities } from "../../adapters/kubernetes/systemAuthorities";
import { proxyFor } from "../../adapters/webhook/proxyFor";
import { EXIT } from "../../base/exitCodes";
import type { Io } from "../../base/io";
import { gatherWorkloadFacts, mayListAllPods } from "../../doctor/workloadFacts";
import { workloadReport } from "../../doctor/workloadReport";
import { workloadText } from "../../doctor/workloadText";
import { dataText } from "../../report/dataText";
import { paintFor } from "../../report/paint";
import { userKubeconfig } from "../clusterSource";
import { dataFormat } from "../options/commonOptions";
import type { DoctorOptions } from "./doctorCommand";

/** `quorate doctor` with only a kubeconfig: prints the report, and returns the exit status. @throws ConfigError, ApiError, NoAnswerError */
export async function runWorkloadDoctor(options: DoctorOptions, io: Io): Promise<number> {
    const source = userKubeconfig(options, io.environment);
    const access = readKubeconfig({ ...source, defaultAuthorities: systemAuthorities(io.environment) });
    const api = openApiCaller(withProxyVariable(access, io.environment), [access.server], options.timeout);
    if (options.namespace !== undefined) await requireNamespace(api, options.namespace);
    const isConfined = !(await mayListAllPods(api)) && options.namespace === undefined;
    const facts = await gatherWorkloadFacts(api, isConfined ? (access.namespace ?? "default") : options.namespace);
    const report = workloadReport(facts, { context: source.context ?? "", isConfined });
    const format = dataFormat(options);
    io.stdout.write(
        format ? dataText(report, format) : `${workloadText(report, paintFor(io.stdout, io.environment))}\n`,
    );
    return report.complete && report.impact.length === 0 ? EXIT.ok : EXIT.unhealthy;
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

/** As in kubectl, `https_proxy` applies unless the kubeconfig has a `proxy-url`. */
function withProxyVariable(access: ClusterAccess, environment: NodeJS.ProcessEnv): ClusterAccess {
    const isDirect = access.dial === dialDirectly && URL.canParse(access.server);
    const proxy = isDirect ? proxyFor(new URL(access.server), environment) : undefined;
    return proxy === undefined ? access : { ...access, dial: proxyDial(proxy) };
}
