import { normalName, type Options, valueOf, without } from "./agentOptions";

// Fence agents test most flags only for presence, so `ssl_insecure=false` would turn certificate verification off.

const FALSE = /^(0|no|off|false)$/i;
const TRUE = /^(1|yes|on|true)$/i;

/** In an agent's metadata: a flag's name, its long option, which its aliases share, and its default. */
const FLAG =
    /<parameter name="([^"]+)"[^>]*>\s*<getopt mixed="[^"]*?(--[^"\s]+)[^>]*>\s*<content type="boolean"(?: default="([^"]*)")?/g;

/** Each of these also selects TLS, by its presence alone. */
const TLS_FLAGS = ["ssl_insecure", "ssl_secure"];

/**
 * Leaves out the flags that are set to false. A flag that is on by default stays, because only its value turns it off.
 * @param metadata returns the agent's XML description; called only if an option may be such a flag
 */
export async function withoutFalseFlags(options: Options, metadata: () => Promise<string>): Promise<Options> {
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
