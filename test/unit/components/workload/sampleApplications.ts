import type { Changeable } from "./sampleArgs";

const resources = { qos: "guaranteed", cpu: "100m", memory: "128Mi" };
const base = { namespace: "apps", image: "registry.example/app:1.0", resources };
const web = { ...base, ports: [{ name: "http", containerPort: 3000 }], probes: { readiness: { path: "/up" } } };
const envFrom = [{ secretRef: { name: "database" } }];

/** A sidecar with what each one needs. */
export const sidecar = (name: string, more: object = {}): Changeable => ({
    name,
    image: `registry.example/${name}:2`,
    resources: { requests: { cpu: "10m", memory: "32Mi" }, limits: { memory: "32Mi" } },
    ...more,
});

/** Ordinary applications by name. Those with `volumes` are stateful. */
export const APPLICATIONS: Readonly<Record<string, Changeable>> = {
    rails: {
        ...web,
        probes: { readiness: { httpGet: { path: "/up", httpHeaders: [{ name: "Host", value: "shop.example" }] } } },
        security: { user: 1000, readOnlyRoot: true },
        container: { envFrom, volumeMounts: [{ name: "tmp", mountPath: "/tmp" }] },
        pod: {
            initContainers: [{ name: "migrate", image: base.image, args: ["db:migrate"], envFrom }],
            volumes: [{ name: "tmp", emptyDir: {} }],
            imagePullSecrets: [{ name: "registry" }],
        },
        ingress: { host: "shop.example" },
    },
    grpc: {
        ...base,
        ports: [{ name: "grpc", containerPort: 50051, appProtocol: "kubernetes.io/h2c" }],
        probes: { readiness: { grpc: {} }, liveness: { grpc: { service: "alive" } } },
    },
    worker: base,
    redis: {
        ...base,
        ports: [{ name: "redis", containerPort: 6379 }],
        probes: { readiness: { exec: { command: ["redis-cli", "ping"] } } },
        volumes: [{ name: "data", mountPath: "/data", size: "1Gi" }],
        container: { volumeMounts: [{ name: "settings", mountPath: "/etc/redis" }] },
        pod: { volumes: [{ name: "settings", configMap: { name: "redis" } }] },
    },
    proxied: {
        ...base,
        ports: [{ name: "http", containerPort: 4180, servicePort: 80 }],
        probes: { readiness: { path: "/up", port: 3000 }, liveness: { port: 3000 } },
        pod: {
            serviceAccountName: "app",
            containers: [sidecar("login", { ports: [{ name: "http", containerPort: 4180 }] })],
            initContainers: [sidecar("sql-proxy", { restartPolicy: "Always" })],
        },
    },
    gpu: {
        ...web,
        container: { resources: { limits: { "nvidia.com/gpu": "1" } } },
        pod: {
            nodeSelector: { "quorate.dev/pool": "gpu" },
            tolerations: [{ key: "example.org/accelerator", operator: "Exists", effect: "NoSchedule" }],
        },
    },
    dns: {
        ...base,
        ports: [
            { name: "dns", containerPort: 5353, protocol: "UDP" },
            { name: "dns-tcp", containerPort: 5353 },
        ],
        probes: { readiness: { tcpSocket: {} } },
    },
    indexer: {
        ...base,
        volumes: [{ name: "index", mountPath: "/index", size: "1Gi" }],
        container: { ports: [{ name: "metrics", containerPort: 9100 }] },
        probes: { liveness: { path: "/alive", port: "metrics" } },
    },
};
