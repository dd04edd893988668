import type { ConfigProblem } from "../../model/configError";
import { type Rule, problemIf } from "../../model/rules";
import { budgetBelowReplicas } from "./disruptionBudget";
import { graceOutlastsDrain } from "./drain";
import { portsDiffer } from "./ports";
import { priorityClassIsAllowed } from "./priority";
import { livenessOutlastsReadiness, probeProblems } from "./probes";
import type { Replicated } from "./replicated";
import { defaultProbePort, otherContainers, portsServedBy } from "./replicatedPod";
import { burstableExceedsRequests } from "./resources";
import { rootMatchesUser } from "./security";

/** The cross-field rules of the arguments of workloads with several replicas. */
export const REPLICATED_RULES: readonly Rule<Replicated>[] = [
    budgetBelowReplicas,
    graceOutlastsDrain,
    livenessOutlastsReadiness,
    portsDiffer,
    probesFitPorts,
    serviceHasPorts,
    delayIsInGracePeriod,
    portsAreDeclaredOnce,
    containerNamesDiffer,
    variablesDiffer,
    sidecarsHaveResources,
    rootIsAllowed,
    burstableExceedsRequests,
    rootMatchesUser,
    priorityClassIsAllowed,
];

function probesFitPorts(args: Replicated) {
    // The schema reports an empty list.
    if (args.ports?.length === 0) return [];
    const names = [...(args.ports ?? []), ...(args.container?.ports ?? [])].flatMap(({ name }) => name ?? []);
    return probeProblems(args.probes, { names, serves: args.ports !== undefined, first: defaultProbePort(args) });
}

function serviceHasPorts({ service, ports }: Replicated) {
    return problemIf(service !== undefined && ports === undefined, "ports", "is missing; write the Service's ports");
}

/** The grace period is computed from `drain.preStop`, so a longer sleep would leave no time after SIGTERM. */
function delayIsInGracePeriod(args: Replicated) {
    if (args.ports === undefined) return [];
    const serving = otherContainers(args).filter((other) => portsServedBy(other, args).length > 0);
    return [{ path: "container", given: args.container }, ...serving].flatMap(({ path, given }) =>
        problemIf(
            given?.lifecycle?.preStop?.sleep !== undefined,
            `${path}.lifecycle.preStop.sleep`,
            "is set by the component in a container that serves; use the argument drain.preStop",
        ),
    );
}

function portsAreDeclaredOnce(args: Replicated) {
    const served = (name: string | undefined) => args.ports?.find((port) => port.name === name);
    const ofSidecars = otherContainers(args).flatMap(({ path, given }) =>
        (given.ports ?? []).flatMap(({ name, containerPort }, index) => {
            const number = served(name)?.containerPort ?? containerPort;
            const message = `${containerPort} is not the ${number} that ${name} has in ports; correct it, or rename the port`;
            return problemIf(number !== containerPort, `${path}.ports[${index}].containerPort`, message);
        }),
    );
    const ofApplication = (args.container?.ports ?? []).flatMap(({ name }, index) =>
        problemIf(served(name) !== undefined, `container.ports[${index}].name`, `${name} is in ports; remove it here`),
    );
    return [...ofApplication, ...ofSidecars];
}

function containerNamesDiffer(args: Replicated) {
    const others = otherContainers(args);
    return others.flatMap(({ path, given: { name } }, index) =>
        problemIf(
            name === args.name || others.slice(0, index).some(({ given }) => given.name === name),
            `${path}.name`,
            `${name} is the name of another container; rename it, or use the argument container for the application`,
        ),
    );
}

function variablesDiffer(args: Replicated) {
    return (args.container?.env ?? []).flatMap(({ name }, index) =>
        problemIf(Object.hasOwn(args.env, name), `container.env[${index}].name`, `${name} is in env; remove one`),
    );
}

function sidecarsHaveResources(args: Replicated) {
    return otherContainers(args).flatMap(({ path, given, isSidecar }) =>
        problemIf(
            isSidecar && given.resources === undefined && args.resources.qos !== "bestEffort",
            `${path}.resources`,
            "is missing; write its requests and limits, on which the capacity check before a drain relies",
        ),
    );
}

/** The pod has `runAsNonRoot`, so the kubelet would not start the container. */
function rootIsAllowed(args: Replicated) {
    return otherContainers(args).flatMap(({ path, given: { securityContext } }) =>
        problemIf(
            securityContext?.runAsUser === 0 && (securityContext.runAsNonRoot ?? !args.security.root),
            `${path}.securityContext.runAsUser`,
            "0 is root; choose another user, or add runAsNonRoot: false",
        ),
    );
}

/**
 * Each mount must name a volume, and no volume may hide a claim.
 * @param claims the names of the volume claim templates
 */
export function volumeProblems(args: Replicated, claims: () => readonly string[]): ConfigProblem[] {
    const volumes = () => (args.pod?.volumes ?? []).map(({ name }) => name);
    const mounts = [{ path: "container", given: args.container }, ...otherContainers(args)].flatMap(({ path, given }) =>
        (given?.volumeMounts ?? []).flatMap(({ name }, index) =>
            problemIf(
                ![...claims(), ...volumes()].includes(name),
                `${path}.volumeMounts[${index}].name`,
                `${name} is not a volume; add it to pod.volumes`,
            ),
        ),
    );
    const hidden = volumes().flatMap((name, index) =>
        problemIf(claims().includes(name), `pod.volumes[${index}].name`, `${name} is in volumes; rename it`),
    );
    return [...mounts, ...hidden];
}
