import { rootCertificates } from "node:tls";
import { HaIngress } from "../../../../components/workload/haIngress";
import { HaStatefulWorkload } from "../../../../components/workload/haStatefulWorkload";
import { HaWorkload } from "../../../../components/workload/haWorkload";
import { VeleroBackups } from "../../../../components/workload/veleroBackups";
import type { Changeable } from "../../../unit/components/workload/sampleArgs";
import { BEHAVIOR, METRICS } from "../../../unit/components/workload/sampleAutoscaling";

const env = {
    PASSWORD: "hunter2hunter2",
    TOKEN: { secret: { name: "tokens", key: "bearer" } },
    MODE: { configMap: { name: "settings", key: "mode-key" } },
    POD: { field: "status.podIP" },
};

const pod = {
    name: "boutique",
    labels: { team: "checkout" },
    annotations: { owner: "alice" },
    image: "registry.example/app:1.4.2",
    command: ["/bin/serve"],
    args: ["--verbose"],
    env,
    resources: { qos: "burstable", requests: { cpu: "110m", memory: "65Mi" }, limits: { cpu: "900m", memory: "99Mi" } },
    security: { root: false, user: 1001, group: 1002, readOnlyRoot: true, capabilities: ["NET_BIND_SERVICE"] },
};

const replicated = {
    ...pod,
    namespace: "retail",
    ports: [{ name: "web", containerPort: 8080, servicePort: 8081 }],
    probes: {
        readiness: { path: "/is-ready", port: "web", period: "3s", timeout: "2s", failures: 3 },
        liveness: { path: "/is-alive", port: "web", period: "11s", timeout: "4s", failures: 7 },
        startup: { limit: "90s", period: "5s" },
    },
    drain: { preStop: "9s", app: "16s", grace: "40s" },
    maxUnavailable: 2,
    minReady: "6s",
    apiToken: true,
    criticalAddon: false,
    spread: { nodes: "required", zones: true },
};

/** Each component with arguments that use every key, and the arguments that decide which resources it creates. */
export const RICH: readonly { Component: Changeable; args: Changeable; plain: readonly string[] }[] = [
    {
        Component: HaWorkload,
        plain: ["priorityClass", "autoscaling", "ingress"],
        args: {
            ...replicated,
            priorityClass: { value: 5000, preempts: false },
            autoscaling: {
                min: 4,
                max: 9,
                cpuPercent: 55,
                metrics: METRICS.slice(-1),
                behavior: { scaleUp: BEHAVIOR.scaleUp },
            },
            ingress: {
                host: "store.example.org",
                aliases: ["www.boutique.example"],
                path: "/basket",
                className: "public-class",
                port: "web",
                tlsSecret: "certificate",
                annotations: { limit: "ten-a-second" },
                awaitAddress: false,
            },
        },
    },
    {
        Component: HaStatefulWorkload,
        plain: ["priorityClass"],
        args: {
            ...replicated,
            replicas: 5,
            priorityClassName: "important",
            resources: { qos: "guaranteed", cpu: "120m", memory: "66Mi" },
            maxUnavailable: "35%",
            podManagement: "Parallel",
            volumes: [
                { name: "ledger", mountPath: "/srv", size: "7Gi", storageClass: "fast", accessMode: "ReadWriteOnce" },
            ],
        },
    },
    {
        Component: HaWorkload,
        plain: ["pod", "service"],
        args: {
            namespace: "retail",
            image: pod.image,
            resources: pod.resources,
            ports: [
                {
                    name: "rpc",
                    containerPort: 8080,
                    protocol: "TCP",
                    appProtocol: "kubernetes.io/h2c",
                    nodePort: 30051,
                },
                { name: "front", containerPort: 8443 },
            ],
            service: { type: "NodePort", annotations: { zone: "perimeter" } },
            strategy: { type: "RollingUpdate", rollingUpdate: { maxSurge: "60%" } },
            spread: { nodes: "onePerNode" },
            probes: {
                startup: { limit: "1200s" },
                readiness: { grpc: { service: "checkout" } },
                liveness: { exec: { command: ["/bin/is-alive"] } },
            },
            container: {
                env: [{ name: "DSN", value: "postgres://hunter3" }],
                envFrom: [{ secretRef: { name: "all-tokens" } }],
                volumeMounts: [{ name: "keys", mountPath: "/etc/private" }],
                resources: { limits: { "example.org/gpu": "17" } },
                securityContext: { runAsGroup: 1003 },
                lifecycle: { postStart: { exec: { command: ["/bin/register"] } } },
            },
            pod: {
                serviceAccountName: "shared-identity",
                topologySpreadConstraints: [{ topologyKey: "example.org/rack", maxSkew: 2 }],
                nodeSelector: { pool: "accelerated" },
                volumes: [{ name: "keys", secret: { secretName: "signing" } }],
                securityContext: { supplementalGroups: [1004] },
                affinity: { podAntiAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 7 }] } },
                initContainers: [{ name: "migrate", image: "registry.example/schema:5", args: ["--key=hunter4"] }],
                containers: [
                    {
                        name: "gateway",
                        image: "registry.example/tls:6",
                        ports: [{ name: "front", containerPort: 8443 }],
                        resources: { requests: { cpu: "13m" } },
                        securityContext: { capabilities: { add: ["NET_RAW"] } },
                    },
                ],
            },
        },
    },
    {
        Component: HaIngress,
        plain: ["admission"],
        args: {
            ...pod,
            ports: [{ name: "web", containerPort: 9090, hostPort: 8088 }],
            health: { port: 9090, path: "/is-healthy" },
            metricsPort: 9911,
            rules: [{ apiGroups: ["discovery.k8s.io"], resources: ["endpointslices"], verbs: ["watch"] }],
            ingressClass: { name: "public-class", controller: "proxy.example/controller", default: true },
            admission: [{ expression: "size(object.spec.rules) < 9", message: "too many rules" }],
            gate: { image: "registry.example/gate:3", command: ["/bin/check"], args: ["--peer"] },
            drain: "12s",
            balancerNotices: "4s",
            grace: "31s",
            minReady: "13s",
            priorityClassName: "system-cluster-critical",
        },
    },
    {
        Component: VeleroBackups,
        plain: ["volumes"],
        args: {
            store: {
                endpoint: "https://s3.eu-central-1.amazonaws.com",
                region: "eu-west-3",
                bucket: "cluster-snapshots",
                folder: "velero/prod",
                accessKeyId: "AKIAIOSFODNN7EXAMPLE",
                secretAccessKey: "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY",
                ca: rootCertificates.at(-1),
            },
            secrets: "leftOut",
            schedule: "7 3 * * *",
            keepDays: 11,
            volumes: true,
            volumePassword: "open-sesame",
            image: "registry.example/velero:v1.18.9",
            pluginImage: "registry.example/plugin:v1.14.9",
            env,
            resources: pod.resources,
        },
    },
];
