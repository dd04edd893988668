import type { V1ValidatingWebhook, V1ValidatingWebhookConfiguration } from "@kubernetes/client-node";
import { errorLine } from "../../base/errors";
import { createBody, patchBody, retryOnConflict } from "./client/apiRequests";
import type { ApiCaller } from "./client/apiCaller";
import { listPages } from "./client/freshReads";

// A webhook that fails closed on Nodes blocks the uncordon, and kubelet's registration, that its own pods need to start.
// One that also matches Leases keeps the scheduler from running. No webhook is called for a webhook configuration.

/** The match condition that a webhook has while Nodes and Leases are exempt from it. Pods are never exempt. */
const EXEMPTION = {
    name: "quorate.dev/start",
    expression:
        "!(request.resource.group + '/' + request.resource.resource in ['/nodes', 'coordination.k8s.io/leases'])",
};

const COLLECTIONS = ["mutating", "validating"].map(
    (kind) => `/apis/admissionregistration.k8s.io/v1/${kind}webhookconfigurations`,
);
const DRY_RUN = { dryRun: "All" };

/** Exempts Nodes and Leases from each webhook that fails a dry run on this node because it cannot be called. Returns their names. */
export async function exemptFromWebhooks(api: ApiCaller, node: string): Promise<string[]> {
    const update = { path: `/api/v1/nodes/${encodeURIComponent(node)}`, object: { spec: { unschedulable: false } } };
    const creation = { path: "/api/v1/nodes", object: { apiVersion: "v1", kind: "Node", metadata: { name: node } } };
    const errors = await Promise.all([
        patchBody(api, "merge", { ...update, query: DRY_RUN }).then(() => "", errorLine),
        createBody(api, { ...creation, query: DRY_RUN }).then(() => "", errorLine),
    ]);
    const names = new Set(errors.flatMap((text) => /failed calling webhook "([^"]+)"/.exec(text)?.[1] ?? []));
    if (names.size > 0) await setExemptions(api, (webhook) => isExempt(webhook) || names.has(webhook.name));
    return [...names];
}

/** Removes every exemption. */
export function restoreWebhooks(api: ApiCaller): Promise<void> {
    return setExemptions(api, () => false);
}

function isExempt({ matchConditions = [] }: V1ValidatingWebhook): boolean {
    return matchConditions.some(({ name }) => name === EXEMPTION.name);
}

function setExemptions(api: ApiCaller, isWanted: (webhook: V1ValidatingWebhook) => boolean): Promise<void> {
    const changed = (webhook: V1ValidatingWebhook) => {
        const others = (webhook.matchConditions ?? []).filter(({ name }) => name !== EXEMPTION.name);
        return { ...webhook, matchConditions: isWanted(webhook) ? [...others, EXEMPTION] : others };
    };
    return retryOnConflict(async () => {
        for (const path of COLLECTIONS) {
            const configurations = await listPages<V1ValidatingWebhookConfiguration>(api, { path });
            for (const { metadata: { name = "", resourceVersion } = {}, webhooks = [] } of configurations) {
                if (webhooks.every((webhook) => isExempt(webhook) === isWanted(webhook))) continue;
                const object = { metadata: { resourceVersion }, webhooks: webhooks.map(changed) };
                await patchBody(api, "merge", { path: `${path}/${encodeURIComponent(name)}`, query: {}, object });
            }
        }
    });
}
