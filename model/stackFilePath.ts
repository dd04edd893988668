import { basename, extname, join } from "node:path";
import type { Document } from "yaml";

/** In the order in which Pulumi looks for them. */
export const PROJECT_FILES: readonly string[] = ["Pulumi.json", "Pulumi.yaml", "Pulumi.yml"];

/** The file that Pulumi reads for a stack, from the project's directory. @param projectFile the name of the file that holds `project` */
export function stackFilePath(project: Document, stack: string, projectFile = "Pulumi.yaml"): string {
    // `config` as a path is the older name of `stackConfigDir`.
    const directory = [project.get("stackConfigDir"), project.get("config")].find((value) => typeof value === "string");
    // A stack can also be named ORGANIZATION/PROJECT/STACK.
    return join(directory ?? "", `Pulumi.${basename(stack)}${extname(projectFile)}`);
}
