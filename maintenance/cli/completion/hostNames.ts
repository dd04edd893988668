import { homedir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { z } from "zod";
import { readStackOutputs } from "../../adapters/pulumi/stackOutputs";
import { readClusterFile } from "../../adapters/readClusterFile";
import { readTextFile } from "../../base/textFile";
import { readProject } from "../../setup/init/project";
import { StackFile } from "../../setup/init/stackFile";
import { defaultClusterFile } from "../defaultClusterFile";

const TEXT = { type: "string" } as const;
const SOURCES = ["cluster", "outputs", "stack"] as const;
const hostsSchema = z.object({ hosts: z.array(z.object({ name: z.string() })) });
/** Only such names are offered, because shells expand what they complete. */
const PLAIN_NAME = /^\w[\w.-]*$/;

/** The hosts of the cluster that an unfinished command line selects. Reads only local files, and returns none on any error. */
export async function hostNames(words: readonly string[], environment: NodeJS.ProcessEnv): Promise<string[]> {
    try {
        const { hosts } = hostsSchema.parse(await clusterOf(words, environment));
        return hosts.map(({ name }) => name).filter((name) => PLAIN_NAME.test(name));
    } catch {
        return [];
    }
}

async function clusterOf(words: readonly string[], environment: NodeJS.ProcessEnv): Promise<unknown> {
    // bash splits `--stack=prod` into three words, and no shell has expanded `~` yet.
    const args = words
        .filter((word) => word !== "=")
        .map((word) => word.replace(/^~(?=\/)/, environment.HOME ?? homedir()));
    const options = { cluster: TEXT, outputs: TEXT, stack: TEXT, cwd: TEXT };
    const written = parseArgs({ args, options, strict: false }).values as Partial<Record<keyof typeof options, string>>;
    const { cluster, outputs, stack } = SOURCES.some((name) => name in written)
        ? written
        : {
              cluster: environment.QUORATE_CLUSTER,
              outputs: environment.QUORATE_OUTPUTS,
              stack: environment.QUORATE_STACK,
          };
    if (stack !== undefined) return declaredCluster(written.cwd ?? environment.QUORATE_CWD ?? ".", stack);
    if (outputs !== undefined) return (await readStackOutputs({ kind: "file", path: outputs })).inventory;
    const path = cluster ?? defaultClusterFile();
    return path && readClusterFile(path).inventory;
}

/** From the stack's file: its outputs would take Pulumi seconds, and may need a passphrase. */
function declaredCluster(directory: string, stack: string): unknown {
    const name = readProject(directory).stackFile(stack);
    return new StackFile(name, readTextFile(join(directory, name), { source: "stack file", maxMiB: 16 })).cluster;
}
