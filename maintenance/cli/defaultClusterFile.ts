import { readFileSync, statSync } from "node:fs";
import { resolve } from "node:path";
import type { Command } from "commander";
import { attempt } from "../../model/attempt";
import type { Io } from "../base/io";
import { nameOf } from "./admitCommand";
import { usageError } from "./usageError";

const NAME = "cluster.yaml";
const MAX_BYTES = 4 * 2 ** 20;
/** Recognizes quorate's own file. Users of eksctl, kind and Cluster API have files of the same name. */
const OWN_KIND = /\bkind["']?:\s*["']?ClusterFile\b/;

type Options = Readonly<Record<string, unknown>>;
const hasKubeconfig = ({ kubeconfig, context }: Options) => (kubeconfig ?? context) !== undefined;

/** By command, whether it can run without a cluster file. In that case `./cluster.yaml` is not used by default. */
const NEEDS_NONE: Readonly<Record<string, (options: Options, args: readonly string[]) => boolean>> = {
    doctor: (options, args) =>
        args.length === 0 &&
        !options["bundle"] &&
        !options["filename"] &&
        (hasKubeconfig(options) || options["namespace"] !== undefined),
    drill: ({ list }) => list === true,
    export: hasKubeconfig,
    import: hasKubeconfig,
    "users add": hasKubeconfig,
    "users list": hasKubeconfig,
    "users revoke": hasKubeconfig,
};

/**
 * The absolute path of `./cluster.yaml`, if that is a cluster file.
 * @throws ConfigError if it belongs to another user: a cluster file can name programs to run
 */
export function defaultClusterFile(): string | undefined {
    const path = resolve(NAME);
    const owner = attempt(() => ownerOfClusterFile(path));
    if (owner === undefined) return undefined;
    if (owner === 0 || owner === (process.getuid?.() ?? owner)) return path;
    const message = `belongs to another user, so it is not used by default; if you trust it, pass --cluster ${NAME}`;
    throw usageError(path, message);
}

function ownerOfClusterFile(path: string): number | undefined {
    const stats = statSync(path);
    // Removing zero bytes makes the pattern match in UTF-16 files too.
    const isOwn =
        stats.isFile() && stats.size <= MAX_BYTES && OWN_KIND.test(readFileSync(path, "latin1").replaceAll("\0", ""));
    return isOwn ? stats.uid : undefined;
}

/** Sets `--cluster` to the default, and says so, if neither an option nor a variable selects a cluster. @throws ConfigError */
export function useDefaultClusterFile(command: Command, io: Io): void {
    const options = command.opts<Options>();
    if (!command.options.some(({ long }) => long === "--cluster")) return;
    if ((options["cluster"] ?? options["outputs"] ?? options["stack"]) !== undefined) return;
    // --cwd names a Pulumi project, so a stack was meant.
    if (command.getOptionValueSource("cwd") !== "default" || NEEDS_NONE[nameOf(command)]?.(options, command.args))
        return;
    const path = defaultClusterFile();
    if (path === undefined) return;
    command.setOptionValueWithSource("cluster", path, "default");
    io.stderr.write(`quorate: using the cluster file ${path}\n`);
}
