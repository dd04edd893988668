import { Duration } from "../../../model/duration";
import { readBody } from "../../adapters/kubernetes/client/apiRequests";
import { readKubeconfig } from "../../adapters/kubernetes/client/kubeconfig";
import { addUser } from "../../adapters/users/addUser";
import { listUsers, roleOf, type User, type UserRole } from "../../adapters/users/listUsers";
import { clusterEntry, personalKubeconfig } from "../../adapters/users/personalKubeconfig";
import { revokeUser, type UserBindings } from "../../adapters/users/revokeUser";
import { type Io, makeOutputPrivate } from "../../base/io";
import { oneLine } from "../../base/printable";
import { verbatim } from "../../base/verbatim";
import type { Paint } from "../../report/paint";
import { plainTable } from "../../report/plainTable";
import { withClusterApi } from "../clusterApi";
import { type ClusterOptions, dataFormat } from "../options/commonOptions";
import { printResult } from "../printResult";
import { usageError } from "../usageError";

/** Options of `quorate users add`. */
export interface AddUserOptions extends ClusterOptions {
    readonly role: string;
    readonly namespace?: string;
    readonly expires: Duration;
}

/** `quorate users list -o json` */
export interface UserList {
    readonly users: readonly User[];
}

/** `quorate users revoke -o json` */
export interface RevokedUser {
    readonly revoked: string;
}

/** A smaller difference from the requested expiry may be due to this machine's clock. */
const CLOCK_SKEW = Duration.seconds(300);

/** Prints a personal kubeconfig. Nothing else contains its token. @throws ConfigError, RefusedError */
export function runAddUser(user: string, options: AddUserOptions, io: Io): Promise<void> {
    const { role, namespace, expires: lifetime } = options;
    if (namespace === undefined && (role === "edit" || role === "admin")) {
        const message = `with ${role} in kube-system, ${user} could become an administrator; add --namespace, or choose cluster-admin`;
        throw usageError("--role", message);
    }
    const grant = { user, role, ...(namespace !== undefined && { namespace }) };
    return withClusterApi(options, io, async (api) => {
        const cluster = clusterEntry(api.access, api.inventory);
        makeOutputPrivate(io, "users add");
        const wanted = Date.now() + lifetime.milliseconds;
        const kubeconfig = (token: string) =>
            personalKubeconfig(cluster, { ...grant, token }, dataFormat(options) === "json");
        const issued = await addUser(api, { ...grant, lifetime }, (token) => {
            const own = readKubeconfig({ subject: "the new kubeconfig", text: kubeconfig(token) }, io.environment);
            const { server, serverName, dial } = api.access;
            return readBody(api.withAccess({ ...own, server, serverName, dial }), { path: "/api" });
        });
        const { token, expires } = issued;
        io.stdout.write(kubeconfig(token));
        io.stderr.write(`quorate: ${user} has the role ${roleText(grant)} until ${timeText(expires.toISOString())}\n`);
        if (issued.isReplacement) {
            const roles = issued.managed.map((binding) => ` (${roleText(roleOf(binding))})`).join("");
            io.stderr.write(`quorate: the user's earlier kubeconfig${roles} is revoked\n`);
        }
        if (expires.getTime() < wanted - CLOCK_SKEW.milliseconds)
            io.stderr.write(
                "quorate: warning: that is earlier than --expires, because the API server has a shorter --service-account-max-token-expiration\n",
            );
        warnOfExternal(issued, `also gives ${user}`, io);
    });
}

/** Prints every user. @throws ConfigError */
export async function runListUsers(options: ClusterOptions, io: Io): Promise<void> {
    const list: UserList = { users: await withClusterApi(options, io, listUsers) };
    printResult(io, options, list, (paint) => userTable(list, paint));
}

/** Revokes a user's kubeconfig. @throws ConfigError, RefusedError */
export async function runRevokeUser(user: string, options: ClusterOptions, io: Io): Promise<void> {
    const bindings = await withClusterApi(options, io, (api) => revokeUser(api, user));
    const result: RevokedUser = { revoked: user };
    printResult(io, options, result, () => `Revoked ${user}. API servers reject the token within ten seconds.`);
    warnOfExternal(bindings, `would give a later user ${user}`, io);
}

function warnOfExternal({ external }: UserBindings, effect: string, { stderr }: Io): void {
    for (const binding of external) {
        const { name, namespace } = binding.metadata;
        const kind = namespace === undefined ? "ClusterRoleBinding" : "RoleBinding";
        stderr.write(
            `quorate: warning: the ${kind} ${verbatim(oneLine(name))}, which quorate does not manage, ${effect} the role ${roleText(roleOf(binding))}\n`,
        );
    }
}

function userTable({ users }: UserList, paint: Paint): string {
    if (users.length === 0) return "There are no users. Add one with `quorate users add NAME --role view`.";
    const expiry = (expires: string) =>
        Date.parse(expires) > Date.now() ? timeText(expires) : paint.warn(`${timeText(expires)} (expired)`);
    const rows = users.map(({ name, roles, expires, keyRetired }) => [
        name,
        roles.map(roleText).join(", ") || "none",
        keyRetired ? paint.warn("rejected since a key rotation") : expires === undefined ? "no token" : expiry(expires),
    ]);
    return plainTable(["user", "role", "expires"], rows, paint);
}

function roleText({ role, namespace }: UserRole): string {
    return `${verbatim(oneLine(role))} in ${namespace ?? "all namespaces"}`;
}

function timeText(iso: string): string {
    return `${iso.slice(0, 16).replace("T", " ")} UTC`;
}
