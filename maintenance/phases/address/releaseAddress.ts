import type { HostScope } from "../hostScope";
import { HAND_OVER_DEADLINE } from "../../endpoints/forwarding";
import type { Phase } from "../../base/phase";
import { HAD_ADDRESS, mayHaveAddress } from "./handOverAddress";

/** A balancer that did not boot goes on leaving the virtual address to others until it is told that it may have it again. */
export const releaseAddress: Phase<HostScope> = {
    name: "release-address",
    purpose: "traffic",
    title: ({ host }) => `allow the virtual IP to fail over to ${host.name} again`,
    shouldRun: ({ notes }) => notes.read(HAD_ADDRESS) !== undefined,
    deadline: () => HAND_OVER_DEADLINE,
    run: mayHaveAddress,
};
