import assert from "node:assert/strict";
import { claimAll, claimOne, refuseWhileClaimed } from "../../../../../maintenance/engine/lock/hostLock";
import type { RestoreClaim } from "../../../../../maintenance/cluster/restore";
import { LockHeldError } from "../../../../../maintenance/base/lockErrors";

const HOSTS = ["cp1", "cp2", "cp3"];
const claimOf = (holder: string, id = "0a"): RestoreClaim => ({
    id,
    snapshot: "sample-1",
    holder,
    since: "2026-11-28T10:00:00Z",
});

/** Control planes that keep claims as claim.sh and release.sh do; one of them may give no answer. */
function controlPlanes(standing: Readonly<Record<string, RestoreClaim>>, silent?: string) {
    const kept = new Map(Object.entries(standing));
    const answer = (host: string) => (host === silent ? Promise.reject(new Error("no answer")) : Promise.resolve());
    return {
        kept,
        changes: {
            async traces(host: string) {
                await answer(host);
                return { claim: kept.get(host), made: [], kept: [] };
            },
            async claim(host: string, claim: RestoreClaim, instead?: RestoreClaim) {
                await answer(host);
                const found = kept.get(host);
                if (found === undefined || found.holder === claim.holder || found.holder === instead?.holder)
                    kept.set(host, claim);
                return kept.get(host) ?? claim;
            },
            async release(host: string, claim: RestoreClaim) {
                await answer(host);
                if (kept.get(host)?.holder === claim.holder) kept.delete(host);
            },
        },
    };
}

describe("the claims of a restore", () => {
    const brokenOff = claimOf("dead");

    it("are gone when a control plane did not take one", async () => {
        const { kept, changes } = controlPlanes({}, "cp3");
        await assert.rejects(claimAll(HOSTS, claimOf("me"), undefined, changes), /no answer/);
        assert.deepEqual([...kept], []);
    });

    it("are those of what broke off again when it cannot be gone on with: its data is on the hosts", async () => {
        const { kept, changes } = controlPlanes({ cp1: brokenOff, cp2: brokenOff, cp3: brokenOff }, "cp3");
        await assert.rejects(claimAll(HOSTS, claimOf("me"), brokenOff, changes), /no answer/);
        assert.deepEqual([...kept.values()], [brokenOff, brokenOff, brokenOff]);
    });

    it("leave to another one what it has taken over", async () => {
        const { kept, changes } = controlPlanes({ cp1: brokenOff, cp2: claimOf("faster"), cp3: claimOf("faster") });
        await assert.rejects(claimAll(HOSTS, claimOf("me"), brokenOff, changes), LockHeldError);
        assert.deepEqual(
            [...kept.values()].map(({ holder }) => holder),
            ["dead", "faster", "faster"],
        );
    });
});

describe("the claim of one control plane", () => {
    const agreed = () => Promise.resolve();
    const one = (holder: string, change: Partial<Parameters<typeof claimOne>[0]> = {}) => ({
        host: "cp1",
        others: ["cp2", "cp3"],
        claim: claimOf(holder),
        instead: undefined,
        check: agreed,
        ...change,
    });

    it("is given up beside that of another one, so that two who begin at once never end two members", async () => {
        const { kept, changes } = controlPlanes({});
        const both = [one("me"), one("other", { host: "cp2", others: ["cp1", "cp3"] })];
        const ends = await Promise.allSettled(both.map((wanted) => claimOne(wanted, changes)));
        const refused = ends.filter((end) => end.status === "rejected" && end.reason instanceof LockHeldError);
        assert.ok(refused.length > 0);
        assert.equal(kept.size, both.length - refused.length);
    });

    it("is given up when things have changed since they were agreed to", async () => {
        const { kept, changes } = controlPlanes({ cp1: claimOf("dead") });
        const check = () => Promise.reject(new Error("cp3 has died"));
        await assert.rejects(claimOne(one("me", { check, instead: claimOf("dead") }), changes), /cp3 has died/);
        assert.deepEqual([...kept], [["cp1", claimOf("dead")]]);
    });
});

describe("a change of etcd's members", () => {
    const traces = (snapshot: string) => {
        const { changes } = controlPlanes({ cp2: { ...claimOf("me"), snapshot } }, "cp1");
        return (host: string) => changes.traces(host);
    };

    it("is refused while other data comes to them, also when no API server knows of that", async () => {
        for (const command of ["quorate recover", "quorate restore sample-1"])
            await assert.rejects(
                refuseWhileClaimed(HOSTS, traces(command), "quorate etcd replace"),
                (error) =>
                    error instanceof LockHeldError && error.message.includes(`wait until \`${command}\` has ended`),
            );
        await refuseWhileClaimed(HOSTS, controlPlanes({}).changes.traces, "quorate etcd replace");
    });

    it("may be what a replacement that broke off waits for", async () => {
        await refuseWhileClaimed(HOSTS, traces("quorate etcd replace cp2"), "quorate etcd replace");
    });
});
