import type { V1LabelSelector, V1NodeSelector } from "@kubernetes/client-node";
import type {
    Container,
    Pod,
    PodAffinityTerm,
    PodCondition,
    PodSpec,
    PodStatus,
    SpreadConstraint,
    Volume,
} from "../pod";
import {
    alike,
    count,
    countOrZero,
    dictionary,
    flag,
    many,
    message,
    one,
    onlyFor,
    text,
    texts,
    type Fields,
    type Message,
} from "./message";
import { METADATA, quantity } from "./metadataMessage";

/* Numbers as in k8s.io/api's core/v1/generated.proto. */

const REQUESTS = message({ requests: dictionary(2, quantity) });
const CONTAINER = message<Container>({
    ports: many(6, message({ hostPort: count(2), containerPort: count(3) })),
    resources: one(8, REQUESTS),
    restartPolicy: text(24),
});

type VolumeSource = Omit<Volume, "name">;
const VOLUME_SOURCE = message<VolumeSource>({
    persistentVolumeClaim: one(10, message({ claimName: text(1) })),
    ephemeral: one(29, message({})),
});
const VOLUME_PARTS = message<{ readonly name: string; readonly source: VolumeSource }>({
    name: text(1),
    source: one(2, VOLUME_SOURCE),
});
/** In JSON its source is not a part of its own. */
const VOLUME: Message<Volume> = (reader, end) => {
    const { name, source } = VOLUME_PARTS(reader, end);
    return { name, ...source };
};
const isOfClaim = ({ persistentVolumeClaim, ephemeral }: Volume) => (persistentVolumeClaim ?? ephemeral) !== undefined;

const REQUIREMENT = message({ key: text(1), operator: text(2), values: texts(3) });
const NODE_SELECTOR = message<V1NodeSelector>({
    nodeSelectorTerms: many(1, message({ matchExpressions: many(1, REQUIREMENT), matchFields: many(2, REQUIREMENT) })),
});
const NODE_AFFINITY = message({ requiredDuringSchedulingIgnoredDuringExecution: one(1, NODE_SELECTOR) });

/** In k8s.io/apimachinery's pkg/apis/meta/v1/generated.proto; its requirements have the fields of a node's. */
export const LABEL_SELECTOR = message<V1LabelSelector>({
    matchLabels: dictionary(1),
    matchExpressions: many(2, REQUIREMENT),
});
const POD_AFFINITY_TERM = message<PodAffinityTerm>({
    labelSelector: one(1, LABEL_SELECTOR),
    namespaces: texts(2),
    topologyKey: text(3),
    namespaceSelector: one(4, LABEL_SELECTOR),
});
const POD_ANTI_AFFINITY = message({ requiredDuringSchedulingIgnoredDuringExecution: many(1, POD_AFFINITY_TERM) });
const SPREAD_CONSTRAINT = message<SpreadConstraint>({
    maxSkew: count(1),
    topologyKey: text(2),
    whenUnsatisfiable: text(3),
    labelSelector: one(4, LABEL_SELECTOR),
    nodeTaintsPolicy: text(7),
});

/** What is read of what a pod is to be. */
export const POD_FIELDS: Fields<PodSpec> = {
    volumes: many(1, VOLUME, isOfClaim),
    containers: alike(many(2, CONTAINER)),
    terminationGracePeriodSeconds: countOrZero(4),
    nodeSelector: alike(dictionary(7)),
    nodeName: text(10),
    hostNetwork: flag(11),
    affinity: one(18, message({ nodeAffinity: one(1, NODE_AFFINITY), podAntiAffinity: one(3, POD_ANTI_AFFINITY) })),
    initContainers: alike(many(20, CONTAINER)),
    tolerations: alike(many(22, message({ key: text(1), operator: text(2), value: text(3), effect: text(4) }))),
    overhead: dictionary(32, quantity),
    topologySpreadConstraints: alike(many(33, SPREAD_CONSTRAINT)),
    resources: one(40, REQUESTS),
};

const CONDITION = message<PodCondition>({ type: text(1), status: text(2) });

const STATUS = message<PodStatus>({
    phase: text(1),
    conditions: onlyFor(["Ready"], many(2, CONDITION)),
    reason: text(4),
    startTime: one(7, message({})),
    containerStatuses: many(8, message({ containerID: text(8) })),
});

/** What is read of a pod. */
export const POD = message<Pod>({
    metadata: one(1, METADATA),
    spec: one(2, message(POD_FIELDS)),
    status: one(3, STATUS),
});
