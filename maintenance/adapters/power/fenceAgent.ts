import { createHash } from "node:crypto";
import { basename } from "node:path";
import { type HostPower, isSecretOption } from "../../../model/cluster/power";
import { Duration } from "../../../model/duration";
import { errorLine } from "../../base/errors";
import { type ProgramRequest, type ProgramResult, runProgram } from "../../base/localProgram";
import { PowerError, type PowerState } from "../../ports/power";
import { commentHint, directEnvironment, normalName, type Options, optionsOf, valueOf, without } from "./agentOptions";
import { hideSecrets } from "./secretArguments";

/** Longer than the agents' own default timeouts, whose errors say more. */
const TIMEOUTS = { status: Duration.seconds(60), change: Duration.seconds(180) } as const;

/** The exit status of `status` for each state. Python also exits with 2 if it cannot open a script. */
const STATUS_CODES: Readonly<Record<PowerState, number>> = { on: 0, off: 2 };

/** An agent that ignores an option uses its default, which may select another machine. The warning quotes the value. */
const IGNORED = /Ignoring (?:unknown )?option '([\w-]*)/g;

/** As Python, curl and GnuTLS report it. */
const UNTRUSTED = /certificate verif\w+ failed|SSL certificate problem|certificate is NOT trusted/i;
/** The agents' message for every failure to log in, including a certificate that is not trusted. */
const NO_LOGIN = "Unable to connect/login";
/** The system's error inside Python's nested exceptions. */
const SYSTEM_ERROR = /^.*\[Errno -?\d+\] ([\w ]+).*/;

const TRUST =
    "install a certificate for that address which this machine trusts, or, on a management network that you trust, " +
    "add ssl_insecure=1 to the options file";

// Fence agents test most flags only for presence, so `ssl_insecure=false` would turn certificate verification off.
const FALSE = /^(0|no|off|false)$/i;
const TRUE = /^(1|yes|on|true)$/i;

/** In an agent's metadata: a flag's name, its long option, which its aliases share, and its default. */
const FLAG =
    /<parameter name="([^"]+)"[^>]*>\s*<getopt mixed="[^"]*?(--[^"\s]+)[^>]*>\s*<content type="boolean"(?: default="([^"]*)")?/g;

/** Each of these also selects TLS, by its presence alone. */
const TLS_FLAGS = ["ssl_insecure", "ssl_secure"];

/** One host's power. Every method throws PowerError. */
export interface FenceAgent {
    status(): Promise<PowerState>;
    /** Returns once `status` reports the host as off. */
    off(): Promise<void>;
    /** Returns once `status` reports the host as on. */
    on(): Promise<void>;
}

/**
 * Calls a ClusterLabs fence agent, with its options on standard input. It never sends `reboot`, which reports success
 * even if the host stays off, and lets the host return before its pods are deleted.
 * @param timeouts for tests
 * @param beforeChange throws to prevent `off` and `on`
 */
export function openFenceAgent(power: HostPower, timeouts = TIMEOUTS, beforeChange?: () => Promise<void>): FenceAgent {
    let metadata: Promise<ProgramResult> | undefined;
    async function call(action: PowerState | "status", accepts: (result: ProgramResult) => boolean) {
        const fail = (why: string) => new PowerError(`${basename(power.agent)} ${action} ${why}`);
        const run = (args: readonly string[], request: ProgramRequest) =>
            runProgram(power.agent, args, request).catch((error: unknown) => {
                throw fail(errorLine(error));
            });
        const options = optionsOf(power);
        const effective = await withoutFalseFlags(options, async () => {
            metadata ??= run(["-o", "metadata"], { input: "", timeout: timeouts.status });
            return (await metadata).stdout;
        });
        const hidden = await hideSecrets(power.agent, effective, timeouts.status);
        // The last line wins, and an agent that gets no action reboots.
        const input = [...hidden.options, ["action", action]].map(([name, value]) => `${name}=${value}\n`).join("");
        const timeout = action === "status" ? timeouts.status : timeouts.change;
        const environment = { ...directEnvironment(options, process.env), ...hidden.environment };
        const result = await run([], { input, timeout, environment }).finally(() => hidden.close?.());
        const ignored = new Set(
            [...`${result.stdout}\n${result.stderr}`.matchAll(IGNORED)].map(([, name = ""]) => name),
        );
        if (ignored.size > 0) throw unknownOptions(power, options, [...ignored]);
        if (accepts(result)) return result;
        const expected = action === "status" ? ", and did not report the power status" : "";
        const { cause, next } = agentFailure(result.stderr, options);
        throw fail(`failed with ${result.exit}${cause}${expected}${next && `; ${next}`}${commentHint(power, options)}`);
    }
    const status = async () => stateOf(await call("status", (result) => stateOf(result) !== undefined)) as PowerState;
    async function set(wanted: PowerState): Promise<void> {
        // An agent acts even if it has ignored an option, so a harmless call comes first.
        if ((await status()) === wanted) return;
        await beforeChange?.();
        await call(wanted, ({ code }) => code === 0);
        if ((await status()) !== wanted)
            throw new PowerError(`${basename(power.agent)} ${wanted} succeeded, but the power is not ${wanted}`);
    }
    return { status, off: () => set("off"), on: () => set("on") };
}

/**
 * A hash of the settings that select the machine. Credentials are left out, so they can be rotated.
 * @param machine what identifies the host
 * @throws PowerError
 */
export function settingsHash(power: HostPower, machine: readonly (string | undefined)[] = []): string {
    const selecting = [...new Map(optionsOf(power))].filter(([name]) => !isSecretOption(name)).sort();
    return createHash("sha256")
        .update(JSON.stringify([basename(power.agent), selecting, machine]))
        .digest("hex");
}

/** Names the place where each option is set, and never its value. */
function unknownOptions(power: HostPower, options: Options, names: readonly string[]): PowerError {
    const located = names.map((name) => {
        if (Object.hasOwn(power.options, name)) return `${name} in \`power.options\``;
        return options.some(([each]) => each === name) ? `${name} in ${power.optionsFile}` : name;
    });
    const found = `${basename(power.agent)} does not accept the option ${located.join(", or the option ")}`;
    return new PowerError(`${found} (\`${power.agent} -o metadata\` lists its options)${commentHint(power, options)}`);
}

function stateOf({ code, stdout }: ProgramResult): PowerState | undefined {
    const state = /^Status: (ON|OFF)\s*$/m.exec(stdout)?.[1]?.toLowerCase() as PowerState | undefined;
    return state && STATUS_CODES[state] === code ? state : undefined;
}

/**
 * Why an agent has failed, from its standard error, and without credentials.
 * @returns the cause in parentheses, and what to do; either may be empty
 */
function agentFailure(stderr: string, options: Options): { readonly cause: string; readonly next: string } {
    // Debug lines can contain a password that a script has supplied.
    const lines = stderr.split("\n").filter((line) => !/ (DEBUG|INFO): |^\s*$|Please use '-h'/.test(line));
    if (lines.some((each) => UNTRUSTED.test(each)))
        return {
            cause: " (the device's TLS certificate is not trusted, as is usual for a factory certificate)",
            next: TRUST,
        };
    const line = lines.findLast((each) => each.includes("ERROR")) ?? lines.at(-1);
    if (line === undefined) return { cause: "", next: "" };
    const text = withoutSecrets(line, options).replace(/^.*ERROR:(root:)?\s*/, "");
    const isVerifying =
        options.some(([name]) => /^ssl([-_]secure)?$/.test(name)) && !options.some(([name]) => /insecure$/.test(name));
    const certificate = isVerifying ? `; if the device has its factory certificate, ${TRUST}` : "";
    return {
        cause: ` (${text.replace(SYSTEM_ERROR, "$1").slice(0, 300)})`,
        next: text.includes(NO_LOGIN) ? `check the address and the credentials${certificate}` : "",
    };
}

function withoutSecrets(line: string, options: Options): string {
    return options
        .filter(([name]) => isSecretOption(name))
        .map(([, value]) => value.replace(/^"|"$/g, ""))
        .filter((secret) => secret !== "")
        .sort((left, right) => right.length - left.length)
        .reduce((text, secret) => text.replaceAll(secret, "[secret]"), line);
}

/**
 * Leaves out the flags that are set to false. A flag that is on by default stays, because only its value turns it off.
 * @param metadata returns the agent's XML description; called only if an option may be such a flag
 */
async function withoutFalseFlags(options: Options, metadata: () => Promise<string>): Promise<Options> {
    const isFalse = (names: readonly string[]) => FALSE.test(valueOf(options, names) ?? "");
    if (!options.some(([name]) => isFalse([normalName(name)]))) return options;
    const flags = [...(await metadata()).matchAll(FLAG)].filter(([, , , byDefault = ""]) => !TRUE.test(byDefault));
    const aliases = [...Map.groupBy(flags, ([, , long]) => long).values()].map((same) =>
        same.map(([, name = ""]) => normalName(name)),
    );
    // Certificate verification must not depend on the metadata.
    const dropped = [...aliases, ["ssl_insecure"]].filter(isFalse).flat();
    // Without `ssl`, some agents would send the password over plain HTTP.
    const needsTls = TLS_FLAGS.some((name) => dropped.includes(name)) && valueOf(options, ["ssl"]) === undefined;
    return [...without(options, dropped), ...(needsTls ? [["ssl", "1"] as const] : [])];
}
