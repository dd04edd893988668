import {
    RESTARTED_AT,
    type Deployment,
    type DeploymentCondition,
    type DeploymentSpec,
    type DeploymentStatus,
    type LimitedContainer,
    type TemplateSpec,
} from "../deployment";
import { count, countOrZero, dictionary, flag, many, message, one, onlyFor, text } from "./message";
import { numberOrText, quantity } from "./metadataMessage";
import { LABEL_SELECTOR, POD_FIELDS } from "./podMessage";

/* Numbers as in k8s.io/api's apps/v1/generated.proto and core/v1/generated.proto. */

const LIMITS = message({ limits: dictionary(1, quantity) });
const CONTAINER = message<LimitedContainer>({ resources: one(8, LIMITS), restartPolicy: text(24) });

const TEMPLATE_SPEC = message<TemplateSpec>({
    volumes: POD_FIELDS.volumes,
    containers: many(2, CONTAINER),
    nodeName: POD_FIELDS.nodeName,
    initContainers: many(20, CONTAINER),
    tolerations: POD_FIELDS.tolerations,
    overhead: POD_FIELDS.overhead,
    resources: one(40, LIMITS),
});
const TEMPLATE = message({
    metadata: one(1, message({ annotations: onlyFor([RESTARTED_AT], dictionary(12)) })),
    spec: one(2, TEMPLATE_SPEC),
});
const ROLLING_UPDATE = message({ maxUnavailable: numberOrText(1), maxSurge: numberOrText(2) });

const SPEC = message<DeploymentSpec>({
    replicas: countOrZero(1),
    selector: one(2, LABEL_SELECTOR),
    template: one(3, TEMPLATE),
    strategy: one(4, message({ type: text(1), rollingUpdate: one(2, ROLLING_UPDATE) })),
    paused: flag(7),
});

const CONDITION = message<DeploymentCondition>({ type: text(1), status: text(2), message: text(5) });

const STATUS = message<DeploymentStatus>({
    observedGeneration: count(1),
    replicas: count(2),
    updatedReplicas: count(3),
    availableReplicas: count(4),
    conditions: onlyFor(["ReplicaFailure"], many(6, CONDITION)),
});

/** What is read of a Deployment. */
export const DEPLOYMENT = message<Deployment>({
    metadata: one(1, message({ name: text(1), namespace: text(3), resourceVersion: text(6), generation: count(7) })),
    spec: one(2, SPEC),
    status: one(3, STATUS),
});
