import { RefusedError } from "../../base/errors";
import { accountName } from "../../base/userName";
import { orUndefined } from "../../ports/apiErrors";
import type { ApiCaller } from "../kubernetes/client/apiCaller";
import { readJson, writeJson } from "../kubernetes/client/apiRequests";
import { listBindings, ownerOf } from "./listUsers";
import { ACCOUNTS_PATH, type Binding, bindingsPath, bindsAccount, isUserObject, type UserObject } from "./userObjects";

/** The bindings that name a user. */
export interface UserBindings {
    readonly managed: readonly Binding[];
    /** Created by another tool. They are never deleted, and apply to any later user of that name. */
    readonly external: readonly Binding[];
}

/** The ServiceAccount of this name in the users' namespace, if there is one. */
export function readAccount(api: ApiCaller, account: string): Promise<UserObject | undefined> {
    return orUndefined(readJson<UserObject>(api, `${ACCOUNTS_PATH}/${account}`));
}

/**
 * Revokes a user's tokens, and deletes the user's binding. A second call finishes an interrupted one.
 * @param user the user's name, or that of its ServiceAccount
 * @returns the bindings that named the user
 * @throws RefusedError if there is no such user, so that a typing error does not pass for a revocation
 */
export async function revokeUser(api: ApiCaller, user: string): Promise<UserBindings> {
    const account = accountName(user);
    const found = await readAccount(api, account);
    const unknown = new RefusedError(
        "users revoke",
        [`there is no user ${user}`],
        "nothing was revoked; `quorate users list` prints all names",
    );
    if (found !== undefined && !(isUserObject(found) && [account, ownerOf(found)].includes(user))) throw unknown;
    const bindings = await deleteUser(api, account);
    if (found === undefined && bindings.managed.length === 0) throw unknown;
    return bindings;
}

/** Deletes the ServiceAccount first, so that its tokens are invalid whatever fails afterwards. */
export async function deleteUser(api: ApiCaller, account: string): Promise<UserBindings> {
    const remove = (path: string) => orUndefined(writeJson(api, "DELETE", { path }, { isAdmitted: true }));
    await remove(`${ACCOUNTS_PATH}/${account}`);
    const bindings = (await listBindings(api)).filter((binding) => bindsAccount(binding, account));
    const managed = bindings.filter(isUserObject);
    for (const { metadata } of managed)
        await remove(`${bindingsPath(metadata.namespace)}/${encodeURIComponent(metadata.name)}`);
    return { managed, external: bindings.filter((binding) => !isUserObject(binding)) };
}
