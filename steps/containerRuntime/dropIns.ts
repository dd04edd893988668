import type { ContainerdConfig } from "../../model/cluster/containerd";
import type { HostFile, ShellSettings } from "../hostScript";

/** containerd merges its files in the order of their names: after quorate's 10 and 20, and before NVIDIA's 99. */
const DIRECTORY = "/etc/containerd/conf.d";
const RUNC = "io.containerd.runc.v2";

type Fields = Readonly<Record<string, unknown>>;

/**
 * The files for the section `containerd`, and the settings with which runtime.sh handles them.
 * @param pool its runtimes and drop-ins replace the cluster's of the same name
 */
export function dropIns(
    cluster: ContainerdConfig = {},
    pool: ContainerdConfig = {},
): { readonly files: readonly HostFile[]; readonly settings: ShellSettings } {
    const runtimes = Object.entries({ ...cluster.runtimes, ...pool.runtimes }).map(
        ([name, fields]): [string, Fields] => [name, { runtime_type: RUNC, ...fields }],
    );
    const byDefault = pool.defaultRuntime ?? cluster.defaultRuntime;
    const files = Object.entries({ ...cluster.dropIns, ...pool.dropIns }).map(([name, text]) =>
        file(`50-quorate-${name}`, text.replace(/^\uFEFF/, "")),
    );
    if (runtimes.length > 0 || byDefault !== undefined)
        files.unshift(file("40-quorate-runtimes", runtimesToml(runtimes, byDefault)));
    const settings = {
        drop_ins: files.map(({ path }) => path),
        runc_runtimes: runtimes.flatMap(([name, fields]) =>
            name !== "runc" && fields["runtime_type"] === RUNC ? [name] : [],
        ),
        default_binaries: runtimes.flatMap(([name, fields]) =>
            name === (byDefault ?? "runc") ? binaries(fields) : [],
        ),
    };
    return { files, settings };
}

/** containerd reads a file without a version as version 1. */
function file(name: string, text: string): HostFile {
    const hasVersion = /^\s*version\s*=/m.test(text.split(/^\s*\[/m)[0] ?? "");
    return { path: `${DIRECTORY}/${name}.toml`, mode: "0644", content: hasVersion ? text : `version = 3\n\n${text}` };
}

function runtimesToml(runtimes: readonly (readonly [string, Fields])[], byDefault: string | undefined): string {
    const section = "plugins.'io.containerd.cri.v1.runtime'.containerd";
    const table = (name: string, fields: Fields) => `[${name}]\n${pairs(fields).join("\n")}\n`;
    return [
        ...(byDefault === undefined ? [] : [table(section, { default_runtime_name: byDefault })]),
        ...runtimes.map(([name, fields]) => table(`${section}.runtimes.${name}`, fields)),
    ].join("\n");
}

function pairs(fields: object): string[] {
    return Object.entries(fields).map(([key, value]) => `${/^[\w-]+$/.test(key) ? key : toml(key)} = ${toml(value)}`);
}

/** JSON's strings, numbers and booleans are TOML's, except for an unescaped DEL. */
function toml(value: unknown): string {
    if (Array.isArray(value)) return `[${value.map(toml).join(", ")}]`;
    if (typeof value === "object" && value !== null) return `{ ${pairs(value).join(", ")} }`;
    return JSON.stringify(value).replaceAll("\x7f", "\\u007f");
}

/** The shim and the OCI runtime. containerd starts without them, and then fails every new pod. */
function binaries({ runtime_type: type, runtime_path: path, options }: Fields): string[] {
    const shim = path || String(type).replace(/^[^/]*\.([^.]+)\.([^.]+)$/, "containerd-shim-$1-$2");
    return [shim, (options as Fields | undefined)?.["BinaryName"]].filter(
        (name): name is string => typeof name === "string" && name !== "",
    );
}
