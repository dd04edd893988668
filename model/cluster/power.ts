import { z } from "zod";
import type { ConfigProblem } from "../configError";
import { programSchema } from "../fields";
import { storedProgram, storedText } from "../storedValues";

const key = <T extends z.ZodType>(schema: T, description: string): T => schema.meta({ description, later: "yes" });

/** The name of a fence agent's option. */
export const OPTION_NAME = /^[A-Za-z][\w-]*$/;

/** Whether an option holds a credential. `password_script` and `identity_file` only name one. */
export function isSecretOption(name: string): boolean {
    return /pass|secret|token|community|key$|kg$/i.test(name) && !/(script|file|path)$/i.test(name);
}

/** Why an option must not be set; undefined if it may. `option` is an old name of `action`. */
export function whyForbidden(name: string): string | undefined {
    if (/^(action|option)$/i.test(name)) return "is set by quorate; remove it";
    if (/^missing.as.off$/i.test(name)) return "reports a renamed or migrated machine as off; remove it";
    return undefined;
}

// These messages do not quote the value, which may be a credential.
const optionsFile = z
    .string()
    .regex(/^\/[^\p{C}\p{Zl}\p{Zp}]+$/u, { error: 'is not an absolute path; start it with "/"' });

const options = z
    .record(
        z.string(),
        z.union([z.string(), z.number(), z.boolean()], { error: "is not a string, a number or a boolean" }),
    )
    .superRefine((given, context) => {
        const refuse = (message: string, ...path: string[]) => context.addIssue({ code: "custom", path, message });
        if (Object.keys(given).length === 0) refuse("is empty; add the options that select this host, such as ip");
        for (const [name, value] of Object.entries(given)) {
            const forbidden = whyForbidden(name);
            if (!OPTION_NAME.test(name)) refuse("has a key that is not an option's name; write NAME: VALUE");
            else if (forbidden) refuse(forbidden, name);
            else if (isSecretOption(name)) refuse("would be stored unencrypted; move it to the optionsFile", name);
            else if (!/^[^\p{C}\p{Zl}\p{Zp}]+$/u.test(String(value))) refuse("must be one line, and not empty", name);
        }
    });

/** The key `power`. */
export const powerSchema = z.strictObject({
    agent: key(
        programSchema,
        "A ClusterLabs fence agent on the machine that runs quorate, such as `/usr/sbin/fence_redfish`.",
    ),
    optionsFile: key(
        optionsFile.optional(),
        "A file on that machine with the options that hosts share, including the password: one `NAME=VALUE` a line.",
    ),
});

/** The key `hosts[].power`. */
export const hostPowerSchema = z.strictObject({
    options: key(options, "The agent's options that select this host, such as `ip` or `plug`. No passwords."),
    agent: key(programSchema.optional(), "Overrides `power.agent` for this host."),
    optionsFile: key(optionsFile.optional(), "Overrides `power.optionsFile` for this host."),
});

/** A host's power settings, as the inventory stores them. They hold no credentials. */
export const storedPower = z.object({
    agent: storedProgram,
    optionsFile: storedProgram.optional(),
    options: z.record(
        storedText("an option's name", (text) => OPTION_NAME.test(text)),
        storedText("one line", (text) => !/[\r\n]/.test(text)),
    ),
});

/** See {@link storedPower}. */
export type HostPower = z.output<typeof storedPower>;

interface PowerConfig {
    readonly power?: z.output<typeof powerSchema> | undefined;
    readonly hosts: readonly { readonly name: string; readonly power?: z.output<typeof hostPowerSchema> | undefined }[];
}

/** A host's power settings with the shared ones filled in; undefined if it has none. */
export function powerOf(
    { power: shared }: PowerConfig,
    { power }: PowerConfig["hosts"][number],
): HostPower | undefined {
    const agent = power?.agent ?? shared?.agent;
    if (power === undefined || agent === undefined) return undefined;
    const file = power.optionsFile ?? shared?.optionsFile;
    const values = Object.entries(power.options).map(([name, value]) => [name, String(value)] as const);
    return { agent, ...(file !== undefined && { optionsFile: file }), options: Object.fromEntries(values) };
}

/** Finds hosts without an agent, and hosts with the same settings, which would turn each other off. */
export function powerProblems(declared: PowerConfig): ConfigProblem[] {
    const owners = new Map<string, string>();
    return declared.hosts.flatMap((host, index) => {
        if (host.power === undefined) return [];
        const path = `hosts[${index}].power`;
        const power = powerOf(declared, host);
        if (power === undefined) return [{ path, message: "has no agent; set power.agent" }];
        const settings = JSON.stringify([power.agent, power.optionsFile, Object.entries(power.options).sort()]);
        const owner = owners.get(settings);
        if (owner !== undefined) return [{ path, message: `is the same as that of ${owner}; each host needs its own` }];
        owners.set(settings, host.name);
        return [];
    });
}
