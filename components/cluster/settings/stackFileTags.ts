import { existsSync, readFileSync } from "node:fs";
import { resolve } from "node:path";
import { parseDocument } from "yaml";
import { ConfigError } from "../../../model/configError";
import { PROJECT_FILES, stackFilePath } from "../../../model/stackFilePath";
import { encodingOf } from "../../../model/textEncoding";
import { droppedTagProblems } from "../../../model/yamlTags";

/** Pulumi drops YAML tags before the program sees a value, so this reads the stack's file, if it has one. @throws ConfigError */
export function refuseDroppedTags(projectDirectory: string, stack: string): void {
    const exists = (file: string): boolean => existsSync(resolve(projectDirectory, file));
    const read = (file: string): string => {
        const bytes = readFileSync(resolve(projectDirectory, file));
        return new TextDecoder(encodingOf(bytes)).decode(bytes);
    };
    const project = PROJECT_FILES.find(exists);
    if (project === undefined) return;
    const file = stackFilePath(parseDocument(read(project)), stack, project);
    const problems = exists(file) ? droppedTagProblems(read(file), ["config", "quorate:cluster"]) : [];
    if (problems.length > 0) throw new ConfigError(file, problems);
}
