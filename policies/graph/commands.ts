import { hasExtraFiles } from "../../steps/controlPlane/componentFiles";
import { readInput } from "../../steps/remoteCommand";
import { expandSteps } from "../../steps/shared/sharedScripts";
import type { GraphResource, Typed } from "./resource";
import { UNKNOWN, type Value, at, text } from "./value";

const REMOTE_COMMAND = "command:remote:Command";
const LOCAL_COMMAND = "command:local:Command";
/** The resources of @pulumi/command 1.2.1 that open an SSH connection. */
const REMOTE_TYPES = [REMOTE_COMMAND, "command:remote:CopyToRemote", "command:remote:CopyFile"];

const SCRIPT = "script in stdin";
const SECRET_SCRIPT = "secret script in stdin";

/** A command, script or file that a resource sends to a host. */
export interface HostText {
    readonly resource: GraphResource;
    /** The property that contains it. */
    readonly place: string;
    readonly text: string;
}

/** Whether it is a remote or local Command. */
export function isCommand({ type }: Typed): boolean {
    return type === REMOTE_COMMAND || type === LOCAL_COMMAND;
}

/** Whether it connects to a host over SSH. */
export function isRemote({ type }: Typed): boolean {
    return REMOTE_TYPES.includes(type);
}

/** Whether it sends a command or a file to a host. */
export function sendsText(resource: Typed): boolean {
    return isCommand(resource) || isRemote(resource);
}

/**
 * The texts that appear in clear in previews and in the state: commands, text assets, and the scripts that quorate's
 * steps pass on standard input (before any secret). Other standard input is left out, because a rule cannot tell
 * whether it is secret. A script with a component's `files` is always secret.
 */
export function publicTexts(resource: GraphResource): readonly HostText[] {
    return commandsAndScripts(resource).filter((found) => found.place !== SECRET_SCRIPT);
}

function commandsAndScripts(resource: GraphResource): readonly HostText[] {
    if (!sendsText(resource)) return [];
    const places: readonly (readonly string[])[] = isCommand(resource)
        ? [["create"], ["update"], ["delete"]]
        : [["source", "text"]];
    const texts = places.flatMap((place) => {
        const found = text(at(resource.properties, ...place));
        return found === undefined ? [] : [{ resource, place: place[0] ?? "", text: found }];
    });
    const script = stdinOf(resource)?.script;
    const steps = script === undefined ? [] : expandSteps(script);
    // If any step writes a component's `files`, the whole input is a secret.
    const place = steps.some(hasExtraFiles) ? SECRET_SCRIPT : SCRIPT;
    return [...texts, ...steps.map((step) => ({ resource, place, text: step }))];
}

/** All texts, including standard input. They may be secret, so use them only to read settings. */
export function hostTexts(resource: GraphResource): readonly HostText[] {
    const stdin = stdinOf(resource)?.stdin ?? "";
    return [...commandsAndScripts(resource), ...(stdin === "" ? [] : [{ resource, place: "stdin", text: stdin }])];
}

/** Splits a command's standard input into the script of a quorate step, if any, and the rest. */
function stdinOf(resource: GraphResource): { readonly script?: string; readonly stdin: string } | undefined {
    const stdin = isCommand(resource) ? text(at(resource.properties, "stdin")) : undefined;
    return stdin === undefined ? undefined : (readInput(stdin) ?? { stdin });
}

/** The properties with the texts that it sends when it is created or updated. */
export function sentValues({ properties }: GraphResource): readonly Value[] {
    return [["create"], ["update"], ["stdin"], ["source", "text"]].map((place) => at(properties, ...place));
}

/** Whether it sends a text that is unknown during the preview. */
export function sendsUnknownText(resource: GraphResource): boolean {
    return sentValues(resource).includes(UNKNOWN);
}

/**
 * Identifies the host that a resource runs on: by its address, or by the resource itself if that is unknown or local.
 */
export function hostOf(resource: GraphResource): string {
    return text(at(resource.properties, "connection", "host")) ?? resource.urn;
}
