import { readFileSync } from "node:fs";
import ts from "typescript";
import { code } from "./markdown";

/** The rows for a component's outputs: its public properties, as its source declares them. */
export function outputRows(component: string, file: string): string[][] {
    const source = ts.createSourceFile(file, readFileSync(file, "utf8"), ts.ScriptTarget.ES2023, true);
    const declared = source.statements.find(
        (statement): statement is ts.ClassDeclaration =>
            ts.isClassDeclaration(statement) && statement.name?.text === component,
    );
    if (declared === undefined) throw new Error(`${file} has no class ${component}`);
    return declared.members
        .filter(ts.isPropertyDeclaration)
        .filter((member) => (ts.getCombinedModifierFlags(member) & ts.ModifierFlags.Private) === 0)
        .map((member) => [code(member.name.getText()), code(member.type?.getText() ?? ""), meaningOf(member)]);
}

function meaningOf(member: ts.PropertyDeclaration): string {
    const comments = ts.getJSDocCommentsAndTags(member).filter(ts.isJSDoc);
    return comments.map(({ comment }) => ts.getTextOfJSDocComment(comment) ?? "").join(" ");
}
