import { checkWorkloads } from "../../policies/checkWorkloads";
import { table } from "../table";

const ROUNDS = 3;
const FACTOR = 10;
const SHARED_LABELS = { "app.kubernetes.io/part-of": "shop" };

function object(apiVersion: string, kind: string, name: string, spec: object, namespace = "shop"): object {
    return { apiVersion, kind, metadata: { namespace, name }, spec };
}

function deployment(app: string, namespace?: string): object {
    const containers = [{ name: "app", image: "app:1.0", ports: [{ containerPort: 8080 }] }];
    const template = { metadata: { labels: { ...SHARED_LABELS, app } }, spec: { containers } };
    return object("apps/v1", "Deployment", app, { replicas: 1, template }, namespace);
}

function budget(name: string, selector: object, namespace?: string): object {
    return object("policy/v1", "PodDisruptionBudget", name, { minAvailable: 1, selector }, namespace);
}

/** Five objects, with several findings. */
function application(app: string, namespace?: string): object[] {
    const labels = { ...SHARED_LABELS, app };
    const scaleTargetRef = { kind: "Deployment", name: app };
    return [
        deployment(app, namespace),
        budget(app, { matchLabels: labels }, namespace),
        object("v1", "Service", app, { selector: labels, ports: [{ port: 8080 }] }, namespace),
        object("networking.k8s.io/v1", "Ingress", app, { defaultBackend: { service: { name: app } } }, namespace),
        object("autoscaling/v2", "HorizontalPodAutoscaler", app, { scaleTargetRef, maxReplicas: 4 }, namespace),
    ];
}

/** The smaller number of units, and the objects of each unit. */
const SHAPES: Readonly<Record<string, readonly [units: number, unit: (name: string) => object[]]>> = {
    "applications in one namespace": [100, (name) => application(name)],
    "one application in each namespace": [100, (name) => application("web", name)],
    "PDBs, each for its own Deployment": [2000, (app) => [deployment(app), budget(app, { matchLabels: { app } })]],
    "PDBs, each for all Deployments": [2000, (app) => [deployment(app), budget(app, {})]],
};

/** The mean CPU time of an evaluation, in milliseconds. */
function cost(objects: readonly object[], times: number): number {
    const before = process.cpuUsage();
    for (let done = 0; done < times; done++) checkWorkloads(objects);
    const { user, system } = process.cpuUsage(before);
    return (user + system) / 1000 / times;
}

/** Measures the workload rules at two sizes. The smaller one runs more often, so that both pay for their garbage. */
function main(): void {
    const rows = Object.entries(SHAPES).map(([shape, [units, unit]]) => {
        const objectsOf = (length: number): object[] => Array.from({ length }, (_, i) => unit(`app${i}`)).flat();
        const [few, many] = [objectsOf(units), objectsOf(units * FACTOR)];
        const rounds = Array.from({ length: ROUNDS }, () => ({ small: cost(few, FACTOR), large: cost(many, 1) }));
        const small = Math.min(...rounds.map((round) => round.small));
        const large = Math.min(...rounds.map((round) => round.large));
        return [shape, `${few.length}, ${many.length}`, small.toFixed(0), large.toFixed(0), (large / small).toFixed(1)];
    });
    process.stdout.write(`${table(["", "objects", "ms", `ms at ${FACTOR} x`, "ratio"], rows)}\n`);
}

main();
