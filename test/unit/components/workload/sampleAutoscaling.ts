import type { types } from "@pulumi/kubernetes";

const selector = {
    matchLabels: { queue: "orders" },
    matchExpressions: [{ key: "region", operator: "NotIn", values: ["north"] }],
};

/** One metric of each type. */
export const METRICS: types.input.autoscaling.v2.MetricSpec[] = [
    { type: "Resource", resource: { name: "memory", target: { type: "Utilization", averageUtilization: 80 } } },
    {
        type: "ContainerResource",
        containerResource: { name: "cpu", container: "shop", target: { type: "AverageValue", averageValue: "300m" } },
    },
    {
        type: "Pods",
        pods: { metric: { name: "requests_per_second" }, target: { type: "AverageValue", averageValue: "50" } },
    },
    {
        type: "Object",
        object: {
            describedObject: { apiVersion: "networking.k8s.io/v1", kind: "Ingress", name: "shop" },
            metric: { name: "connections" },
            target: { type: "Value", value: "2k" },
        },
    },
    { type: "External", external: { metric: { name: "backlog", selector }, target: { type: "Value", value: "30" } } },
];

export const BEHAVIOR: types.input.autoscaling.v2.HorizontalPodAutoscalerBehavior = {
    scaleUp: {
        stabilizationWindowSeconds: 0,
        selectPolicy: "Max",
        policies: [{ type: "Percent", value: 100, periodSeconds: 15 }],
    },
    scaleDown: {
        stabilizationWindowSeconds: 600,
        selectPolicy: "Min",
        policies: [{ type: "Pods", value: 1, periodSeconds: 60 }],
    },
};
