import type { HostScope } from "../hostScope";
import { HAND_OVER_DEADLINE } from "../../adapters/loadBalancers/forwarding";
import type { Phase } from "../../base/phase";
import { HAD_ADDRESS, mayHaveAddress } from "./handOverAddress";

/** Makes the host eligible for the VIP again. Without a reboot, it would keep its lowered priority. */
export const releaseAddress: Phase<HostScope> = {
    name: "release-address",
    purpose: "traffic",
    title: ({ host }) => `allow the virtual IP to fail over to ${host.name} again`,
    shouldRun: ({ notes }) => notes.read(HAD_ADDRESS) !== undefined,
    deadline: () => HAND_OVER_DEADLINE,
    run: mayHaveAddress,
};
