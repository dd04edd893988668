import { openHostControl } from "../../adapters/host/hostControl";
import type { Duration } from "../../../model/duration";
import { inventoryMembers } from "../../../model/inventory";
import { openApiCaller } from "../../adapters/kubernetes/client/apiCaller";
import { apiServers } from "../../adapters/kubernetes/client/kubeconfig";
import { availabilityGaps } from "../../adapters/loadBalancers/gaps/availabilityGaps";
import { readStackOutputs } from "../../adapters/pulumi/stackOutputs";
import type { Remote } from "../../adapters/ssh/remote";
import { errorLine } from "../../base/errors";
import { EXIT } from "../../base/exitCodes";
import type { Io } from "../../base/io";
import { refuseUnwritable } from "../../base/replaceFile";
import { describeHost } from "../../discover/hostDescription";
import {
    automaticRebootWarnings,
    blockedSourceWarnings,
    bootstrapWarnings,
    previousBootWarnings,
} from "../../doctor/hostWarnings";
import { diagnose, type Focus } from "../../doctor/diagnose";
import type { Diagnosis } from "../../doctor/diagnosis";
import { doctorText, warningsText } from "../../doctor/doctorText";
import { type Examination, examine, openProbes } from "../../doctor/examination";
import { cpuRequestWarnings, type RebootImpact, rebootImpact, rebootImpactText } from "../../doctor/rebootImpact";
import { supportFiles, writeSupportBundle } from "../../doctor/supportBundle";
import { distributionOf } from "../../ports/distributions/distribution";
import { markDrained } from "../../ports/drains";
import { dataText } from "../../report/dataText";
import { paintFor } from "../../report/paint";
import { outputsSource } from "../clusterSource";
import { dataFormat } from "../options/commonOptions";
import { readPolicyConfig } from "../policyConfig";
import { usageError } from "../usageError";
import { type DoctorOptions, runPodDoctor } from "./runWorkloadDoctor";
import { withStatus } from "./runStatus";

/** Prints the findings, and returns the exit status. @throws ConfigError */
export async function runDoctor(
    kind: string | undefined,
    name: string | undefined,
    options: DoctorOptions,
    io: Io,
): Promise<number> {
    const focus = focusOf(kind, name, options.namespace);
    if (focus?.kind === "pod" && (options.bundle ?? options.cluster ?? options.outputs ?? options.stack) === undefined)
        return runPodDoctor(focus, options, io);
    if (options.bundle !== undefined) refuseUnwritable(options.bundle, "--bundle");
    const configuration = readPolicyConfig(options.policyConfig);
    const outputs = await readStackOutputs(outputsSource(options));
    return withStatus(outputs, options, io, async (status, remote, access) => {
        const inventory = markDrained(
            outputs.inventory,
            Object.fromEntries(status.drained.map((each) => [each.host, each])),
        );
        const api = openApiCaller(access, apiServers(access, inventory), options.timeout);
        const cluster = await examine(inventory, remote, api);
        const findings = await diagnose(cluster, status.findings, openProbes(inventory, remote, api), focus);
        const format = dataFormat(options);
        const { outOfService = [] } = inventory;
        // Gaps are only warnings: they explain no symptom, and do not change the exit status.
        const gaps = focus === undefined ? await availabilityGaps(remote, inventory) : [];
        const hosts = openHostControl(remote, { inventory, api, route: undefined, timeout: options.timeout });
        const impact: RebootImpact =
            focus === undefined && cluster.apiError === ""
                ? await rebootImpact(inventory, api, hosts, configuration)
                : {};
        const warnings =
            focus === undefined
                ? [
                      ...(await etcdWarnings(cluster, remote, options.timeout)),
                      ...cpuRequestWarnings(impact),
                      ...automaticRebootWarnings(status.findings),
                      ...previousBootWarnings(cluster),
                      ...blockedSourceWarnings(cluster),
                  ]
                : previousBootWarnings(cluster).filter(
                      ({ subject }) => focus.kind === "node" && subject === `host ${focus.name}`,
                  );
        const data = {
            schemaVersion: 1,
            cluster: inventory.clusterName,
            outOfService,
            findings,
            warnings,
            ...(distributionOf(inventory).hasAvailabilityGaps && { gaps }),
            ...impact,
        };
        if (format) io.stdout.write(dataText(data, format));
        else {
            const paint = paintFor(io.stdout, io.environment);
            io.stdout.write(`${doctorText(findings, paint, outOfService, gaps)}\n`);
            io.stdout.write(warningsText(warnings, paint));
            const notice = rebootImpactText(impact, { paint, all: options.all });
            if (notice !== "") io.stdout.write(`\n${notice}\n`);
        }
        if (options.bundle !== undefined) {
            writeSupportBundle(options.bundle, supportFiles(cluster, status, findings));
            io.stderr.write(`quorate: wrote ${options.bundle}; it names hosts, addresses and workloads\n`);
        }
        return findings.length === 0 ? EXIT.ok : EXIT.unhealthy;
    });
}

/** Warnings about the etcd members on the examined hosts. */
export async function etcdWarnings(
    { inventory, hosts }: Examination,
    remote: Remote,
    timeout: Duration,
): Promise<Diagnosis[]> {
    const warnings = inventoryMembers(inventory)
        .filter(({ name }) => typeof hosts[name] === "object")
        .map(async (host) =>
            bootstrapWarnings(inventory, host.name, await describeHost(remote, host, { timeout }).catch(errorLine)),
        );
    return (await Promise.all(warnings)).flat();
}

function focusOf(kind: string | undefined, name: string | undefined, namespace: string | undefined): Focus | undefined {
    if (namespace !== undefined && kind !== "pod" && kind !== "service")
        throw usageError("--namespace", "needs `pod NAME` or `service NAME`");
    if (kind === undefined) return undefined;
    const [, prefix, own] = /^(?:([^/]+)\/)?([^/]+)$/.exec(name ?? "") ?? [];
    if (own === undefined) throw usageError(kind, `needs a name, as in \`quorate doctor ${kind} NAME\``);
    if (prefix !== undefined && (namespace ?? prefix) !== prefix)
        throw usageError("--namespace", `contradicts ${name}`);
    return { kind, name: own, namespace: prefix ?? namespace };
}
