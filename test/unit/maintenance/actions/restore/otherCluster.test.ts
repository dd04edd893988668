import assert from "node:assert/strict";
import {
    otherClusterProblems,
    otherCluster,
    snapshotVersionProblems,
} from "../../../../../maintenance/actions/restore/inspectSnapshot";
import { sampleInventory } from "../../../../fakes/sampleCluster";

describe("restoring another cluster's snapshot", () => {
    const own = sampleInventory();

    it("is accepted if the addresses and networks are the same", () => {
        assert.deepEqual(otherClusterProblems(own, own), []);
        assert.deepEqual(otherClusterProblems({ ...own, network: { ...own.network, mode: "vxlan" } }, own), []);
    });

    it("is refused with all reasons together", () => {
        const theirs = {
            ...own,
            endpoint: { ...own.endpoint, address: "10.1.1.1" },
            network: { ...own.network, pods: "10.9.0.0/16", mode: "none" as const },
        };
        const [endpoint, pods, network, ...others] = otherClusterProblems(theirs, own);
        assert.match(endpoint ?? "", /^its endpoint was 10\.1\.1\.1:6443, here it is 10\.89\.0\.10:6443/);
        assert.match(pods ?? "", /^its pod CIDR was 10\.9\.0\.0\/16/);
        assert.match(network ?? "", /^its pod network was the operator's own, here it is quorate's/);
        assert.deepEqual(others, []);
    });

    it("is accepted for API servers of the same minor version and the next", () => {
        assert.deepEqual(snapshotVersionProblems("v1.36.9", "v1.36.3"), []);
        assert.deepEqual(snapshotVersionProblems("v1.35.0", "v1.36.3"), []);
        assert.match(snapshotVersionProblems("v1.34.0", "v1.36.3")[0] ?? "", /create a cluster with v1\.34\.0/);
        assert.equal(snapshotVersionProblems("v1.37.0", "v1.36.3").length, 1);
    });

    it("names the nodes that exist in both clusters, and those that do not", () => {
        const hosts = own.hosts.filter(({ name }) => name !== "w3");
        assert.deepEqual(otherCluster(own, { ...own, hosts }), {
            cluster: "sample",
            sameNodes: ["cp1", "cp2", "cp3", "w1", "w2"],
            lostNodes: ["w3"],
        });
    });
});
