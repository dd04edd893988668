/** Everything that is read of a Deployment's `spec`. */
export const DEPLOYMENT_SPEC = {
    replicas: 3,
    selector: { matchLabels: { app: "web" } },
    template: {
        metadata: { annotations: { "kubectl.kubernetes.io/restartedAt": "2026-12-01T10:02:11Z" } },
        spec: {
            volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }],
            containers: [{ resources: { limits: { cpu: "100m", memory: "1Gi" } } }],
            initContainers: [{ restartPolicy: "Always", resources: { limits: { cpu: "10m" } } }],
            nodeName: "w1",
            tolerations: [{ operator: "Exists" }],
            overhead: { memory: "120Mi" },
            resources: { limits: { cpu: "2" } },
        },
    },
    strategy: { type: "RollingUpdate", rollingUpdate: { maxUnavailable: 0, maxSurge: "50%" } },
    paused: true,
};

/** The same of its `status`. */
export const DEPLOYMENT_STATUS = {
    observedGeneration: 1,
    replicas: 5,
    updatedReplicas: 2,
    availableReplicas: 3,
    conditions: [{ type: "ReplicaFailure", status: "True", message: "exceeded quota" }],
};
