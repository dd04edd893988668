import { isRemote } from "../graph/commands";
import { at, isRecord, text } from "../graph/value";
import { finding } from "./finding";
import { resourceRule } from "./rule";

const HOPS = [["connection"], ["connection", "proxy"]];

/** TRAPS 60: the plugin accepts any host key unless one is given. */
export const hostKeyPinned = resourceRule({
    name: "host-key-pinned",
    wants: "Every SSH connection, including the bastion's, pins a host key.",
    why: "Without a host key, the plugin trusts any server that responds and sends it the host's secrets.",
    source: {
        title: "Pulumi Command: remote connection",
        url: "https://www.pulumi.com/registry/packages/command/api-docs/remote/command/#connection",
    },
    advice: "Write connection.hostKey, one line as in authorized_keys, read with ssh-keyscan in a network that you trust.",
    level: "mandatory",
    severity: "critical",
    concerns: isRemote,
    reads: ({ properties }) => HOPS.map((path) => at(properties, ...path, "hostKey")),
    check: (resource) =>
        HOPS.flatMap((path) => {
            const connection = at(resource.properties, ...path);
            // An unknown value is assumed to have a host key.
            if (!isRecord(connection) || (at(connection, "hostKey") ?? "") !== "") return [];
            const [hop, host] = [path.join("."), text(at(connection, "host"))];
            const problem = `${hop}${host === undefined ? "" : ` to ${host}`} has no hostKey, so any server is trusted`;
            return finding(resource, `${problem}; write ${hop}.hostKey: "ssh-ed25519 AAAA..."`);
        }),
});
