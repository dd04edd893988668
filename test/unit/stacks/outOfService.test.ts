import assert from "node:assert/strict";
import type { ClusterConfigInput } from "../../../model/clusterConfig";
import { joiningHosts, refuseUnsafeChanges, serviceNotices } from "../../../components/cluster/settings/recorded";
import { clusterInventory } from "../../../steps/cluster/inventory";
import { renderVerify, verifiedConfig } from "../../../steps/cluster/verifyScript";
import { corednsObjects } from "../../../steps/network/coredns";
import { configWith, OTHER_HOST_KEY } from "../model/sampleConfig";

const recorded = (change?: (input: ClusterConfigInput) => void) => clusterInventory(configWith(change), "sha256:00");
const withOutOfService = (name: string, change?: (input: ClusterConfigInput) => void) =>
    configWith((input) => {
        input.hosts.find((host) => host.name === name)!.outOfService = true;
        change?.(input);
    });

describe("a host that is out of service", () => {
    it("must be a worker", () => {
        for (const name of ["cp1", "lb1"])
            assert.throws(() => withOutOfService(name), /\]\.outOfService: only workers .* quorum/);
    });

    it("must not be the only ingress host, but can be replaced as such", () => {
        const ingress = (name: string) => (input: ClusterConfigInput) => (input.endpoint.ingressHosts = [name]);
        assert.throws(
            () => withOutOfService("w3", ingress("w3")),
            /ingressHosts: all of these hosts are out of service/,
        );
        refuseUnsafeChanges(withOutOfService("w3", ingress("w2")), recorded(ingress("w3")));
    });

    it("keeps node-local load balancing from being disabled", () => {
        const before = recorded((input) => (input.endpoint.localBalancer = true));
        assert.throws(
            () => refuseUnsafeChanges(withOutOfService("w3"), before),
            /localBalancer: .*out of service \(w3\)/,
        );
    });

    for (const [state, before, joins] of [
        ["has joined", recorded(), []],
        ["is new", recorded((input) => input.hosts.pop()), ["w3"]],
        ["was reinstalled", recorded((input) => (input.hosts.at(-1)!.hostKey = OTHER_HOST_KEY)), ["w3"]],
    ] as const)
        it(`and ${state} ${joins.length > 0 ? "joins only when it returns" : "stays recorded"}`, () => {
            assert.deepEqual([...joiningHosts(withOutOfService("w3"), before)], []);
            const machines = renderVerify(withOutOfService("w3"), before).settings?.["machines"] as string[];
            const verified = verifiedConfig(
                withOutOfService("w3"),
                machines.map((line) => `verified ${line}`).join("\n"),
            );
            assert.deepEqual([...joiningHosts(configWith(), clusterInventory(verified, "sha256:00"))], joins);
        });

    it("does not count as a node for CoreDNS, which must survive the drain of another worker", () => {
        const toleration = /"node-role.kubernetes.io\/control-plane","operator":"Exists"/;
        assert.doesNotMatch(JSON.stringify(corednsObjects(configWith())), toleration);
        assert.match(JSON.stringify(corednsObjects(withOutOfService("w3"))), toleration);
    });

    it("is named by every pulumi up until it has returned", () => {
        const whileOut = clusterInventory(withOutOfService("w3"), "sha256:00");
        assert.match(
            serviceNotices(withOutOfService("w3"), recorded()).join(),
            /^w3 is out of service.*nothing changes on the host$/,
        );
        assert.deepEqual(serviceNotices(withOutOfService("w3"), whileOut), ["w3 is out of service and is skipped"]);
        assert.match(serviceNotices(configWith(), whileOut).join(), /^w3 returns to service; run `quorate upgrade`/);
        assert.deepEqual(serviceNotices(configWith(), recorded()), []);
    });
});
