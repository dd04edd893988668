import assert from "node:assert/strict";
import { parsePound } from "../../../../../../maintenance/adapters/loadBalancers/pound/poundOutput";

const backend = (name: string, protocol: "http" | "tcp") => ({
    name,
    purpose: "ingress" as const,
    protocol,
    servers: ["cp1", "cp2"].map((server, index) => ({ name: server, address: `10.89.0.2${index + 1}`, port: 80 })),
    noticesWithinMs: 4000,
});
const balancer = { backends: [backend("web", "http"), backend("secure", "tcp")] };

/** As Pound 4.16 prints it, shortened. */
function list(...addresses: readonly string[]): string {
    const backends = addresses.map((address) => ({
        address,
        alive: true,
        enabled: address !== "10.89.0.22:80",
        type: "backend",
    }));
    const control = {
        name: null,
        services: [{ name: null, backends: [{ alive: true, enabled: true, type: "control" }] }],
    };
    return JSON.stringify({
        listeners: [control, { name: "web", services: [{ name: "web", backends }] }],
        version: "4.16",
    });
}

describe("parsing Pound's servers", () => {
    it("names them after their hosts, whatever their order in the configuration", () => {
        const servers = parsePound(list("10.89.0.22:80", "10.89.0.21:80"), balancer);
        assert.deepEqual(
            servers.map(({ name, path, administrative }) => [name, path, administrative]),
            [
                ["cp2", "/web/web/0", "maint"],
                ["cp1", "/web/web/1", "ready"],
            ],
        );
    });

    it("names a server that is not in the inventory by its address", () => {
        assert.deepEqual(
            parsePound(list("10.89.0.29:80"), balancer).map(({ name }) => name),
            ["10.89.0.29:80"],
        );
    });

    it("counts connections with a request in flight, but no idle ones", () => {
        const socket = (times: string) => `0 0 10.89.0.11:4711 10.89.0.21:80 cubic wscale:7,7 ${times} lastack:3`;
        const sockets = [
            socket("lastsnd:4000 lastrcv:9000"),
            socket("lastsnd:4000 lastrcv:12"),
            socket("lastsnd:4000"),
            socket("lastsnd:4000 lastrcv:3990"),
        ];
        const [cp1] = parsePound([list("10.89.0.21:80"), ...sockets].join("\n"), balancer);
        assert.equal(cp1?.sessions, 3);
    });

    it("rejects output that is not Pound's", () => {
        assert.throws(
            () => parsePound("poundctl: can't connect", balancer),
            /"poundctl: can't connect"; expected Pound 4\.16's list/,
        );
    });
});
