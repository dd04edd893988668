import type { Role } from "../../../model/clusterConfig";
import { refuseNewerFormat } from "../../../model/storedFormat";
import { linesOf } from "../../base/linesOf";

/** The script on a host that removes everything that quorate installed. */
export const RESET = "/usr/local/lib/quorate/reset";

/** A cluster's identity in its hosts' ownership markers. */
export interface ClusterMark {
    readonly name: string;
    readonly foundingId: string;
}

/** The on-host state that shows which cluster owns a host. */
export interface StoredHostState {
    readonly mark?: { readonly cluster: string; readonly host: string; readonly founding: string } | undefined;
    /** Hash of its CA's public key, in kubeadm's notation; empty without a CA. */
    readonly caHash: string;
    /** The server addresses in its HAProxy configuration, if quorate wrote it. */
    readonly servers: readonly string[];
    /** The roles in which quorate has joined it to a cluster. A control plane may also appear as a worker. */
    readonly joinedAs: readonly Role[];
    /**
     * It is a control plane of a cluster that has finished bootstrapping. Until then, admin.conf has no RBAC
     * permissions.
     */
    readonly isFormed: boolean;
    /** A removal has passed its point of no return, and has not reset it yet. */
    readonly isBeingRemoved?: true;
    /** The paths of cluster files that exist on the host. */
    readonly found: readonly string[];
}

/** Reads what `SHOW_STORED_STATE` prints. @throws StoredFormatError for an owner file of a newer version */
export function parseStoredState(text: string, host: string): StoredHostState {
    const lines = text.split("\n").map((line) => line.trim());
    const values = (key: string) => linesOf(lines.join("\n"), key);
    const mark = values("mark");
    const field = (key: string) => mark.find((line) => line.startsWith(`${key}=`))?.slice(key.length + 1) ?? "";
    refuseNewerFormat("ownerFile", { format: field("format") || undefined }, `/var/lib/quorate/owner on ${host}`);
    return {
        mark: lines.includes("mark")
            ? { cluster: field("cluster"), host: field("host"), founding: field("founding") }
            : undefined,
        caHash: values("ca")[0] ?? "",
        servers: [...new Set(values("server"))],
        joinedAs: values("joined") as Role[],
        isFormed: lines.includes("formed"),
        ...(lines.includes("removing") && { isBeingRemoved: true }),
        found: values("found"),
    };
}
