import assert from "node:assert/strict";
import type { ClusterConfigInput } from "../../../../model/clusterConfig";
import { renderForgetPeer } from "../../../../steps/loadBalancer/forgetPeer";
import { renderLoadBalancer } from "../../../../steps/loadBalancer/loadBalancerScript";
import { configWith, hostInput } from "../../model/sampleConfig";
import { bashHost } from "../bashHost";
import { loaded } from "../fakeServices";
import { assertSameStateAfterKills, KILL_TIMEOUT_MS } from "../killedAtEachLine";
import { withoutPacketFilter } from "../packetFilter/withoutPacketFilter";
import { fakeBalancer } from "./fakeBalancer";

const step = (change?: (input: ClusterConfigInput) => void) => {
    const config = configWith(change);
    return withoutPacketFilter(renderLoadBalancer(config.hosts[0]!, config));
};
const replaced = step((input) => (input.hosts[1] = hostInput("load-balancer", "lb3", 13)));
const replacedAgain = step((input) => (input.hosts[1] = hostInput("load-balancer", "lb4", 14)));
const alone = step((input) => {
    input.hosts.splice(1, 1);
    input.endpoint.allowSingleLoadBalancer = true;
});

describe("a load balancer that is no longer configured", () => {
    const host = bashHost();
    beforeEach(() => {
        fakeBalancer(host());
        host().changes(step());
    });
    /** This load balancer's VRRP peers. */
    const peers = () => {
        const blocks = loaded(host(), "keepalived.service").matchAll(/^ {4}unicast_peer \{([^}]*)\}$/gm);
        return [...blocks].flatMap(([, peers = ""]) => peers.trim().split(/\s+/));
    };
    const forget = (peer: string) => host().changes(renderForgetPeer(peer));

    it("stays a VRRP peer until it is removed", () => {
        host().changes(replaced);
        assert.deepEqual(peers(), ["10.89.0.13", "10.89.0.12"]);
        assert.deepEqual(host().changes(replaced), []);
        forget("10.89.0.12");
        assert.deepEqual(peers(), ["10.89.0.13"]);
        assert.deepEqual(forget("10.89.0.12"), []);
    });

    it("also stays the peer of a single remaining one", () => {
        host().changes(alone);
        assert.deepEqual(peers(), ["10.89.0.11", "10.89.0.12"]);
        forget("10.89.0.12");
        assert.deepEqual(peers(), ["10.89.0.11"]);
        host().changes(replaced);
        assert.deepEqual(peers(), ["10.89.0.13"]);
    });

    it("stays a peer if another change comes before its removal", () => {
        host().changes(replaced);
        host().changes(replacedAgain);
        assert.deepEqual(peers(), ["10.89.0.14", "10.89.0.13", "10.89.0.12"]);
    });

    it("is an ordinary peer again if it is configured again", () => {
        host().changes(replaced);
        host().changes(step());
        assert.deepEqual(peers(), ["10.89.0.12", "10.89.0.13"]);
        host().changes(replaced);
        assert.deepEqual(peers(), ["10.89.0.13", "10.89.0.12"]);
    });

    it("is not confused with another one after its removal", () => {
        host().changes(replaced);
        for (const other of ["10.89.0.1", "10.89.0.120", "10.89.0.13"]) assert.deepEqual(forget(other), []);
        assert.deepEqual(peers(), ["10.89.0.13", "10.89.0.12"]);
    });

    it("stays a peer, or is dropped, wherever either step is killed @simulation", () => {
        assertSameStateAfterKills(host(), replaced);
        assertSameStateAfterKills(host(), renderForgetPeer("10.89.0.12"));
        assert.deepEqual(peers(), ["10.89.0.13"]);
    }).timeout(KILL_TIMEOUT_MS);
});
