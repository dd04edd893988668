import type { types } from "@pulumi/kubernetes";
import { DRAIN_LABEL, STORAGE_FIRST } from "../../model/drainLabel";
import { disruptionBudget, mostReplicas } from "./disruptionBudget";
import { metadataOf, selectorOf } from "./labels";
import { clientService, servicePortOf } from "./ports";
import { ownPriorityClass } from "./priority";
import { ownServiceAccount, replicatedPod } from "./replicatedPod";
import { rolloutMetadata } from "./slowStart";
import type { StatefulWorkload } from "./statefulArgs";

/** The Kubernetes manifests of a stateful workload. Optional ones are undefined unless requested. */
export function statefulObjects(args: StatefulWorkload) {
    return {
        serviceAccount: ownServiceAccount(args),
        priorityClass: ownPriorityClass(args),
        budget: disruptionBudget(args),
        peers: peers(args),
        service: clientService(args),
        statefulSet: statefulSet(args),
    };
}

const peersName = (name: string) => `${name}-peers`;

/** The headless Service. It also publishes unready pods, because many applications need their peers to become ready. */
function peers(args: StatefulWorkload) {
    return {
        metadata: { ...metadataOf(args), name: peersName(args.name) },
        spec: {
            clusterIP: "None",
            publishNotReadyAddresses: true,
            selector: selectorOf(args.name),
            ...(args.ports && { ports: args.ports.map(servicePortOf) }),
        },
    } satisfies types.input.core.v1.Service;
}

/** No revision labels: pods are bound to the nodes of their volumes, whichever revision they have. */
function statefulSet(args: StatefulWorkload) {
    return {
        metadata: rolloutMetadata(args, mostReplicas(args)),
        spec: {
            replicas: mostReplicas(args),
            serviceName: peersName(args.name),
            podManagementPolicy: args.podManagement,
            updateStrategy: { type: "RollingUpdate" },
            minReadySeconds: args.minReady.wholeSeconds,
            persistentVolumeClaimRetentionPolicy: { whenDeleted: "Retain", whenScaled: "Retain" },
            selector: { matchLabels: selectorOf(args.name) },
            template: replicatedPod(args, {
                revisionLabels: [],
                labels: { [DRAIN_LABEL]: STORAGE_FIRST },
                volumeMounts: args.volumes.map(({ name, mountPath }) => ({ name, mountPath })),
            }),
            volumeClaimTemplates: args.volumes.map(claimTemplate),
        },
    } satisfies types.input.apps.v1.StatefulSet;
}

function claimTemplate({ name, size, storageClass, accessMode }: StatefulWorkload["volumes"][number]) {
    return {
        metadata: { name },
        spec: {
            accessModes: [accessMode],
            ...(storageClass !== undefined && { storageClassName: storageClass }),
            resources: { requests: { storage: size } },
        },
    };
}
