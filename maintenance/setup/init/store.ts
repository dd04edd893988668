import type { z } from "zod";
import { storeSchema } from "../../../model/cluster/snapshots";
import { type Answers, hostsOf, NONE } from "./answers";
import type { SshServer } from "./hostKeys";

/** The name of the store in the stack file and among its secrets. */
export const STORE_NAME = "offsite";

/** How to answer with a store. */
export const STORE_FORMS =
    "https://ACCESS_KEY_ID@HOST/BUCKET[?region=REGION] for S3, sftp://USER@HOST[:PORT]/DIRECTORY, or " +
    `\`${NONE}\` to keep snapshots only on the control planes`;

/** Stricter than a URL, so that no part of a password can end up in the stack file. */
const STORE_URL = /^(https?|sftp):\/\/([\w.-]+)@(([\w.-]+)(?::(\d+))?)\/([\w./-]+?)\/?(?:\?region=([\w.-]+))?$/;

/** The store that a URL names, and its host; neither for any other answer. @param hostKey that of an SFTP server */
export function storeOf(url: string, hostKey = ""): { host?: string; store?: z.input<typeof storeSchema> } {
    const [, scheme, user = "", authority, host = "", port = "22", path = "", region] = STORE_URL.exec(url) ?? [];
    if (scheme === undefined) return {};
    const [name, endpoint] = [STORE_NAME, `${scheme}://${authority}`];
    if (scheme === "sftp")
        return { host, store: { kind: "sftp", name, host, port: Number(port), user, hostKey, directory: `/${path}` } };
    return { host, store: { kind: "s3", name, endpoint, bucket: path, accessKeyId: user, ...(region && { region }) } };
}

/** The SFTP server whose key must be pinned, if there is one. */
export function storeServers({ snapshotStore }: Answers): SshServer[] {
    const { store } = storeOf(snapshotStore);
    return store?.kind === "sftp" ? [{ name: store.name, role: "store", address: store.host, port: store.port }] : [];
}

/** What is wrong with the answer. No message quotes the whole URL, which may hold a password. */
export function storeProblems(answers: Answers, hostKey: string): string[] {
    const url = answers.snapshotStore;
    if (url === "" || url === NONE) return [];
    const { host, store } = storeOf(url, hostKey);
    if (store === undefined) return [`is not a store's URL without a password; write ${STORE_FORMS}`];
    const own = hostsOf(answers).flatMap(({ name, address, sshAddress }) => [name, address, sshAddress]);
    if ([...own, answers.endpoint].includes(host))
        return [`${host} belongs to the cluster, and would be lost with it; use another machine`];
    return (storeSchema.safeParse(store).error?.issues ?? []).map(({ path, message }) => `${path.join()}: ${message}`);
}
