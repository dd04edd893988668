import assert from "node:assert/strict";
import { peers } from "../../../../steps/host/hostPorts";
import type { Change } from "../../model/refusals";
import { configWith, withExternalEtcd } from "../../model/sampleConfig";

/** The ports of one host that another one must reach. */
function portsOf(to: string, from: string, change?: Change): readonly number[] {
    const config = configWith(change);
    const host = config.hosts.find(({ name }) => name === from)!;
    return peers(config, host).find((peer) => peer.host.name === to)?.ports ?? [];
}

describe("the ports of etcd that a host must reach", () => {
    it("are the peer and client ports if it has a member itself", () => {
        assert.deepEqual(portsOf("cp2", "cp1"), [2379, 2380, 6443, 10250]);
        assert.deepEqual(portsOf("e2", "e1", withExternalEtcd), [2379, 2380]);
    });

    it("are the client port for a control plane with external etcd, and none for other hosts", () => {
        assert.deepEqual(portsOf("e1", "cp1", withExternalEtcd), [2379]);
        assert.deepEqual(portsOf("e1", "w1", withExternalEtcd), []);
    });
});
