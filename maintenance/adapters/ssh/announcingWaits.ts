import { noticeIfSlow } from "../../base/noticeIfSlow";
import type { Remote, Tunnels } from "./remote";

/** For commands that expect dead hosts: reports a long wait for a host that has not responded yet, once for each host. */
export function announcingWaits(remote: Remote & Tunnels, report: (line: string) => void): Remote & Tunnels {
    const known = new Set<string>();
    return {
        async exec(host, command, options) {
            const notice = () => {
                if (!known.has(host.name)) report(`waiting: ${host.name} does not respond over SSH yet`);
                known.add(host.name);
            };
            const result = await noticeIfSlow(remote.exec(host, command, options), notice);
            known.add(host.name);
            return result;
        },
        connect: (host, port, address) => remote.connect(host, port, address),
        close: () => remote.close(),
    };
}
