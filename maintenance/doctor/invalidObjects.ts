import { z } from "zod";
import { type ConfigProblem, keyPath } from "../../model/configError";
import { oneLine } from "../base/printable";
import { type ApiObject, objectLabel } from "../export/apiObject";

// The rules pass what they do not recognize. So what an API server would reject in the kinds and fields that they rely
// on is an error.

/** The kinds of the API groups without a dot, which no extension can add to. Charts still render the beta versions. */
const KINDS = Object.entries({
    v1:
        "Binding ComponentStatus ConfigMap Endpoints Event LimitRange Namespace Node PersistentVolume " +
        "PersistentVolumeClaim Pod PodTemplate ReplicationController ResourceQuota Secret Service ServiceAccount",
    "apps/v1": "ControllerRevision DaemonSet Deployment ReplicaSet StatefulSet",
    "autoscaling/v2 autoscaling/v1 autoscaling/v2beta1 autoscaling/v2beta2": "HorizontalPodAutoscaler",
    "batch/v1": "Job",
    "batch/v1 batch/v1beta1": "CronJob",
    "policy/v1 policy/v1beta1": "PodDisruptionBudget",
    "policy/v1beta1 extensions/v1beta1": "PodSecurityPolicy",
    "networking.k8s.io/v1 networking.k8s.io/v1beta1 extensions/v1beta1": "Ingress NetworkPolicy",
}).flatMap(([versions, kinds]) => kinds.split(" ").map((kind) => ({ kind, versions: versions.split(" ") })));

const WHOLE = "must be a whole number, without quotes";
const AMOUNT = `${WHOLE}, or a percentage`;
const whole = z.int(WHOLE).min(0, WHOLE).nullish();
const amount = z.union([whole, z.string().regex(/^\d+%$/, AMOUNT)], AMOUNT).optional();
const mapping = (shape: z.ZodRawShape) => z.object(shape, "must be a mapping");
const list = (shape: z.ZodRawShape) => z.array(mapping(shape).nullable(), "must be a list");
const withSpec = (shape: z.ZodRawShape) => mapping({ spec: mapping(shape) });

const containers = list({
    ports: list({ containerPort: whole, hostPort: whole }).nullish(),
    volumeMounts: list({}).nullish(),
    lifecycle: mapping({ preStop: mapping({ sleep: mapping({ seconds: whole }).nullish() }).nullish() }).nullish(),
});
const pod = withSpec({
    containers,
    initContainers: containers.nullish(),
    volumes: list({}).nullish(),
    terminationGracePeriodSeconds: whole,
});
const rollingUpdate = mapping({ maxSurge: amount, maxUnavailable: amount }).nullish();
const controller = withSpec({ replicas: whole, strategy: mapping({ rollingUpdate }).nullish(), template: pod });

const SCHEMAS = new Map<string, z.ZodType>([
    ...["DaemonSet", "Deployment", "Job", "ReplicaSet", "ReplicationController", "StatefulSet"].map(
        (kind) => [kind, controller] as const,
    ),
    ["CronJob", withSpec({ jobTemplate: controller })],
    ["Pod", pod],
    ["Service", withSpec({ ports: list({ port: whole }).nullish() })],
    ["PodDisruptionBudget", withSpec({ minAvailable: amount, maxUnavailable: amount })],
    ["HorizontalPodAutoscaler", withSpec({ minReplicas: whole, maxReplicas: whole })],
]);

/** The first problem of each object that has one. Never quotes a field's value. Pure. */
export function invalidObjects(objects: readonly ApiObject[]): ConfigProblem[] {
    return objects.flatMap((object) => {
        const problem = problemOf(object);
        return problem === undefined ? [] : { path: oneLine(objectLabel(object)), message: oneLine(problem) };
    });
}

function problemOf(object: ApiObject): string | undefined {
    const { apiVersion, kind } = object;
    const meant = KINDS.find((each) => each.kind.toLowerCase() === kind.toLowerCase());
    const isServed = meant?.versions.includes(apiVersion) === true;
    if (isServed && meant.kind === kind) {
        const [issue] = SCHEMAS.get(kind)?.safeParse(object).error?.issues ?? [];
        return issue && `${keyPath(issue.path)}: ${issue.message}`;
    }
    if (apiVersion.includes(".") && !isServed) return undefined;
    const fix = meant
        ? `write apiVersion: ${meant.versions[0]} and kind: ${meant.kind}`
        : "see `kubectl api-resources`";
    return `${apiVersion} has no such kind; ${fix}`;
}
