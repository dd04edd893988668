import type { SharedFacts } from "../facts/sharedFacts";
import { type Check, staysUp, warning } from "../../base/check";
import { canReplace } from "./drainedPeers";

/**
 * Of several load balancers, each that goes down has a peer with its setup. A warning, because backends with different
 * names may serve the same clients. A cluster's only load balancer is a certain outage, which `outagesOf` reports.
 */
export const uniqueBalancers: Check<Pick<SharedFacts, "inventory">> = {
    name: "unique-balancers",
    title: "another load balancer has the setup of each that goes down",

    findings(view) {
        const { loadBalancers: all } = view.inventory;
        return all
            .filter((own) => all.length > 1 && !staysUp(view, own.host) && !all.some((other) => canReplace(other, own)))
            .map(({ host }) =>
                warning({
                    subject: host,
                    found: "no other load balancer has all its backends and systemd units, so requests can fail while it is down",
                    expected: "",
                    next: "give another one the same setup, and update the cluster file with `quorate discover --save FILE`",
                }),
            );
    },
};
