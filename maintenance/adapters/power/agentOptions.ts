import { type HostPower, isSecretOption, OPTION_NAME, whyForbidden } from "../../../model/cluster/power";
import { ConfigError } from "../../../model/configError";
import { whyNotRunnable } from "../../base/localProgram";
import { readTextFile } from "../../base/textFile";
import { PowerError } from "../../ports/power";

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

/**
 * Advice for a failed call, if a value of the options file may end in a comment; otherwise empty. It never quotes the
 * value.
 */
export function commentHint(power: HostPower, options: Options): string {
    const [name] = options.find(([each, value]) => !(each in power.options) && /^(?!".*"$).*\s[#;]/.test(value)) ?? [];
    if (name === undefined) return "";
    return `; the value of ${name} in ${power.optionsFile} includes the rest of its line, so move any comment to its own line`;
}

/**
 * Variables that make an agent reach its device directly. The proxy of this machine is for the internet, and must not
 * stand between quorate and a BMC, nor see its credentials. A cloud's agent has no address, and keeps the proxy.
 */
export function directEnvironment(options: Options, environment: NodeJS.ProcessEnv): Record<string, string> {
    const names = valueOf(options, ["port_as_ip"]) === undefined ? ["ip", "ipaddr"] : ["ip", "ipaddr", "plug", "port"];
    const address = valueOf(options, names)?.replace(/^\[|\]$/g, "");
    if (address === undefined) return {};
    const given = environment["no_proxy"] || environment["NO_PROXY"];
    const direct = given === "*" ? given : [given, address].filter(Boolean).join(",");
    return { no_proxy: direct, NO_PROXY: direct };
}

/** A password may contain ` # `, and a machine's name ` #2`, so only quotes mark their end. */
function withoutComment(name: string, value: string): string {
    const [, quoted] = /^("[^"]*")\s+#/.exec(value) ?? [];
    if (quoted !== undefined) return quoted;
    return isSecretOption(name) || /^".*"$/.test(value) ? value : value.replace(/\s+#(\s.*)?$/, "");
}

function readOptions(path: string): Options {
    return readLines(path).flatMap((line, index) => {
        if (line === "" || line.startsWith("#")) return [];
        const refuse = (why: string) => new PowerError(`line ${index + 1} of ${path} ${why}`);
        const [, name = "", value = ""] = /^([^=]*)=(.*)$/.exec(line) ?? [];
        if (!OPTION_NAME.test(name)) throw refuse("is not NAME=VALUE, without spaces around the equals sign");
        const forbidden = whyForbidden(name);
        if (forbidden) throw new PowerError(`line ${index + 1} of ${path}: ${name} ${forbidden}`);
        return [[name, withoutComment(name, value)] as const];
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
