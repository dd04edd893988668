import type { Remote, Tunnels } from "../../../../../maintenance/adapters/ssh/remote";
import { openSsh, type SshOptions } from "../../../../../maintenance/adapters/ssh/ssh";
import { Duration } from "../../../../../model/duration";
import { testKey } from "../../../../fakes/sshServer";

export const clientKey = testKey();
/** The timeout for unreachable hosts. */
export const SHORT = Duration.milliseconds(700);
/** The timeout for reachable hosts, on a busy machine. */
export const LONG = Duration.seconds(20);

/** Opens SSH ports that are closed after each test. */
export function closingRemotes(): (change?: Partial<SshOptions>) => Remote & Tunnels {
    const opened: Remote[] = [];
    afterEach(() => opened.splice(0).forEach((remote) => remote.close()));
    return (change = {}) => {
        const remote = openSsh({ identity: { privateKey: clientKey.privateKey }, dialTimeout: LONG, ...change });
        opened.push(remote);
        return remote;
    };
}
