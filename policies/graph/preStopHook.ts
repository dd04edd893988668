import { type Value, at, count, hasUnknown, isAbsent, items, text } from "./value";
import type { Container } from "./workloads";

const SLEEP = /^(?:\S*\/)?sleep\s+(\d+(?:\.\d+)?)([sm]?)$/;
/** Commands that return at once. */
const IMMEDIATE = /^(?:\S*\/)?(?:true|:|echo|printf|exit|touch|rm|date|p?kill|killall|nginx -s \w+)(?:\s|$)/;
const SHELL = /(?:^|\/)(?:ba|a|da)?sh$/;

/** How long a preStop hook takes. */
export interface Delay {
    /** 0 without a hook. */
    readonly seconds: number;
    /** If false, the hook may take longer. */
    readonly isExact: boolean;
}

/** The length of a container's preStop hook, from its `sleep` action or the `sleep` commands of its script. */
export function preStopDelay({ value }: Container): Delay {
    const hook = at(value, "lifecycle", "preStop");
    const seconds = count(at(hook, "sleep", "seconds"));
    if (seconds !== undefined) return { seconds, isExact: true };
    if (hasUnknown(hook) || !isAbsent(at(hook, "httpGet"))) return { seconds: 0, isExact: false };
    const commands = commandsOf(at(hook, "exec", "command"));
    const sleeps = commands.map((command) => SLEEP.exec(command.replace(/^(?:then|else|do|exec)\s+/, "")));
    const lengths = sleeps.map((sleep) => Number(sleep?.[1] ?? 0) * (sleep?.[2] === "m" ? 60 : 1));
    const isExact = commands.every(
        (command) => SLEEP.test(command) || (IMMEDIATE.test(command) && !/[`(|]/.test(command)),
    );
    // Of a script with loops or branches, only its longest sleep counts.
    return { seconds: lengths.reduce((all, one) => (isExact ? all + one : Math.max(all, one)), 0), isExact };
}

/** Whether a container has a preStop hook, or may have one. */
export function hasPreStop({ value }: Container): boolean {
    return !isAbsent(at(value, "lifecycle", "preStop"));
}

function commandsOf(command: Value): string[] {
    const words = items(command).map((word) => text(word) ?? JSON.stringify(word ?? ""));
    const option = SHELL.test(words[0] ?? "")
        ? words.findIndex((word) => /^-[a-z]*$/.test(word) && word.includes("c"))
        : -1;
    const script = option < 0 ? words.join(" ") : (words[option + 1] ?? "");
    return script
        .split(/&&|\|\||[;\n]/)
        .map((each) => each.trim())
        .filter((each) => each !== "" && !each.startsWith("#"));
}
