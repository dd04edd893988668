import { type HostPower, OPTION_NAME, whyForbidden } from "../../../model/cluster/power";
import { ConfigError } from "../../../model/configError";
import { whyNotRunnable } from "../../base/localProgram";
import { readTextFile } from "../../base/textFile";
import { PowerError } from "../../cluster/power";

/** The options of a fence agent. The last of several with one name wins. */
export type Options = readonly (readonly [name: string, value: string])[];

/** An agent treats dashes and underscores in an option's name alike. */
export function normalName(name: string): string {
    return name.replaceAll("-", "_");
}

/** The value that an agent uses for an option with these names, without the quotes that it removes. */
export function valueOf(options: Options, names: readonly string[]): string | undefined {
    return options
        .findLast(([name]) => names.includes(normalName(name)))?.[1]
        .trimEnd()
        .replace(/^"(.*)"$/, "$1");
}

/** The options without those of these names. */
export function without(options: Options, names: readonly string[]): Options {
    return options.filter(([name]) => !names.includes(normalName(name)));
}

/** The host's own options come last, and so override those of the file. @throws PowerError */
export function optionsOf({ agent, optionsFile, options }: HostPower): Options {
    const why = whyNotRunnable(agent);
    if (why !== "")
        throw new PowerError(`the fence agent ${agent} ${why} on this machine; install fence-agents, or fix \`power\``);
    return [...(optionsFile === undefined ? [] : readOptions(optionsFile)), ...Object.entries(options)];
}

function readOptions(path: string): Options {
    return readLines(path).flatMap((line, index) => {
        if (line === "" || line.startsWith("#")) return [];
        const refuse = (why: string) => new PowerError(`line ${index + 1} of ${path} ${why}`);
        const [, name = "", value = ""] = /^([^=]*)=(.*)$/.exec(line) ?? [];
        if (!OPTION_NAME.test(name)) throw refuse("is not NAME=VALUE, without spaces around the equals sign");
        const forbidden = whyForbidden(name);
        if (forbidden) throw new PowerError(`line ${index + 1} of ${path}: ${name} ${forbidden}`);
        return [[name, value] as const];
    });
}

function readLines(path: string): string[] {
    try {
        return readTextFile(path, { source: "optionsFile", maxMiB: 1 })
            .split("\n")
            .map((line) => line.trim());
    } catch (error) {
        if (!(error instanceof ConfigError)) throw error;
        throw new PowerError(error.problems.map((problem) => `${problem.path} ${problem.message}`).join("; "));
    }
}
