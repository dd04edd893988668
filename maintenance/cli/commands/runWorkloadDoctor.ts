import { ConfigError } from "../../../model/configError";
import { type ApiCaller, openApiCaller } from "../../adapters/kubernetes/client/apiCaller";
import { readBody } from "../../adapters/kubernetes/client/apiRequests";
import { freshReads } from "../../adapters/kubernetes/client/freshReads";
import { readStackOutputs } from "../../adapters/pulumi/stackOutputs";
import { EXIT } from "../../base/exitCodes";
import type { Io } from "../../base/io";
import type { Focus } from "../../doctor/diagnose";
import { failingPods } from "../../doctor/failingPods";
import { invalidObjects } from "../../doctor/invalidObjects";
import { manifestReport } from "../../doctor/manifestReport";
import { gatherWorkloadFacts, mayListAllPods } from "../../doctor/workloadFacts";
import { workloadReport } from "../../doctor/workloadReport";
import { manifestText, podText, workloadText } from "../../doctor/workloadText";
import { passes } from "../../doctor/workloadVerdict";
import type { ApiObject } from "../../export/apiObject";
import { readObjects } from "../../export/readObjects";
import { selectObjects } from "../../export/selectObjects";
import { orUndefined, isForbidden } from "../../ports/apiErrors";
import { kubectlAccess } from "../clusterAccess";
import { outputsSource } from "../clusterSource";
import type { ClusterOptions } from "../options/commonOptions";
import { readPolicyConfig } from "../policyConfig";
import { warner } from "../warner";
import { printResult } from "../printResult";
import { usageError } from "../usageError";

/** `quorate doctor` with only a kubeconfig: prints the report, and returns the exit status. @throws ConfigError, ApiError, NoAnswerError */
export async function runWorkloadDoctor(options: DoctorOptions, io: Io): Promise<number> {
    const configuration = readPolicyConfig(options.policyConfig);
    const access = kubectlAccess(options, io.environment);
    const api = openApiCaller(access, [access.server], options.timeout);
    if (options.namespace !== undefined) await requireNamespace(api, options.namespace);
    const isConfined = !(await mayListAllPods(api)) && options.namespace === undefined;
    const namespace = isConfined ? (access.namespace ?? "default") : options.namespace;
    const facts = await gatherWorkloadFacts(api, { namespace });
    const failing = await failingPods(api, facts.allPods, { namespace });
    const report = workloadReport(facts, failing, { context: access.context, isConfined, configuration });
    printResult(io, options, report, (paint) => workloadText(report, { paint, all: options.all }));
    return passes(report) && report.findings.length === 0 ? EXIT.ok : EXIT.unhealthy;
}

/** `quorate doctor pod` with only a kubeconfig. @throws ConfigError, ApiError, NoAnswerError */
export async function runPodDoctor(focus: Focus, options: DoctorOptions, io: Io): Promise<number> {
    const access = kubectlAccess(options, io.environment);
    const api = openApiCaller(access, [access.server], options.timeout);
    const namespace = focus.namespace ?? access.namespace ?? "default";
    const pod = await freshReads(api).read("v1/pods", focus.name, namespace);
    if (pod === undefined) throw usageError(`pod ${focus.name}`, `does not exist in ${namespace}; see --namespace`);
    const failing = await failingPods(api, [pod], { namespace, isNamed: true });
    const report = { schemaVersion: 1, context: access.context, ...failing };
    printResult(io, options, report, (paint) => podText(failing, paint));
    return failing.findings.length + failing.notChecked.length === 0 ? EXIT.ok : EXIT.unhealthy;
}

/** The lists of a misspelled namespace are empty, which would pass. @throws ConfigError */
async function requireNamespace(api: ApiCaller, namespace: string): Promise<void> {
    const read = readBody(api, { path: `/api/v1/namespaces/${encodeURIComponent(namespace)}` });
    const found = await orUndefined(read).catch((error: unknown) => {
        if (isForbidden(error)) return true;
        throw error;
    });
    const message = `${JSON.stringify(namespace)} does not exist; see \`kubectl get namespaces\``;
    if (found === undefined) throw usageError("--namespace", message);
}

/** Options of `quorate doctor`. */
export interface DoctorOptions extends ClusterOptions {
    readonly namespace?: string;
    readonly bundle?: string;
    readonly filename?: readonly string[];
    readonly policyConfig?: string;
    readonly all: boolean;
}

/** `quorate doctor -f`: prints the report, and returns the exit status. Contacts no cluster. @throws ConfigError */
export async function runManifestDoctor(files: readonly string[], options: DoctorOptions, io: Io): Promise<number> {
    const configuration = readPolicyConfig(options.policyConfig);
    const objects = await readManifests(files, options.namespace, warner(io));
    const report = manifestReport(files, objects, { configuration, disposable: await disposableOf(options) });
    printResult(io, options, report, (paint) => manifestText(report, { paint, all: options.all }));
    return passes(report) ? EXIT.ok : EXIT.unhealthy;
}

/** Each object once, and in its namespace. Unlike `import`, it keeps the objects of other namespaces. */
async function readManifests(
    files: readonly string[],
    namespace: string | undefined,
    warn: (message: string) => void,
): Promise<readonly ApiObject[]> {
    const found = [];
    for (const path of files) {
        found.push(await readObjects(path, warn, { generatedNames: true }));
        // A `helm template` that fails leaves the pipe empty, which must not pass.
        const message = "no objects found; expected YAML or JSON manifests";
        if (found.at(-1)?.length === 0) throw usageError(`-f ${path}`, message);
    }
    const given = found.flat();
    const problems = invalidObjects(given);
    if (problems.length > 0) throw new ConfigError("manifests", problems);
    const defaultNamespace = namespace ?? "default";
    if (namespace === undefined && isMixed(given))
        warn("objects without a namespace are taken to be in default, and others are not; see --namespace");
    const placed = given.map((object) => ({
        ...object,
        metadata: { namespace: defaultNamespace, ...object.metadata },
    }));
    return selectObjects(placed, [], { namespaces: [], defaultNamespace, likeKubectl: true }, warn);
}

/** `helm template --namespace` writes the namespace only where the chart asks for it, so a PDB can miss its pods. */
function isMixed(objects: readonly ApiObject[]): boolean {
    const related = objects.filter(({ kind }) => /^(Deployment|StatefulSet|Service|PodDisruptionBudget)$/.test(kind));
    const namespaces = new Set(related.map(({ metadata }) => metadata.namespace));
    return namespaces.has(undefined) && !namespaces.has("default") && namespaces.size > 1;
}

async function disposableOf(options: DoctorOptions): Promise<readonly string[] | undefined> {
    if ((options.cluster ?? options.outputs ?? options.stack) === undefined) return undefined;
    const source = outputsSource(options);
    const outputs = await readStackOutputs(source.kind === "stack" ? { ...source, showSecrets: false } : source);
    return outputs.inventory.disposable;
}
