import type { V1Pod } from "@kubernetes/client-node";
import { PROBE_LABEL, isProbePod } from "../../drain/objects/podView";

/** kubelet stops a pod that a failed check or a killed run has left. */
const LIFETIME_SECONDS = 3600;

/**
 * A pod that runs on a cordoned node, and meets the restricted Pod Security Standard. Only its sandbox is used, which gets its
 * network even if the node lacks the image.
 */
export function probePod(name: string, label: string, nodeName: string, image: string): V1Pod {
    return {
        metadata: {
            name,
            // A service mesh's proxy would accept the connections itself.
            labels: { [PROBE_LABEL]: label, "sidecar.istio.io/inject": "false", "istio.io/dataplane-mode": "none" },
            annotations: { "linkerd.io/inject": "disabled" },
        },
        spec: {
            nodeName,
            tolerations: [{ operator: "Exists" }],
            activeDeadlineSeconds: LIFETIME_SECONDS,
            terminationGracePeriodSeconds: 0,
            automountServiceAccountToken: false,
            enableServiceLinks: false,
            securityContext: { runAsNonRoot: true, runAsUser: 65535, seccompProfile: { type: "RuntimeDefault" } },
            containers: [
                {
                    name: "pause",
                    image,
                    imagePullPolicy: "Never",
                    // A ResourceQuota may require both requests and limits, and a full node admits only a pod that
                    // requests nothing.
                    resources: { requests: { cpu: "0", memory: "0" }, limits: { cpu: "500m", memory: "64Mi" } },
                    securityContext: {
                        allowPrivilegeEscalation: false,
                        readOnlyRootFilesystem: true,
                        capabilities: { drop: ["ALL"] },
                    },
                },
            ],
        },
    };
}

/** Whether probes can be sent from the pod's network namespace. In another runtime's sandbox, the host's kernel may get no reply. */
export function canProbeFrom({ metadata, spec, status }: V1Pod): boolean {
    const isRunning =
        status?.phase === "Running" || (status?.phase === "Pending" && isProbePod({ metadata: metadata ?? {} }));
    return (
        isRunning &&
        Boolean(status.podIP) &&
        !spec?.hostNetwork &&
        !spec?.runtimeClassName &&
        !metadata?.deletionTimestamp
    );
}
