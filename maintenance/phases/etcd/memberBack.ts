import type { HostScope } from "../hostScope";
import type { Phase } from "../../base/phase";
import { awaitNothingLeft } from "../awaitNothingLeft";
import { runsMember } from "./moveLeaderAway";

/** The host's member of etcd answers a linearizable read again, so that the next one may go. */
export const memberBack: Phase<HostScope> = {
    name: "member-back",
    purpose: "proof",
    title: ({ host }) => `wait for the etcd member of ${host.name}`,
    deadline: ({ settings }) => settings.deadlines.ready,
    run: (scope) =>
        awaitNothingLeft(scope, {
            what: `the etcd member of ${scope.host.name} to respond`,
            deadline: scope.settings.deadlines.ready,
            missing: () => memberMissing(scope),
        }),
};

/** What the host's member lacks; nothing where it has none to have. */
export async function memberMissing(scope: HostScope): Promise<string[]> {
    if (!runsMember(scope)) return [];
    const { host, ports } = scope;
    const { members } = await ports.etcd.view();
    const member = members.find((candidate) => candidate.host === host.name);
    if (member === undefined) return [`etcd has no member on ${host.name}`];
    return member.unhealthy === "" ? [] : [`etcd on ${host.name}: ${member.unhealthy}`];
}
