import type { HostScope } from "../hostScope";
import { HAND_OVER_DEADLINE } from "../../adapters/loadBalancers/forwarding";
import type { Phase } from "../../base/phase";
import { HAD_ADDRESS } from "./handOverAddress";

/**
 * Moves the VIP back to this load balancer if the run's settings ask for that. Otherwise it stays where it is (TRAPS
 * 30).
 */
export const takeAddressBack: Phase<HostScope> = {
    name: "take-address-back",
    purpose: "traffic",
    title: ({ host }) => `move the virtual IP back to ${host.name}`,
    shouldRun: ({ settings, notes }) => settings.takeAddressBack && notes.read(HAD_ADDRESS) !== undefined,
    deadline: () => HAND_OVER_DEADLINE,
    run: ({ host, ports, progress }) =>
        ports.virtualAddress.release(host.name, { now: true, report: (line) => progress.report(line) }),
};
