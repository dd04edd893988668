import { type Remote, RemoteError, type RemoteHost, type Tunnels } from "./remote";

/** One way to log in to a host. */
export interface Login {
    readonly remote: Remote & Tunnels;
    readonly host: RemoteHost;
}

/**
 * Wraps a Remote so that a host that it cannot log in to is tried in another way. The choice is made with an empty
 * command, so that no real command runs twice. Closing it closes only the first Remote.
 * @param other the other way for a host; undefined if there is none
 */
export function withOtherLogin(
    remote: Remote & Tunnels,
    other: (host: RemoteHost) => Promise<Login | undefined>,
): Remote & Tunnels {
    const chosen = new Map<string, Promise<Login>>();
    const tried = (login: Login): Promise<Login> => login.remote.exec(login.host, "true").then(() => login);
    const choose = (host: RemoteHost): Promise<Login> =>
        tried({ remote, host }).catch(async (error: unknown) => {
            const login = error instanceof RemoteError ? await other(host) : undefined;
            if (login === undefined) throw error;
            return tried(login);
        });
    const loginTo = (host: RemoteHost): Promise<Login> => {
        const key = JSON.stringify([host.address, host.ssh]);
        const login = chosen.getOrInsertComputed(key, () => choose(host));
        // A host that is booting may respond next time.
        login.catch(() => chosen.delete(key));
        return login;
    };
    return {
        exec: (host, ...command) => loginTo(host).then((login) => login.remote.exec(login.host, ...command)),
        connect: (host, ...target) => loginTo(host).then((login) => login.remote.connect(login.host, ...target)),
        close: () => remote.close(),
    };
}
