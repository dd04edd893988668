import { addressOf } from "./size";
import { recordedObject, uidOf, type Owner, type RecordedObject } from "./recordedObject";

const SINCE = "2026-12-01T10:02:11Z";

export interface PodParts {
    readonly namespace: string;
    readonly name: string;
    readonly app: string;
    readonly node: string;
    readonly owner: Owner;
    readonly volume?: string;
    readonly annotations?: Readonly<Record<string, string>>;
}

/** A running pod of one container, with what an ordinary chart gives it: about 8 kB of JSON. */
export function recordedPod({ namespace, name, app, node, owner, volume, annotations }: PodParts): RecordedObject {
    const labels = { ...labelsOf(app), "pod-template-hash": "6b7f9c8d54" };
    return recordedObject({
        apiVersion: "v1",
        kind: "Pod",
        namespace,
        name,
        labels,
        annotations: {
            "checksum/config": uidOf("config", namespace, app),
            "prometheus.io/path": "/metrics",
            "prometheus.io/port": "9090",
            "prometheus.io/scrape": "true",
            ...annotations,
        },
        owner,
        content: { spec: { ...podSpec(app, volume), nodeName: node, ...scheduled(owner.kind === "DaemonSet") } },
        status: podStatus(app, node, uidOf("container", namespace, name).replaceAll("-", "")),
    });
}

/** The labels that a chart gives an application. */
export function labelsOf(app: string): Record<string, string> {
    return { "app.kubernetes.io/name": app, "app.kubernetes.io/instance": app, "app.kubernetes.io/managed-by": "Helm" };
}

/** The part of a pod that is in its owner's template. */
export function podSpec(app: string, volume?: string): object {
    const environment = ["DATABASE_HOST", "DATABASE_NAME", "CACHE_URL", "LOG_LEVEL", "REGION", "OTEL_ENDPOINT"];
    const probe = { httpGet: { path: "/healthz", port: "http", scheme: "HTTP" }, timeoutSeconds: 1, periodSeconds: 10 };
    return {
        volumes: [
            { name: "config", configMap: { name: `${app}-config`, defaultMode: 420 } },
            ...(volume === undefined ? [] : [{ name: "data", persistentVolumeClaim: { claimName: volume } }]),
        ],
        containers: [
            {
                name: "app",
                image: `registry.example.com/platform/${app}:2.14.3`,
                args: ["serve", "--listen=:8080", "--metrics=:9090"],
                ports: [{ name: "http", containerPort: 8080, protocol: "TCP" }],
                env: [
                    ...environment.map((name) => ({ name, value: `${name.toLowerCase()}.${app}.svc.example.com` })),
                    { name: "PASSWORD", valueFrom: { secretKeyRef: { name: app, key: "password" } } },
                ],
                resources: { limits: { memory: "256Mi" }, requests: { cpu: "100m", memory: "256Mi" } },
                volumeMounts: [{ name: "config", readOnly: true, mountPath: "/etc/app" }],
                livenessProbe: { ...probe, successThreshold: 1, failureThreshold: 3 },
                readinessProbe: { ...probe, successThreshold: 1, failureThreshold: 3 },
                lifecycle: { preStop: { sleep: { seconds: 10 } } },
                terminationMessagePath: "/dev/termination-log",
                terminationMessagePolicy: "File",
                imagePullPolicy: "IfNotPresent",
                securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } },
            },
        ],
        restartPolicy: "Always",
        terminationGracePeriodSeconds: 30,
        dnsPolicy: "ClusterFirst",
        serviceAccountName: app,
        securityContext: { runAsNonRoot: true, runAsUser: 10001, seccompProfile: { type: "RuntimeDefault" } },
        schedulerName: "default-scheduler",
        topologySpreadConstraints: [
            {
                maxSkew: 1,
                topologyKey: "kubernetes.io/hostname",
                whenUnsatisfiable: "ScheduleAnyway",
                labelSelector: { matchLabels: labelsOf(app) },
            },
        ],
    };
}

function scheduled(everywhere: boolean): object {
    const short = ["not-ready", "unreachable"].map((name) => ({
        key: `node.kubernetes.io/${name}`,
        operator: "Exists",
        effect: "NoExecute",
        tolerationSeconds: 300,
    }));
    const tolerations = everywhere ? [{ operator: "Exists" }] : short;
    return { enableServiceLinks: true, preemptionPolicy: "PreemptLowerPriority", priority: 0, tolerations };
}

function podStatus(app: string, node: string, container: string): object {
    const conditions = ["PodReadyToStartContainers", "Initialized", "Ready", "ContainersReady", "PodScheduled"];
    const podIP = `10.244.${addressOf(node).split(".").at(-1)}.7`;
    return {
        phase: "Running",
        conditions: conditions.map((type) => ({
            type,
            status: "True",
            observedGeneration: 1,
            lastProbeTime: null,
            lastTransitionTime: SINCE,
        })),
        hostIP: addressOf(node),
        hostIPs: [{ ip: addressOf(node) }],
        podIP,
        podIPs: [{ ip: podIP }],
        startTime: SINCE,
        containerStatuses: [
            {
                name: "app",
                state: { running: { startedAt: SINCE } },
                lastState: {},
                ready: true,
                restartCount: 0,
                image: `registry.example.com/platform/${app}:2.14.3`,
                imageID: `registry.example.com/platform/${app}@sha256:${container}${container}`,
                containerID: `containerd://${container}${container}`,
                started: true,
            },
        ],
        qosClass: "Burstable",
    };
}
