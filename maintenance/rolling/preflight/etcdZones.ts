import { joinWithAnd, warning } from "../../base/check";
import { hostZones } from "../../ports/disruptionFacts";
import type { PreflightCheck } from "./check";

/** In a cluster with several zones, etcd keeps its quorum without any one of them. A run is safe either way, so this is a warning. */
export const etcdZones: PreflightCheck = {
    name: "the zones of etcd's members",
    evaluate({ facts }) {
        const zones = hostZones(facts);
        if (new Set(zones.values()).size < 2) return [];
        const members = facts.inventory.etcd.members.map(({ host }) => host);
        return [...Map.groupBy(members, (host) => zones.get(host))]
            .filter(([zone, hosts]) => zone !== undefined && hosts.length * 2 >= members.length)
            .map(([zone, hosts]) =>
                warning({
                    subject: "",
                    found: `etcd loses its quorum if zone ${zone} fails, which has ${hosts.length} of its ${members.length} members (${joinWithAnd(hosts)})`,
                    expected: "",
                    next: "spread the members over three zones",
                }),
            );
    },
};
