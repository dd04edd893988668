import assert from "node:assert/strict";
import { LockLostError } from "../../../../../maintenance/base/errors";
import { evictRest, evictStorage } from "../../../../../maintenance/phases/pods/drainPhases";
import { surge } from "../../../../../maintenance/phases/pods/surge";
import { fakeClock } from "../../../../fakes/fakeClock";
import { RebootingHost } from "../rebootingHost";

interface Proxy {
    /** When its watch works again. */
    readonly watchesAt?: number;
    /** When it first syncs without a change, as it then does every 30 s in IPVS mode. */
    readonly periodicAt?: number;
    readonly minSyncPeriod?: number;
    readonly isUnreachable?: boolean;
}

/** Nodes n0, n1 and so on, whose clocks are an hour ahead. */
function cluster(...nodes: readonly Proxy[]) {
    const clock = fakeClock();
    const changes: number[] = [];
    const queries: string[] = [];
    const lastSync = ({ watchesAt = 0, periodicAt = Infinity, minSyncPeriod = 1000 }: Proxy) => {
        const now = clock.monotonic();
        const syncs = [-60_000];
        for (const at of changes.filter((each) => each >= watchesAt))
            if (at >= syncs.at(-1)) syncs.push(Math.max(at + 50, syncs.at(-1) + minSyncPeriod));
        for (let at = periodicAt; at <= now; at += 30_000) syncs.push(at);
        const at = Math.max(...syncs.filter((each) => each <= now));
        return { at: at + 3_600_000, age: now - at };
    };
    const proxies = {
        list: async () => nodes.map((proxy, index) => ({ node: `n${index}`, instance: `c${index}`, proxy })),
        sendChange: async () => void changes.push(clock.monotonic()),
        async lastSyncs(from, listed) {
            queries.push(from);
            return new Map(listed.flatMap(({ node, proxy }) => (proxy.isUnreachable ? [] : [[node, lastSync(proxy)]])));
        },
    };
    /** Drains a host. @returns the time until its pod's eviction */
    async function drain(name = "w1", phases = [evictStorage, evictRest]) {
        const host = Object.assign(new RebootingHost(name), { clock });
        const start = clock.monotonic();
        let waited: number | undefined;
        const leave = () => ((waited ??= clock.monotonic() - start), (host.pods = []), { kind: "evicted" });
        host.pod("web", { owner: "Deployment/web" });
        host.evictions = leave;
        const { scope } = host;
        scope.ports.proxies = proxies;
        scope.ports.pods.removeHolds = async () => void leave();
        for (const phase of phases) await phase.run(scope);
        return { waited, warnings: host.warnings.join("\n"), reports: host.reports };
    }
    return { proxies, changes, queries, drain };
}

describe("a drain and kube-proxy", () => {
    const HEALTHY = Array.from({ length: 300 }, () => ({}));

    for (const phase of [evictRest, surge])
        it(`waits in ${phase.name} until the last proxy has reconnected after an API outage`, async () => {
            const { drain } = cluster({}, { watchesAt: 20_000 }, { watchesAt: 70_000 });
            const { waited, warnings, reports } = await drain("w1", [phase]);
            assert.ok(waited > 70_000 && waited < 74_000, `${waited}`);
            assert.equal(warnings, "");
            assert.ok(reports.includes("kube-proxy has not synced yet on n2"), reports.join());
        });

    it("does not mistake a periodic sync for a working watch", async () => {
        const { waited } = await cluster({ watchesAt: 70_000, periodicAt: 5000 }).drain();
        assert.ok(waited > 70_000, `${waited}`);
    });

    it("costs one change and one command for a batch among 300 healthy nodes", async () => {
        const { drain, changes, queries } = cluster(...HEALTHY);
        for (const { waited, warnings } of await Promise.all([drain("w1"), drain("w2")]))
            assert.ok(waited < 500 && warnings === "", `${waited} ${warnings}`);
        assert.deepEqual([changes.length, queries], [1, ["w1"]]);
    });

    it("checks again for the next host: the previous one may have had the only API server", async () => {
        const { drain, queries } = cluster({});
        await drain("cp1");
        await drain("w1");
        assert.deepEqual([...new Set(queries)], ["cp1", "w1"]);
    });

    it("accepts a proxy with a long minSyncPeriod", async () =>
        assert.equal((await cluster({ watchesAt: 5000, minSyncPeriod: 10_000 }).drain()).warnings, ""));

    it("changes and queries nothing without kube-proxy", async () => {
        const { drain, changes, queries } = cluster();
        const { waited, warnings } = await drain();
        assert.deepEqual([waited, warnings, changes, queries], [0, "", [], []]);
    });

    it("warns once of a proxy that cannot be queried, and still waits for the others", async () => {
        const { drain } = cluster({ isUnreachable: true }, { watchesAt: 10_000 });
        const { waited, warnings } = await drain();
        assert.ok(waited > 10_000 && waited < 14_000, `${waited}`);
        assert.match(warnings, /^could not check that kube-proxy has synced on n0: .* from w1$/);
        assert.equal((await drain("w2")).warnings, "");
    });

    it("waits only once in a run for a proxy that never syncs", async () => {
        const { drain } = cluster({}, { watchesAt: Infinity });
        assert.match((await drain()).warnings, /^kube-proxy has not synced for 150s on n1, and may route/);
        assert.ok((await drain("w2")).waited < 3000);
    });

    for (const request of ["list", "sendChange", "lastSyncs"]) {
        it(`continues with a warning if ${request} keeps failing, but not without the lock`, async () => {
            const { drain, proxies } = cluster({});
            proxies[request] = () => Promise.reject(new Error("denied"));
            const { waited, warnings } = await drain();
            assert.deepEqual([waited < 3000, warnings], [true, "could not check that kube-proxy has synced: denied"]);
            proxies[request] = () => Promise.reject(new LockLostError("taken"));
            await assert.rejects(drain("w2"), LockLostError);
        });

        it(`keeps waiting if ${request} fails once`, async () => {
            const { drain, proxies } = cluster({ watchesAt: 10_000 });
            const works = proxies[request];
            proxies[request] = () => ((proxies[request] = works), Promise.reject(new Error("connection refused")));
            const { waited, warnings } = await drain();
            assert.deepEqual([waited > 10_000, warnings], [true, ""]);
        });
    }
});
