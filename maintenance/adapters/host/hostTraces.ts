import type { Role } from "../../../model/clusterConfig";
import { refuseNewerFormat } from "../../../model/storedFormat";

/** The program on a host that takes everything away that was installed. */
export const RESET = "/usr/local/lib/quorate/reset";

/** A cluster as the marks of its hosts name it. */
export interface ClusterMark {
    readonly name: string;
    readonly foundingId: string;
}

/** What tells whose a host is. */
export interface HostTraces {
    readonly mark?: { readonly cluster: string; readonly host: string; readonly founding: string } | undefined;
    /** Hash of its CA's public key, in kubeadm's notation; empty without a CA. */
    readonly caHash: string;
    /** Addresses that its HAProxy sends to by quorate's configuration. */
    readonly servers: readonly string[];
    /** As what quorate has made it a member of a cluster; a control plane may look like a worker as well. */
    readonly joinedAs: readonly Role[];
    /** A control plane of a cluster that was brought up; before that its administrators have no rights in it. */
    readonly isFormed: boolean;
    /** Paths of a cluster that are there. */
    readonly found: readonly string[];
}

/** Reads what `SHOW_TRACES` prints. @throws StoredFormatError for an owner file of a newer version */
export function parseTraces(text: string, host: string): HostTraces {
    const lines = text.split("\n").map((line) => line.trim());
    const values = (key: string) =>
        lines.filter((line) => line.startsWith(`${key} `)).map((line) => line.slice(key.length + 1));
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
        found: values("found"),
    };
}
