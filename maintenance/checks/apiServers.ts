import { inventoryHosts } from "../../model/inventory";
import type { SharedFacts } from "./facts/sharedFacts";
import { blocker, problem, staysUp, type Check } from "../base/check";

/**
 * The API servers that stay up are ready, and at least one stays. Each is queried directly, because an external load
 * balancer does not report their health.
 */
export const apiServers: Check<SharedFacts> = {
    name: "api-servers",
    title: "the API server of every control plane is ready",

    findings(view) {
        const names = inventoryHosts(view.inventory, "control-plane").map(({ name }) => name);
        const staying = names.filter((name) => staysUp(view, name));
        const unready = staying.filter((name) => !(name in view.apiServers) || view.apiServers[name] !== undefined);
        const out = names.filter((name) => !staysUp(view, name)).join(" and ");
        const problems = unready.map((name) =>
            problem({
                subject: name,
                found: `its API server is not ready (${view.apiServers[name] ?? "it was not queried"})`,
                expected: "200 from /readyz and the cluster's certificate",
                next: "read the log of the kube-apiserver static pod in /var/log/pods on the host",
            }),
        );
        const isAccepted = view.allowsDowntime && names.length === 1;
        if (out === "" || unready.length < staying.length || isAccepted) return problems;
        const next = "make sure that another control plane is ready";
        return [...problems, blocker(`without ${out}, no API server would be available`, next)];
    },
};
