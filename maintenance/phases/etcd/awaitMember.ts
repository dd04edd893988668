import type { Failures, Phase } from "../../base/phase";
import type { HostContext, HostScope } from "../hostScope";
import { verify } from "../verify";
import { runsMember } from "./moveLeaderAway";

/** Waits until the host's etcd member serves a linearizable read again, so that the next member may go down. */
export const awaitMember: Phase<HostScope> = {
    name: "member-back",
    purpose: "proof",
    title: ({ host }) => `wait for the etcd member of ${host.name}`,
    deadline: ({ settings }) => settings.deadlines.ready,
    run: (scope) => verify(scope, `the etcd member of ${scope.host.name} to respond`, () => memberFailures(scope)),
    trial: memberFailures,
};

/** Why the host's etcd member is not healthy; empty if it is, or if the host has none. */
export async function memberFailures(context: HostContext): Promise<Failures> {
    if (!runsMember(context)) return {};
    const { host, ports } = context;
    const { members } = await ports.etcd.view();
    const member = members.find((candidate) => candidate.host === host.name);
    if (member === undefined) return { "etcd member": `etcd has no member on ${host.name}` };
    return member.unhealthy === undefined ? {} : { "etcd member": `etcd on ${host.name}: ${member.unhealthy}` };
}

/** Starts an etcd unit that a drain has stopped. */
export const startMember: Phase<HostScope> = {
    name: "start-member",
    purpose: "control-plane",
    title: ({ host }) => `make sure that etcd runs on ${host.name}`,
    shouldRun: runsMember,
    run: ({ host, ports }) => ports.drains.start(host.name, "etcd"),
};
