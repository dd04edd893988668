import assert from "node:assert/strict";
import { givenDestination, relayHosts } from "../../../../maintenance/discover/reachHosts";

describe("an SSH destination of discover", () => {
    it("may have a user and a port, but no part that ssh would parse as an option", () => {
        const valid = ["lb1", "ops@lb1", "ssh://ops@lb1:2222", "fd00::1"];
        const invalid = ["-v", "ops@-v", "@lb1", "ops@", "ssh://lb1:70000", "lb1 lb2"];
        assert.deepEqual(
            [...valid, ...invalid].filter((text) => givenDestination.safeParse(text).success),
            valid,
        );
    });

    it("relays to the API, or else the kubeconfig's server does", () => {
        const relays = (login, balancers, server = "https://api.example.org:6443") =>
            relayHosts({ ssh: { user: "ann" }, destinations: {}, ...login }, balancers, server).map(
                ({ ssh, address }) => `${ssh.user}@${address}`,
            );
        const known = [{ role: "control-plane", address: "192.0.2.22" }];
        assert.deepEqual(relays({ destinations: { cp1: "one" }, known }, ["ops@lb1"]), [
            "ann@one",
            "ops@lb1",
            "ann@192.0.2.22",
        ]);
        assert.deepEqual(relays({}, []), ["ann@api.example.org"]);
        assert.deepEqual(relays({ known }, [], "https://127.0.0.1:6443"), []);
    });
});
