import { ApiError } from "../../ports/apiErrors";
import type { ApiCaller } from "../kubernetes/client/apiCaller";
import { readBody } from "../kubernetes/client/apiRequests";
import { listPages } from "../kubernetes/client/freshReads";
import {
    ACCOUNTS_PATH,
    type Binding,
    bindsAccount,
    EXPIRY_ANNOTATION,
    isUserObject,
    KEY_ANNOTATION,
    NAME_ANNOTATION,
    rbacPath,
    usernameOf,
    type UserObject,
} from "./userObjects";

/** A role that a user has. */
export interface UserRole {
    readonly role: string;
    /** Missing if the role is cluster-wide. */
    readonly namespace?: string;
}

/** The holder of a personal kubeconfig. */
export interface User {
    readonly name: string;
    /** The name in the audit log. */
    readonly username: string;
    /** From every binding that names the user, including those that quorate has not created. */
    readonly roles: readonly UserRole[];
    /** In ISO 8601. Missing if `quorate users add` was interrupted before it got a token. */
    readonly expires?: string;
    /** The key that has signed the token is retired, so the token is rejected. */
    readonly keyRetired?: true;
}

/** Every user, by name, including those whose token has expired. */
export async function listUsers(api: ApiCaller): Promise<User[]> {
    const [accounts, bindings, keys] = await Promise.all([
        listPages<UserObject>(api, { path: ACCOUNTS_PATH }),
        listBindings(api),
        trustedKeys(api),
    ]);
    return accounts.filter(isUserObject).map((account) => {
        const { name, annotations } = account.metadata;
        const expires = annotations?.[EXPIRY_ANNOTATION];
        const key = annotations?.[KEY_ANNOTATION];
        return {
            name: ownerOf(account),
            username: usernameOf(name),
            roles: bindings.filter((binding) => bindsAccount(binding, name)).map(roleOf),
            ...(expires !== undefined && { expires }),
            ...(key !== undefined && keys?.includes(key) === false && { keyRetired: true }),
        };
    });
}

/** The IDs of the keys whose tokens the API accepts; undefined if it does not publish them to this user. */
async function trustedKeys(api: ApiCaller): Promise<string[] | undefined> {
    try {
        const body = await readBody(api, { path: "/openid/v1/jwks", accept: "application/jwk-set+json" });
        return (JSON.parse(body.toString()) as { keys: { kid: string }[] }).keys.map(({ kid }) => kid);
    } catch (error) {
        if (error instanceof ApiError) return undefined;
        throw error;
    }
}

/** Every ClusterRoleBinding and RoleBinding. */
export async function listBindings(api: ApiCaller): Promise<Binding[]> {
    const paths = [rbacPath("clusterrolebindings"), rbacPath("rolebindings")];
    return (await Promise.all(paths.map((path) => listPages<Binding>(api, { path })))).flat();
}

/** The user that a ServiceAccount stands for. */
export function ownerOf({ metadata }: UserObject): string {
    return metadata.annotations?.[NAME_ANNOTATION] ?? metadata.name;
}

/** The role that a binding grants. */
export function roleOf({ metadata: { namespace }, roleRef }: Binding): UserRole {
    return { role: roleRef.name, ...(namespace !== undefined && { namespace }) };
}
