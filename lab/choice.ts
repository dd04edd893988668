import { existsSync } from "node:fs";
import { readFile, writeFile } from "node:fs/promises";
import { LabError, exitCode } from "./errors";
import { claimState } from "./hosts/claim";
import { statePath } from "./settings";

/** A named option, such as the profile, that is fixed when a lab is created. */
export interface Choice<Name extends string> {
    /** Names its option, and its file in the lab's state. */
    readonly kind: string;
    readonly options: Readonly<Record<Name, { readonly about: string }>>;
    /** For a lab that does not exist yet. */
    readonly fallback: Name;
    /** The command that gives an existing lab another option; by default, a new lab. */
    readonly change?: Readonly<Partial<Record<Name, string>>>;
}

/** The option that the lab has. */
export async function chosen<Name extends string>(choice: Choice<Name>): Promise<Name> {
    const name = await readFile(statePath(choice.kind), "utf8").catch(() => "");
    return isOption(choice, name) ? name : choice.fallback;
}

/**
 * Records which option the lab is created with.
 * @param name as typed; when omitted, the lab keeps its option
 * @throws LabError for an unknown name, or if the lab has hosts and another option
 */
export async function choose<Name extends string>(choice: Choice<Name>, name: string | undefined): Promise<void> {
    if (name === undefined) return;
    const { kind } = choice;
    if (!isOption(choice, name)) {
        const options = Object.entries<{ readonly about: string }>(choice.options);
        const known = options.map(([known, { about }]) => `  ${known}: ${about}`);
        throw new LabError(`unknown ${kind} ${name}; expected one of\n${known.join("\n")}`, exitCode.usage);
    }
    const present = await chosen(choice);
    if (name === present) return;
    if (existsSync(statePath("hosts"))) {
        const fix = choice.change?.[name] ?? `down, then up --${kind} ${name}`;
        throw new LabError(`the lab has the ${kind} ${present}; npm run lab -- ${fix}`);
    }
    await recordChoice(choice, name);
}

/** Records an option, even if the lab has hosts. */
export async function recordChoice<Name extends string>({ kind }: Choice<Name>, name: Name): Promise<void> {
    await claimState();
    await writeFile(statePath(kind), name);
}

function isOption<Name extends string>({ options }: Choice<Name>, name: string): name is Name {
    return Object.hasOwn(options, name);
}
