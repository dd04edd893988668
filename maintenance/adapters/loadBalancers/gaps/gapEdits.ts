import type { ConfigLine, Supervisor } from "../../host/described";
import type { GapEdit } from "../../../ports/gaps";
import type { Block } from "../keepalived/keepalivedSetup";

// Builds the edits that close availability gaps.

/** Of the lines that are added. */
export const INDENT = "    ";

/** Deletes and adds lines below the line that opens a section. */
export function below({ file, text }: ConfigLine, remove: readonly ConfigLine[], add: readonly string[]): GapEdit {
    return { file, under: text.trim(), remove: remove.map(({ text }) => text), add: add.map((line) => INDENT + line) };
}

/** A block's opening brace may be on the next line; new lines then go below one of its settings. */
export function within(block: Block, remove: readonly ConfigLine[], add: readonly string[]): GapEdit[] {
    const own = remove.filter(({ file }) => file === block.file);
    const included = [...Map.groupBy(remove, ({ file }) => file)]
        .filter(([file]) => file !== block.file)
        .map(([file, lines]) => ({ file, remove: lines.map(({ text }) => text), add: [] }));
    const setting = block.children.find(({ text, children }) => children.length === 0 && !/[{}]/.test(text));
    if (block.text.includes("{") || setting === undefined) return [below(block, own, add), ...included];
    return [below(setting, [], add), below(block, own, []), ...included];
}

/** How to make a daemon load its edited file. */
export function reload(program: string, supervisor: Supervisor): string {
    const how =
        supervisor.kind === "unit"
            ? `run \`systemctl reload ${supervisor.unit}\``
            : `restart the container of ${program}, which closes its connections,`;
    return `${how} on one host at a time, the VIP's owner last, and not during a run`;
}
