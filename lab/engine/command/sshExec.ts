import type { Client, ClientChannel } from "ssh2";
import { Environment } from "./previousOutput";

/**
 * The internals of the SSH library that set a variable and wait for the server's reply, which its `exec` does not do.
 */
interface Internals {
    readonly _protocol: {
        env(channel: number, key: string, value: string, wantReply: boolean): void;
        exec(channel: number, command: string, wantReply: boolean): void;
    };
    readonly _chanMgr: { readonly _channels: Record<string, Channel> };
}

interface Channel {
    readonly outgoing: { readonly id: number };
    readonly _callbacks: ((refused: boolean | Error) => void)[];
}

/** The server rejected an environment variable. */
export class RefusedVariable extends Error {
    constructor(readonly key: string) {
        super(`could not set environment variable ${JSON.stringify(key)}: ssh: setenv failed`);
    }
}

function setVariable(internals: Internals, channel: Channel, key: string, value: string): Promise<boolean> {
    return new Promise((resolve) => {
        channel._callbacks.push((refused) => resolve(refused === false));
        internals._protocol.env(channel.outgoing.id, key, value, true);
    });
}

/** Sets the variables one at a time, and stops at the first required one that is rejected. */
async function setVariables(internals: Internals, channel: Channel, required: Environment, optional: Environment) {
    const refused: string[] = [];
    for (const [key, value] of Object.entries(required)) {
        if (!(await setVariable(internals, channel, key, value))) throw new RefusedVariable(key);
    }
    for (const [key, value] of Object.entries(optional)) {
        if (!(await setVariable(internals, channel, key, value))) refused.push(key);
    }
    return refused;
}

/** A command and its environment variables. */
export interface SshCommand {
    readonly command: string;
    /** If the server refuses one of these variables, the command fails before it starts. */
    readonly required: Environment;
    /** If the server refuses one of these variables, that is only reported. */
    readonly optional: Environment;
    readonly onRefused: (key: string) => void;
    /**
     * Called before any more server data is read, because a fast command's exit may be in the same packet as its start.
     */
    readonly onStarted: (channel: ClientChannel) => void;
}

/** Delays the exec request until the server has replied for every variable. */
function variablesFirst(internals: Internals, { required, optional, onRefused }: SshCommand): void {
    const protocol = internals._protocol;
    const exec = protocol.exec.bind(protocol);
    protocol.exec = (id, command, wantReply) => {
        const channel = Object.values(internals._chanMgr._channels).find(({ outgoing }) => outgoing?.id === id);
        const started = channel?._callbacks.pop();
        if (channel === undefined || started === undefined) throw new Error("the SSH channel is gone");
        setVariables(internals, channel, required, optional).then(
            (refused) => {
                refused.forEach(onRefused);
                channel._callbacks.push(started);
                exec(id, command, wantReply);
            },
            (error: Error) => started(error),
        );
    };
}

/**
 * Starts a command in a session of its own. The client must not have run another command.
 * @throws RefusedVariable when the server does not take a required variable; the command does not run then.
 */
export function openSession(client: Client, command: SshCommand): Promise<void> {
    return new Promise((resolve, reject) => {
        if (Object.keys({ ...command.required, ...command.optional }).length > 0) {
            variablesFirst(client as unknown as Internals, command);
        }
        client.exec(command.command, (error, channel) => {
            if (error) return reject(error);
            serverCloses(channel);
            command.onStarted(channel);
            resolve();
        });
        client.once("close", () => reject(new Error("the connection was lost before the command started")));
    });
}

/**
 * Lets the server close the channel. ssh2 would close it as soon as both directions have ended (Node's autoDestroy),
 * and then a busy sshd, which sends the exit status after the output, would never send it.
 */
function serverCloses(channel: ClientChannel): void {
    const { _readableState, _writableState } = channel as unknown as Record<string, { autoDestroy: boolean }>;
    for (const state of [_readableState, _writableState]) if (state !== undefined) state.autoDestroy = false;
}
