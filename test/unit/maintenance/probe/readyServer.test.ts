import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { followReadyServer, serversToFollow } from "../../../../maintenance/probe/probe";
import { kubeadmInventory } from "../../../fakes/kubeadmCluster";

describe("probing the API of a cluster without a shared endpoint", () => {
    const count = (installer, address: string, host: string) => {
        const sample = kubeadmInventory();
        const inventory = { ...sample, installer, endpoint: { ...sample.endpoint, address } };
        return serversToFollow(inventory, { host, port: 6443 }).length;
    };

    it("uses every server only for Kubespray's default, a kubeconfig with the first control plane", () => {
        assert.equal(count("kubespray", "10.89.0.21", "10.89.0.21"), 3);
        assert.equal(count("kubeadm", "10.89.0.21", "10.89.0.21"), 0);
        assert.equal(count("kubespray", "10.89.0.10", "10.89.0.10"), 0);
        assert.equal(count("kubespray", "10.89.0.21", "api.example.org"), 0);
    });

    it("switches away from an API server that is not ready, but only to one that is", async () => {
        let statuses = [200, 200];
        const listeners = [0, 1].map((index) =>
            createServer((_, response) => response.writeHead(statuses[index]!).end()).listen(0, "127.0.0.1"),
        );
        await Promise.all(listeners.map((each) => once(each, "listening")));
        const servers = listeners.map((each) => ({ host: "127.0.0.1", port: each.address().port }));
        const session = { ...servers[0]!, secure: false, headers: {} };
        const used: number[] = [];
        for (statuses of [
            [200, 200],
            [500, 500],
            [500, 200],
            [200, 200],
        ]) {
            await followReadyServer(session, servers);
            used.push(servers.findIndex(({ port }) => port === session.port));
        }
        listeners.forEach((each) => each.close());
        assert.deepEqual(used, [0, 0, 1, 1]);
    });
});
