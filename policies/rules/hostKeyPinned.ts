import { isRemote, unpinnedHops } from "../graph/commands";
import { nameOf } from "../graph/resource";
import { at } from "../graph/value";
import { resourceRule } from "./rule";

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
    reads: ({ properties }) => [
        at(properties, "connection", "hostKey"),
        at(properties, "connection", "proxy", "hostKey"),
    ],
    check: (resource) =>
        unpinnedHops(resource).map(({ hop, host }) => ({
            resource,
            message:
                `${nameOf(resource)}: ${hop}${host === undefined ? "" : ` to ${host}`} has no hostKey, so any ` +
                `server is trusted; write ${hop}.hostKey: "ssh-ed25519 AAAA..."`,
        })),
});
