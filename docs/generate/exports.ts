import { FIELDS_LEFT_OUT } from "../../maintenance/export/declared";
import { KINDS_LEFT_OUT, OBJECTS_LEFT_OUT, SECRETS } from "../../maintenance/export/exclusions";
import { code, head, table } from "./markdown";

/** The reference of what exports leave out. */
export function exportsPage(): string {
    const kinds = Object.entries({ ...SECRETS, ...KINDS_LEFT_OUT });
    const fields = FIELDS_LEFT_OUT.map(({ kind = "all", paths, why }) => [
        kind,
        paths.map((path) => code(path.join(" "))).join(", "),
        why,
    ]);
    return [
        head("What exports leave out"),
        "[Export and import](../guide/backups.md#export-objects) describes the commands.",
        "## Kinds",
        table(
            ["Kind", "Why"],
            kinds.map(([name, why]) => [code(name), why]),
        ),
        "## Objects",
        "An export leaves out objects that are:",
        OBJECTS_LEFT_OUT.map(({ why }) => `- ${why}`).join("\n"),
        "## Fields",
        "Each path lists the keys from the root of the object; `*` is any list element. A field is removed only in the case that the last column describes.",
        table(["Kind", "Fields", "Why"], fields),
    ].join("\n\n");
}
