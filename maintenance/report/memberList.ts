import { mebibytes } from "../../model/mebibytes";
import { withoutName } from "../base/withoutName";
import type { Paint } from "./paint";
import { plainTable } from "./plainTable";
import type { EtcdRow } from "./statusShape";

/** What `quorate etcd members` prints with `-o json`. */
export interface MemberList {
    readonly cluster: string;
    /** Declared members first. */
    readonly members: readonly EtcdRow[];
}

const COLUMNS = ["member", "id", "role", "health", "version", "database", "in use", "behind", "alarms"];
const NUMBERS = ["database", "in use", "behind"];

/** The list as a table, without a final newline. */
export function memberTable({ cluster, members }: MemberList, paint: Paint): string {
    const rows = members.map((member) => [
        member.host ?? `${member.name || "no name"} (undeclared)`,
        member.id ?? "-",
        member.role,
        member.healthy ? paint.good("healthy") : paint.bad("not healthy"),
        member.version ?? "-",
        mebibytes(member.databaseBytes),
        mebibytes(member.databaseBytesInUse),
        member.raftLag ?? "-",
        member.alarms.map(paint.bad).join(", ") || "-",
    ]);
    const left = COLUMNS.filter((name) => !NUMBERS.includes(name));
    return [
        paint.title(`etcd members of ${cluster}; "behind" counts Raft log entries`),
        plainTable(COLUMNS, rows, paint, left),
        ...members.flatMap(({ host, name, healthy, reason }) =>
            healthy || reason === ""
                ? []
                : [`${paint.bad("NOT HEALTHY")} ${host ?? name}: ${withoutName(reason, host ?? name)}`],
        ),
    ].join("\n");
}
