import { NAME_ANNOTATION, USERS_NAMESPACE } from "../../adapters/users/userObjects";
import { errorLine } from "../../base/errors";
import { qualifiedName } from "../../drain/objects/podView";
import type { ClusterPorts } from "../../ports/clusterPorts";
import type { Pass } from "./settings";

/** A line of the plan. Without names and without `none`, it is left out. */
async function line(heading: string, found: Promise<readonly string[]>, none?: string): Promise<string[]> {
    const text = await found.then(
        (names) => (names.length > 0 ? names.join(", ") : none),
        (error: unknown) => `not checked (${errorLine(error)})`,
    );
    return text === undefined ? [] : [`${heading}: ${text}`];
}

/** What a rotation affects besides the hosts, and what would block it, for the plans that ask for consent. */
export async function dependentLines({ reads, rotation }: ClusterPorts, { stage, scope }: Pass): Promise<string[]> {
    if (stage !== "trust" && stage !== "retire") return [];
    const blockers = line("Updates of Secrets, which --finish needs, are blocked by", rotation.secretBlockers());
    if (scope !== "all") return blockers;
    const secrets = reads.listMetadata("v1/secrets", { fields: { type: "kubernetes.io/service-account-token" } });
    const users = reads.listMetadata("v1/serviceaccounts", { namespace: USERS_NAMESPACE });
    const managed = stage === "trust" ? (["namespaces", "persistentvolumeclaims"] as const) : [];
    const lines = await Promise.all([
        ...managed.map((resource) => line(`Pulumi manages these ${resource}`, rotation.pulumiObjects(resource))),
        line(
            "Token Secrets whose copies outside the cluster stop working at --finish",
            secrets.then((found) => found.map(qualifiedName)),
        ),
        line(
            "Users who need `quorate users add` again after the switch",
            users.then((found) => found.flatMap(({ metadata }) => metadata?.annotations?.[NAME_ANNOTATION] ?? [])),
        ),
        line(
            "Other clients of etcd, which need the new etcd/ca.crt and a new certificate before --finish",
            rotation.etcdClients(),
            "none is connected now, but a backup job may be one",
        ),
        blockers,
    ]);
    return lines.flat();
}
