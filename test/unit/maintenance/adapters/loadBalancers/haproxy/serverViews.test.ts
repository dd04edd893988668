import assert from "node:assert/strict";
import { serverViews } from "../../../../../../maintenance/adapters/loadBalancers/serverViews";
import type { BalancerServer } from "../../../../../../maintenance/ports/balancers";

const server = (backend: string, name: string, sessions: number): BalancerServer => ({
    backend,
    name,
    address: "10.89.0.21",
    port: 80,
    operational: "up",
    administrative: "ready",
    sessions,
    lastCheck: "L4OK",
});
const declared = {
    host: "lb1",
    backends: ["web", "web2"].map((name) => ({
        name,
        purpose: "ingress" as const,
        protocol: "http" as const,
        noticesWithinMs: 3000,
        servers: [],
    })),
};

describe("the views of a load balancer's servers", () => {
    it("include the sessions of each backend's companion backends", () => {
        const servers = [
            server("web", "cp1", 1),
            server("web-reads", "cp1", 2),
            server("web-reads", "cp2", 8),
            server("web2", "cp1", 16),
        ];
        assert.deepEqual(
            serverViews(servers, declared).map(({ backend, host, sessions }) => [backend, host, sessions]),
            [
                ["web", "cp1", 3],
                ["web2", "cp1", 16],
            ],
        );
    });
});
