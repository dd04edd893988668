import type { Phase } from "../../base/phase";
import type { HostScope } from "../hostScope";
import { runsMember } from "./moveLeaderAway";

/** Starts an etcd unit that a drain has stopped. */
export const startMember: Phase<HostScope> = {
    name: "start-member",
    purpose: "control-plane",
    title: ({ host }) => `make sure that etcd runs on ${host.name}`,
    shouldRun: runsMember,
    run: ({ host, ports }) => ports.drains.start(host.name, "etcd"),
};
