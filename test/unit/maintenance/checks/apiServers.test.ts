import assert from "node:assert/strict";
import { GATE, HEALTH, DISRUPTION } from "../../../../maintenance/checks/checks";
import { reasons } from "../../../../maintenance/checks/evaluate";
import type { DisruptionFacts } from "../../../../maintenance/ports/disruptionFacts";
import { sampleDisruptionFacts } from "./disruption/sampleDisruptionFacts";

/** A cluster with an external load balancer, so quorate has no load balancer that reports which API servers are up. */
function external(
    apiServers: Readonly<Record<string, string>>,
    change: Partial<DisruptionFacts> = {},
): DisruptionFacts {
    const facts = sampleDisruptionFacts(change);
    return {
        ...facts,
        inventory: {
            ...facts.inventory,
            hosts: facts.inventory.hosts.filter(({ role }) => role !== "load-balancer"),
            endpoint: { ...facts.inventory.endpoint, kind: "external" },
            loadBalancers: [],
        },
        balancers: [],
        addressOwners: [],
        apiServers: { ...facts.apiServers, ...apiServers },
    };
}

const findingFor = (name: string, why: string) =>
    `${name}: its API server is not ready (${why}): read the log of the kube-apiserver static pod in /var/log/pods on the host`;

describe("the direct check of API servers", () => {
    it("lets a control plane go down if all others are ready, whatever its own state", () => {
        const facts = external({ cp1: "connection refused" });
        assert.deepEqual(reasons(DISRUPTION, { ...facts, runId: "r", goingDown: ["cp1"] }), []);
    });

    it("names each unreachable server, and keeps a control plane up unless another is ready", () => {
        const facts = external({ cp2: "connection refused", cp3: "/readyz says 500: etcd failed" });
        const found = [findingFor("cp2", "connection refused"), findingFor("cp3", "/readyz says 500: etcd failed")];
        const none = "without cp1, no API server would be available: make sure that another control plane is ready";
        assert.deepEqual(reasons(DISRUPTION, { ...facts, runId: "r", goingDown: ["cp1"] }), [...found, none]);
        assert.deepEqual(reasons(GATE, { ...facts, runId: "r", goingDown: ["cp1"] }), [...found, none]);
        assert.deepEqual(reasons(DISRUPTION, { ...facts, runId: "r", goingDown: ["w1"] }), found);
        assert.deepEqual(reasons(HEALTH, { ...facts, runId: "r", goingDown: [] }), found);
    });

    it("also applies with managed load balancers", () => {
        const facts = sampleDisruptionFacts({ apiServers: { cp1: undefined, cp2: undefined, cp3: "no answer" } });
        assert.deepEqual(reasons(DISRUPTION, { ...facts, runId: "r", goingDown: ["cp1"] }), [
            findingFor("cp3", "no answer"),
        ]);
    });

    it("does not count a server that was not queried as ready", () => {
        const facts = sampleDisruptionFacts({ apiServers: { cp1: undefined, cp2: undefined } });
        assert.deepEqual(reasons(HEALTH, { ...facts, runId: "r", goingDown: [] }), [
            findingFor("cp3", "it was not queried"),
        ]);
    });

    it("reports only the SSH failure for a host that is down", () => {
        const facts = external({ cp3: "no SSH" }, { unreachable: { cp3: "no SSH" } });
        const found = reasons(DISRUPTION, { ...facts, runId: "r", goingDown: ["cp1"] });
        assert.deepEqual(found, [
            "cp3: no SSH: check its power, console and network; if it is dead, turn it off by hand, then run `quorate fence cp3 --is-off` to continue without it",
        ]);
    });
});
