import assert from "node:assert/strict";
import type { Etcd } from "../../../../../maintenance/adapters/etcd/etcdctl";
import { EtcdViews } from "../../../../../maintenance/adapters/etcd/etcdViews";
import { sampleInventory } from "../../../../fakes/sampleCluster";

function viewsWith(respond: (host: string) => Promise<never[]>) {
    const queried: string[] = [];
    const members = ({ name }: { name: string }) => (queried.push(name), respond(name));
    return { queried, views: new EtcdViews({ members } as unknown as Etcd, sampleInventory()) };
}

describe("listing etcd members", function () {
    this.timeout(10_000);

    it("queries one host while it responds", async () => {
        const { views, queried } = viewsWith(async () => []);
        assert.equal((await views.list("cp1")).on.name, "cp2");
        assert.deepEqual(queried, ["cp2"]);
    });

    it("does not wait for unreachable hosts once another one responds", async () => {
        const { views } = viewsWith((host) => (host === "cp3" ? Promise.resolve([]) : new Promise(() => undefined)));
        assert.equal((await views.list()).on.name, "cp3");
    });

    it("waits for all unreachable hosts at the same time", async () => {
        const timeouts: (() => void)[] = [];
        const { views } = viewsWith(
            (host) =>
                new Promise((_, reject) => {
                    timeouts.push(() => reject(new Error(`${host}: no SSH`)));
                    if (timeouts.length === 3) timeouts.reverse().forEach((expire) => expire());
                }),
        );
        await assert.rejects(views.list("cp3"), /cp1: no SSH; cp2: no SSH; cp3: no SSH$/);
    });

    it("queries the host that it should avoid only if all others fail, even if that host responds first", async () => {
        const slowQuery = (isUp: boolean) => async (host: string) => {
            if (host === "cp1") return [];
            await new Promise(setImmediate);
            if (host === "cp3" && isUp) return [];
            throw new Error("no SSH");
        };
        assert.equal((await viewsWith(slowQuery(true)).views.list("cp1")).on.name, "cp3");
        assert.equal((await viewsWith(slowQuery(false)).views.list("cp1")).on.name, "cp1");
    });
});
