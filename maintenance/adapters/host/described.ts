import { Duration } from "../../../model/duration";
import { execOk, type Remote, type RemoteHost } from "../ssh/remote";

const TIMEOUT = Duration.seconds(15);

/** A line of a configuration file. */
export interface ConfigLine {
    /** The path on the host. */
    readonly file: string;
    /** With its indentation and comment. */
    readonly text: string;
}

/** The parsed output of a script in steps/handWritten, which describes a hand-written HAProxy or keepalived. */
export interface ScriptDescription {
    values(key: string): string[];
    has(key: string): boolean;
    readonly lines: readonly ConfigLine[];
}

/** What restarts a daemon: systemd, kubelet, or nothing that quorate knows. */
export type Supervisor = { readonly kind: "unit"; readonly unit: string } | { readonly kind: "pod" | "other" };

/** Runs a script of steps/handWritten. Its output quotes configuration files, so errors never include it. */
export async function describedBy(
    remote: Remote,
    host: RemoteHost,
    script: string,
    what: string,
): Promise<ScriptDescription> {
    return parseDescribed(await execOk(remote, host, script, { timeout: TIMEOUT, what, isOutputSecret: true }));
}

/** Reads lines of a key, a tab and a value. Each `line` belongs to the last `file` before it. */
export function parseDescribed(output: string): ScriptDescription {
    const pairs = output.split("\n").map((line) => /^([^\t]+)\t(.*)$/.exec(line)?.slice(1) ?? []);
    const values = (wanted: string) => pairs.flatMap(([key, value = ""]) => (key === wanted ? [value] : []));
    const lines: ConfigLine[] = [];
    let file = "";
    for (const [key, value = ""] of pairs) {
        if (key === "file") file = value;
        if (key === "line") lines.push({ file, text: value.trimEnd() });
    }
    return { values, has: (key) => values(key).length > 0, lines };
}

/** The supervisor that a script has reported. */
export function supervisorOf(described: ScriptDescription): Supervisor {
    const [kind, unit = ""] = described.values("supervisor")[0]?.split(" ") ?? [];
    if (kind === "unit") return { kind, unit };
    return { kind: kind === "pod" ? kind : "other" };
}
