import type { V1Deployment } from "@kubernetes/client-node";

/** What `kubectl rollout restart` sets on the pod template. */
export const RESTARTED_AT = "kubectl.kubernetes.io/restartedAt";

/** When the Deployment was last restarted; undefined if never. */
export function restartedAt({ spec }: V1Deployment): string | undefined {
    return spec?.template?.metadata?.annotations?.[RESTARTED_AT];
}
