import { Duration } from "../../../model/duration";
import { attempt } from "../../../model/attempt";
import { errorLine, RefusedError } from "../../base/errors";
import { accountName } from "../../base/userName";
import { ApiError, CONFLICT, NoAnswerError, orUndefined } from "../../ports/apiErrors";
import type { ApiCaller } from "../kubernetes/client/apiCaller";
import { createBody, patchBody, readJson, writeJson } from "../kubernetes/client/apiRequests";
import { signingKeyOf } from "../kubernetes/client/serviceAccountToken";
import { listBindings, ownerOf, type UserRole } from "./listUsers";
import { deleteUser, readAccount, type UserBindings } from "./revokeUser";
import {
    accountObject,
    ACCOUNTS_PATH,
    bindingObject,
    bindingsPath,
    EXPIRY_ANNOTATION,
    isUserObject,
    KEY_ANNOTATION,
    NAMESPACE_OBJECT,
    NAMESPACE_PATH,
    NO_PODS_QUOTA,
    rbacPath,
    type RoleRef,
    usernameOf,
    USERS_LABEL,
    USERS_NAMESPACE,
    type UserObject,
} from "./userObjects";

/** What a personal kubeconfig allows, and for how long. */
export interface UserRequest extends UserRole {
    readonly user: string;
    readonly lifetime: Duration;
}

/** Sends a request with this token as its only credential. @throws if that fails */
type TokenTrial = (token: string) => Promise<unknown>;

/** The shortest lifetime that the API grants. */
const TRIAL_LIFETIME = Duration.seconds(600);

/** A new token, and the bindings that named its user before. */
export interface IssuedToken extends UserBindings {
    readonly token: string;
    /** As the API server has set it, which may be earlier than requested. */
    readonly expires: Date;
    /** Whether the user existed, and its earlier token is revoked. */
    readonly isReplacement: boolean;
}

/**
 * Creates a user with exactly this role, and returns its only valid token. An existing user is deleted first, so an
 * earlier token never gets the new role, nor the new token an earlier role. The role is bound last: an interrupted call
 * leaves no more access than there was, and can be repeated.
 * @param tryToken sends one request as the user will
 * @throws RefusedError before any user has changed
 */
export async function addUser(api: ApiCaller, request: UserRequest, tryToken: TokenTrial): Promise<IssuedToken> {
    const { user, namespace, lifetime } = request;
    const account = accountName(user);
    const hasNamespace = await checkUsersNamespace(api);
    const isReplacement = await checkAccount(api, account, user);
    if (isReplacement) await refuseOwnAccount(api, account, user);
    const binding = {
        path: bindingsPath(namespace),
        object: bindingObject(account, await findRole(api, request), namespace),
    };
    // Find out now if these credentials may not bind the role or list bindings, while an existing user still has access.
    await createBody(api, { ...binding, query: { dryRun: "All" } }).catch(unlessExisting);
    await listBindings(api);
    // An existing user keeps the earlier kubeconfig unless a new one would work.
    if (isReplacement) await tryToken((await requestToken(api, account, TRIAL_LIFETIME)).token).catch(refuseToken);

    if (!hasNamespace) await createBody(api, { path: "/api/v1/namespaces", object: NAMESPACE_OBJECT });
    await patchBody(api, "apply", {
        path: `${NAMESPACE_PATH}/resourcequotas/${NO_PODS_QUOTA.metadata.name}`,
        query: { fieldManager: "quorate", force: "true" },
        object: NO_PODS_QUOTA,
    });
    const earlier = await deleteUser(api, account);
    await createBody(api, { path: ACCOUNTS_PATH, object: accountObject(account, user) });
    const { token, expires } = await requestToken(api, account, lifetime);
    if (!isReplacement)
        await tryToken(token).catch(async (error: unknown) => {
            await deleteUser(api, account);
            refuseToken(error);
        });
    const annotations = { [EXPIRY_ANNOTATION]: expires.toISOString(), [KEY_ANNOTATION]: signingKeyOf(token) };
    await patchBody(api, "merge", { path: `${ACCOUNTS_PATH}/${account}`, object: { metadata: { annotations } } });
    await createBody(api, binding);
    return { ...earlier, token, expires, isReplacement };
}

/** Does not quote a response, in which a proxy may repeat the token. */
function refuseToken(error: unknown): never {
    const last = error instanceof NoAnswerError ? error.cause : error;
    const result = last instanceof ApiError ? `got status ${last.code}` : `failed: ${errorLine(last)}`;
    const next =
        "a management proxy, such as Rancher's, accepts only its own tokens, so pass --kubeconfig with the cluster's own admin.conf";
    throw new RefusedError("users add", [`a request with a new token ${result}`], `no user was changed; ${next}`);
}

function unlessExisting(error: unknown): void {
    if (!(error instanceof ApiError && error.code === CONFLICT && !error.isDenial)) throw error;
}

function refusal(reason: string, next: string): RefusedError {
    return new RefusedError("users add", [reason], `nothing was changed; ${next}`);
}

/** Returns whether the namespace exists. Its writers can act as any user, and its quota would stop their pods. */
async function checkUsersNamespace(api: ApiCaller): Promise<boolean> {
    const found = await orUndefined(readJson<UserObject>(api, NAMESPACE_PATH));
    if (found === undefined || isUserObject(found)) return found !== undefined;
    throw refusal(
        `the namespace ${USERS_NAMESPACE} exists, but quorate has not created it`,
        `if it needs no pods and only administrators can write to it, run \`kubectl label namespace ${USERS_NAMESPACE} ${USERS_LABEL}=true\``,
    );
}

/** Returns whether the user exists. Different names, such as `a_b` and `a+b`, can share a ServiceAccount's name. */
async function checkAccount(api: ApiCaller, account: string, user: string): Promise<boolean> {
    const found = await readAccount(api, account);
    if (found === undefined) return false;
    if (isUserObject(found) && ownerOf(found) === user) return true;
    const owner = isUserObject(found) ? `the user ${ownerOf(found)}` : "another tool";
    throw refusal(`the ServiceAccount ${USERS_NAMESPACE}/${account} belongs to ${owner}`, "choose another name");
}

/** A user who deleted their own ServiceAccount could not create the next one. */
async function refuseOwnAccount(api: ApiCaller, account: string, user: string): Promise<void> {
    const review = await orUndefined(
        writeJson<{ readonly status?: { readonly userInfo?: { readonly username?: string } } }>(api, "POST", {
            path: "/apis/authentication.k8s.io/v1/selfsubjectreviews",
            object: { apiVersion: "authentication.k8s.io/v1", kind: "SelfSubjectReview" },
        }),
    );
    if (review?.status?.userInfo?.username !== usernameOf(account)) return;
    throw refusal(
        `you are using the kubeconfig of ${user}, which would be revoked before the new one is issued`,
        "use another administrator's kubeconfig, or add yourself under another name and then revoke this one",
    );
}

/** Kubernetes accepts a binding to a missing role, which takes effect when anyone creates a role of that name. */
async function findRole(api: ApiCaller, { role: name, namespace }: UserRole): Promise<RoleRef> {
    const exists = async (path: string) => (await orUndefined(readJson(api, path))) !== undefined;
    const hasRole = (path: string) => exists(`${path}/${encodeURIComponent(name)}`);
    if (namespace === USERS_NAMESPACE)
        throw refusal(`a role in ${USERS_NAMESPACE} could act as any user`, "choose another namespace");
    if (namespace !== undefined && !(await exists(`/api/v1/namespaces/${namespace}`)))
        throw refusal(`there is no namespace ${namespace}`, `create it with \`kubectl create namespace ${namespace}\``);
    if (await hasRole(rbacPath("clusterroles"))) return { kind: "ClusterRole", name };
    if (namespace !== undefined && (await hasRole(rbacPath("roles", namespace)))) return { kind: "Role", name };
    throw refusal(
        `there is no ClusterRole ${name}${namespace === undefined ? "" : `, and no such Role in ${namespace}`}`,
        "pass view, edit, admin, cluster-admin, or another name from `kubectl get clusterroles`",
    );
}

interface TokenResponse {
    readonly status?: { readonly token?: string; readonly expirationTimestamp?: string };
}

/** No error quotes the response, as that of `JSON.parse` would. */
async function requestToken(
    api: ApiCaller,
    account: string,
    lifetime: Duration,
): Promise<Pick<IssuedToken, "token" | "expires">> {
    const spec = { expirationSeconds: lifetime.wholeSeconds };
    const object = { apiVersion: "authentication.k8s.io/v1", kind: "TokenRequest", spec };
    const body = await createBody(api, { path: `${ACCOUNTS_PATH}/${account}/token`, object });
    const status = attempt(() => (JSON.parse(body.toString()) as TokenResponse).status);
    const { token, expirationTimestamp = "" } = status ?? {};
    if (token && Date.parse(expirationTimestamp)) return { token, expires: new Date(expirationTimestamp) };
    throw new Error("the API server's response to a token request has no token; run the command again");
}
