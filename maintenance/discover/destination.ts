import { destinationSchema } from "../../model/clusterFile";
import { storedPort, storedText, storedUser } from "../../model/storedValues";

/** The parts of `[USER@]HOST` or `ssh://[USER@]HOST[:PORT]`, as ssh takes them. */
export function parseDestination(text: string): { destination: string; user?: string; port?: number } {
    const [, target = text, port] = /^ssh:\/\/(.*?)(?::(\d+))?\/?$/.exec(text) ?? [];
    const at = target.lastIndexOf("@");
    return {
        destination: target.slice(at + 1),
        ...(at >= 0 && { user: target.slice(0, at) }),
        ...(port !== undefined && { port: Number(port) }),
    };
}

/** An SSH destination on the command line. */
export const givenDestination = storedText("an SSH destination: [USER@]HOST or ssh://[USER@]HOST:PORT", (text) => {
    const { destination, user, port } = parseDestination(text);
    return [
        destinationSchema.safeParse(destination),
        storedUser.optional().safeParse(user),
        storedPort.optional().safeParse(port),
    ].every(({ success }) => success);
});
