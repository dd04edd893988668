import assert from "node:assert/strict";
import { addEtcdEndpoint } from "../../../../../maintenance/phases/etcd/replaceMember";

describe("an etcd host that rejoins after a recovery had removed it", () => {
    /**
     * Adds the host's endpoint back.
     * @param endpoints each control plane's etcd endpoints; undefined if it is unreachable
     */
    const addEndpoint = async (endpoints: Readonly<Record<string, readonly string[] | undefined>>) => {
        const reported: string[] = [];
        const note = (what: string) => (host: string) => Promise.resolve(void reported.push(`${what} ${host}`));
        await addEtcdEndpoint({
            host: { name: "e2" },
            inventory: { hosts: Object.keys(endpoints).map((name) => ({ name, role: "control-plane" })) },
            progress: { report: () => undefined, warn: () => undefined },
            ports: {
                recovery: {
                    etcdServers: (host) => {
                        const members = endpoints[host];
                        return members ? Promise.resolve(members) : Promise.reject(new Error(`${host}: no SSH`));
                    },
                    setEtcdServers: (host, members) => note(`${members.join("+")} for`)(host),
                },
                unreadyApiServer: () => Promise.resolve(undefined),
                restore: { stop: note("stop"), start: note("start") },
            },
        });
        return reported;
    };

    it("is added back to all API servers, which restart one at a time", async () => {
        assert.deepEqual(await addEndpoint({ cp1: ["e1"], cp2: ["e1"] }), [
            "stop cp1",
            "e1+e2 for cp1",
            "start cp1",
            "stop cp2",
            "e1+e2 for cp2",
            "start cp2",
        ]);
    });

    it("is waited for after an interrupted attempt, before the next API server stops", async () => {
        assert.deepEqual(await addEndpoint({ cp1: ["e1", "e2"], cp2: ["e1"] }), [
            "start cp1",
            "stop cp2",
            "e1+e2 for cp2",
            "start cp2",
        ]);
    });

    it("changes nothing if all have it, and does not need lost control planes", async () => {
        assert.deepEqual(await addEndpoint({ cp1: undefined, cp2: ["e1", "e2"] }), []);
    });
});
