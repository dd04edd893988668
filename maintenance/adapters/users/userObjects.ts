// The Kubernetes objects behind personal kubeconfigs. A user is a ServiceAccount with one role binding. Its tokens name
// the ServiceAccount's UID, so deleting it revokes them, even if the name is used again.

/** The namespace of the users' ServiceAccounts. */
export const USERS_NAMESPACE = "quorate-users";
/** Marks every object that `quorate users` manages, with the value "true". */
export const USERS_LABEL = "quorate.dev/users";
/** On a ServiceAccount: the user's name as it was given. */
export const NAME_ANNOTATION = "quorate.dev/user";
/** On a ServiceAccount: when its token expires. Missing if no token was issued. */
export const EXPIRY_ANNOTATION = "quorate.dev/expires";
/** On a ServiceAccount: the ID of the key that has signed its token. */
export const KEY_ANNOTATION = "quorate.dev/key-id";

/** The path of the users' namespace. */
export const NAMESPACE_PATH = `/api/v1/namespaces/${USERS_NAMESPACE}`;
/** The path of the users' ServiceAccounts. */
export const ACCOUNTS_PATH = `${NAMESPACE_PATH}/serviceaccounts`;

const RBAC = "rbac.authorization.k8s.io";
const labels = { [USERS_LABEL]: "true" };

/** An object as far as it is read here. */
export interface UserObject {
    readonly metadata: {
        readonly name: string;
        readonly namespace?: string | undefined;
        readonly labels?: Readonly<Record<string, string>> | undefined;
        readonly annotations?: Readonly<Record<string, string>> | undefined;
    };
}

/** A Role or a ClusterRole. */
export interface RoleRef {
    readonly kind: "Role" | "ClusterRole";
    readonly name: string;
}

/** A RoleBinding or a ClusterRoleBinding. */
export interface Binding extends UserObject {
    readonly roleRef: RoleRef;
    readonly subjects?: readonly { readonly kind: string; readonly name: string; readonly namespace?: string }[];
}

/** Whether `quorate users` manages this object. */
export function isUserObject({ metadata }: UserObject): boolean {
    return metadata.labels?.[USERS_LABEL] === "true";
}

/** The name under which the API server and its audit log know a ServiceAccount of ours. */
export function usernameOf(account: string): string {
    return `system:serviceaccount:${USERS_NAMESPACE}:${account}`;
}

/** The path of an RBAC resource, in a namespace or cluster-wide. */
export function rbacPath(resource: string, namespace?: string): string {
    return `/apis/${RBAC}/v1${namespace === undefined ? "" : `/namespaces/${namespace}`}/${resource}`;
}

/** The path of a namespace's RoleBindings; without one, of the ClusterRoleBindings. */
export function bindingsPath(namespace: string | undefined): string {
    return rbacPath(namespace === undefined ? "clusterrolebindings" : "rolebindings", namespace);
}

/** Whether a binding names this user. A RoleBinding's subjects default to its own namespace. */
export function bindsAccount({ metadata, subjects = [] }: Binding, account: string): boolean {
    return subjects.some(({ kind, name, namespace = metadata.namespace }) =>
        kind === "ServiceAccount"
            ? name === account && namespace === USERS_NAMESPACE
            : kind === "User" && name === usernameOf(account),
    );
}

/** The users' namespace. */
export const NAMESPACE_OBJECT = { apiVersion: "v1", kind: "Namespace", metadata: { name: USERS_NAMESPACE, labels } };

/** A pod in the users' namespace could mount any user's token. */
export const NO_PODS_QUOTA = {
    apiVersion: "v1",
    kind: "ResourceQuota",
    metadata: { name: "no-pods", labels },
    spec: { hard: { pods: "0" } },
};

/** A user's ServiceAccount. */
export function accountObject(account: string, user: string): object {
    return {
        apiVersion: "v1",
        kind: "ServiceAccount",
        metadata: { name: account, labels, annotations: { [NAME_ANNOTATION]: user } },
        automountServiceAccountToken: false,
    };
}

/** The binding of a user's role, in a namespace or cluster-wide. */
export function bindingObject(account: string, role: RoleRef, namespace: string | undefined): object {
    return {
        apiVersion: `${RBAC}/v1`,
        kind: namespace === undefined ? "ClusterRoleBinding" : "RoleBinding",
        metadata: { name: `${USERS_NAMESPACE}:${account}`, labels },
        roleRef: { apiGroup: RBAC, ...role },
        subjects: [{ kind: "ServiceAccount", name: account, namespace: USERS_NAMESPACE }],
    };
}
