import assert from "node:assert/strict";
import * as kubernetes from "@pulumi/kubernetes";
import { HaStatefulWorkload } from "../../components/workload/haStatefulWorkload";
import { HaWorkload } from "../../components/workload/haWorkload";
import { patchBody, readJson, writeJson } from "../../maintenance/adapters/kubernetes/client/apiRequests";
import { freshReads } from "../../maintenance/adapters/kubernetes/client/freshReads";
import { systemClock } from "../../maintenance/base/clock";
import { until } from "../../maintenance/base/until";
import { labelTest } from "../../maintenance/drain/objects/labelSelector";
import { surgeObstacle } from "../../maintenance/drain/replacements/surgeObstacles";
import { Duration } from "../../model/duration";
import { registrations } from "../contract/components/support/registrations";
import { startApiServer } from "./startApiServer";

const GATEWAY = "gateway.networking.k8s.io";
const LAME_DUCK = { exec: { command: ["nats-server", "-sl=ldm=/var/run/nats/nats.pid"] } };
const resources = { qos: "guaranteed", cpu: "100m", memory: "128Mi" };

function django(namespace: string, replicas: number): void {
    const image = "registry.example/django:5.2.1";
    const container = { envFrom: [{ secretRef: { name: "settings" } }] };
    const base = { namespace, image, resources, container, security: { user: 1000, readOnlyRoot: true } };
    new HaWorkload(`${namespace}-web`, {
        ...base,
        name: "web",
        replicas,
        ports: [{ name: "http", containerPort: 8000 }],
        probes: { readiness: { path: "/ready" }, startup: { limit: "15m" } },
        pod: { initContainers: [{ name: "migrate", image, args: ["manage.py", "migrate"], ...container }] },
        ingress: { host: `${namespace}.example`, aliases: [`www.${namespace}.example`], tlsSecret: "tls" },
    });
    new HaWorkload(`${namespace}-worker`, { ...base, name: "worker", replicas, args: ["celery", "worker"] });
    const scheduler = { name: "scheduler", replicas: 1, volumes: [], args: ["celery", "beat"] };
    new HaStatefulWorkload(`${namespace}-scheduler`, { ...base, ...scheduler });
}

function grpc(): void {
    const metadata = { name: "orders", namespace: "rpc" };
    const { serviceName, selector, serviceAccountName } = new HaWorkload("orders", {
        ...metadata,
        image: "registry.example/orders:2.0",
        resources,
        ports: [{ name: "grpc", containerPort: 50051, appProtocol: "kubernetes.io/h2c", nodePort: 30051 }],
        probes: { readiness: { grpc: {} } },
        autoscaling: { min: 2, max: 12 },
        maxUnavailable: "25%",
        service: { type: "NodePort", externalTrafficPolicy: "Local" },
        pod: {
            topologySpreadConstraints: [
                { topologyKey: "topology.kubernetes.io/zone", maxSkew: 1, whenUnsatisfiable: "DoNotSchedule" },
            ],
        },
    });
    new kubernetes.apiextensions.CustomResource("orders", {
        apiVersion: `${GATEWAY}/v1`,
        kind: "HTTPRoute",
        metadata,
        spec: { parentRefs: [{ name: "public" }], rules: [{ backendRefs: [{ name: serviceName, port: 50051 }] }] },
    });
    new kubernetes.networking.v1.NetworkPolicy("orders", {
        metadata,
        spec: { podSelector: { matchLabels: selector }, ingress: [{ ports: [{ port: "grpc" }] }] },
    });
    new kubernetes.rbac.v1.RoleBinding("orders", {
        metadata,
        roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "view" },
        subjects: [{ kind: "ServiceAccount", name: serviceAccountName, namespace: "rpc" }],
    });
}

function nats(): void {
    new HaStatefulWorkload("nats", {
        namespace: "bus",
        image: "registry.example/nats:2.12",
        resources,
        ports: [
            { name: "client", containerPort: 4222 },
            { name: "cluster", containerPort: 6222 },
        ],
        probes: { readiness: { path: "/healthz", port: 8222 } },
        volumes: [{ name: "data", mountPath: "/data", size: "1Gi" }],
        podManagement: "Parallel",
        spread: { nodes: "onePerNode" },
        container: { lifecycle: { preStop: LAME_DUCK } },
    });
}

const HTTP_ROUTES = {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `httproutes.${GATEWAY}`, annotations: { "api-approved.kubernetes.io": "unapproved, a test" } },
    spec: {
        group: GATEWAY,
        scope: "Namespaced",
        names: { kind: "HTTPRoute", plural: "httproutes" },
        versions: [
            {
                name: "v1",
                served: true,
                storage: true,
                schema: { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } },
            },
        ],
    },
};

function pathOf({ apiVersion, kind, metadata: { namespace } }): string {
    const plural = `${kind.toLowerCase()}s`.replace(/sss$/, "sses").replace(/ys$/, "ies");
    return `/api${apiVersion === "v1" ? "" : "s"}/${apiVersion}${namespace ? `/namespaces/${namespace}` : ""}/${plural}`;
}

/** A pod as its controller would create it. The API server validates less of a template. */
function podOf({ metadata: { name, namespace }, spec: { template, volumeClaimTemplates = [] } }) {
    const volumes = volumeClaimTemplates.map(({ metadata }) => ({
        name: metadata.name,
        persistentVolumeClaim: { claimName: metadata.name },
    }));
    const metadata = { name, namespace, labels: template.metadata.labels };
    return { apiVersion: "v1", kind: "Pod", metadata, spec: { ...template.spec, volumes } };
}

describe("a team's applications, on a real API server", function () {
    this.timeout(10 * 60_000);
    let server;
    /** What the server stored, by `namespace/kind/name`. */
    const stored = new Map();

    async function create(object) {
        const query = { fieldValidation: "Strict" };
        const { kind, metadata } = object;
        const created = await writeJson(server.api, "POST", { path: pathOf(object), query, object });
        stored.set(`${metadata.namespace}/${kind}/${metadata.name}`, created);
    }

    before(async () => {
        const program = () => [django("shop", 3), django("staging", 1), grpc(), nats()];
        const { objects, errors } = await registrations(program, { state: ({ inputs }) => inputs });
        assert.deepEqual(errors, []);
        server = await startApiServer();
        await create(HTTP_ROUTES);
        await until({
            what: "HTTPRoutes to be served",
            deadline: Duration.seconds(120),
            interval: Duration.milliseconds(100),
            clock: systemClock,
            observe: () => readJson(server.api, `/apis/${GATEWAY}/v1/httproutes`).catch(() => undefined),
            satisfied: Boolean,
            describe: String,
        });
        const labels = { "pod-security.kubernetes.io/enforce": "restricted" };
        for (const name of ["shop", "staging", "rpc", "bus"])
            await create({ apiVersion: "v1", kind: "Namespace", metadata: { name, labels } });
        const manifests = objects.map(({ inputs }) => inputs);
        for (const object of [...manifests, ...manifests.filter(({ spec }) => spec?.template).map(podOf)])
            await create(object);
    });
    after(() => server?.stop());

    const namesOf = (prefix: string) => [...stored.keys()].filter((key) => key.startsWith(prefix));
    const labelsOf = (pod: string) => stored.get(pod).metadata.labels;

    it("include Django with a migration, a worker, and a staging stack with one replica", () => {
        assert.equal(stored.get("shop/Pod/web").spec.initContainers[0].name, "migrate");
        assert.equal(stored.get("shop/Deployment/web").spec.progressDeadlineSeconds, 1505);
        const budgets = ["web", "worker"].map((name) => `shop/PodDisruptionBudget/${name}`);
        assert.deepEqual(namesOf("shop/PodDisruptionBudget"), budgets);
        assert.equal(stored.get("staging/Deployment/web").spec.replicas, 1);
        assert.deepEqual(namesOf("staging/PodDisruptionBudget"), []);
    });

    it("include a scheduler and a single worker of which a drain starts no second copy", async () => {
        async function obstacle(namespace: string, kind: string, name: string) {
            const { uid } = stored.get(`${namespace}/Pod/${name}`).metadata;
            return surgeObstacle(freshReads(server.api), { namespace, name, uid, owner: `${kind}/${name}` });
        }
        assert.equal(stored.get("shop/StatefulSet/scheduler").spec.replicas, 1);
        assert.equal(await obstacle("shop", "StatefulSet", "scheduler"), "is not a Deployment");
        assert.equal(await obstacle("staging", "Deployment", "worker"), "has the strategy Recreate");
    });

    it("can be scaled to one replica and back, although that changes a worker's strategy", async () => {
        const strategies = [];
        for (const replicas of [3, 1, 0, 3]) {
            const args = { namespace: "default", image: "registry.example/worker:1", resources, replicas };
            const { objects } = await registrations(() => new HaWorkload("scaled", args));
            const object = objects.find(({ name }) => name === "scaled-deployment").inputs;
            const change = { path: `${pathOf(object)}/scaled`, query: { fieldManager: "pulumi" }, object };
            strategies.push(JSON.parse(await patchBody(server.api, "apply", change)).spec.strategy.type);
        }
        assert.deepEqual(strategies, ["RollingUpdate", "Recreate", "Recreate", "RollingUpdate"]);
    });

    it("include gRPC with an autoscaler, an HTTPRoute, a NetworkPolicy and a RoleBinding", () => {
        const of = (kind: string) => stored.get(`rpc/${kind}/orders`);
        assert.equal(of("HorizontalPodAutoscaler").spec.scaleTargetRef.name, of("Deployment").metadata.name);
        assert.deepEqual(of("HTTPRoute").spec.rules[0].backendRefs, [
            { name: of("Service").metadata.name, port: of("Service").spec.ports[0].port },
        ]);
        const selects = labelTest(of("NetworkPolicy").spec.podSelector);
        assert.deepEqual([selects(labelsOf("rpc/Pod/orders")), selects(labelsOf("shop/Pod/web"))], [true, false]);
        assert.equal(of("RoleBinding").subjects[0].name, of("Pod").spec.serviceAccountName);
    });

    it("include three NATS members, one on each node, with their preStop command", () => {
        const { affinity, containers } = stored.get("bus/Pod/nats").spec;
        const [{ topologyKey, labelSelector }] =
            affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution;
        assert.equal(stored.get("bus/StatefulSet/nats").spec.replicas, 3);
        assert.equal(topologyKey, "kubernetes.io/hostname");
        assert.ok(labelTest(labelSelector)(labelsOf("bus/Pod/nats")));
        assert.deepEqual(containers[0].lifecycle.preStop, LAME_DUCK);
    });
});
