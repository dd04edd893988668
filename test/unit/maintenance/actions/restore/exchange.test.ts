import assert from "node:assert/strict";
import { exchange, giveBack, PutBackError } from "../../../../../maintenance/actions/restore/exchange";
import { together } from "../../../../../maintenance/base/onAllHosts";

const HOSTS = ["cp1", "cp2", "cp3"];
const ID = "0a";
type Call = "stop" | "exchangeData" | "giveDataBack" | "start";

/** Members with their own data or the snapshot's. Fails at one call, or dies there: then no call does anything any more. */
class Members {
    readonly data = new Map(HOSTS.map((host) => [host, "own"]));
    readonly running = new Set(HOSTS);
    calls = 0;
    private isDead = false;

    constructor(private readonly trouble: { readonly at: number; readonly dies: boolean } = { at: -1, dies: false }) {}

    readonly changes = {
        stop: (host: string) => this.call(() => this.running.delete(host)),
        exchangeData: (host: string) => this.call(() => this.write(host, "restored")),
        giveDataBack: (host: string) => this.call(() => this.write(host, "own")),
        start: (host: string) => this.call(() => this.running.add(host)),
    } satisfies Record<Call, (host: string) => Promise<void>>;

    traces = (host: string) => {
        const [made, kept] = this.data.get(host) === "own" ? [[ID], []] : [[], [ID]];
        return Promise.resolve({ claim: undefined, made, kept });
    };

    /** What most of the running members have: with less they serve nobody. */
    serving(): readonly string[] {
        const running = [...this.running].map((host) => this.data.get(host) ?? "");
        return ["own", "restored"].filter((data) => running.filter((each) => each === data).length > HOSTS.length / 2);
    }

    private write(host: string, data: string): void {
        assert.ok(!this.running.has(host), `${host} runs while its data is exchanged`);
        this.data.set(host, data);
    }

    private async call(change: () => unknown): Promise<void> {
        await Promise.resolve();
        const isHere = this.calls++ === this.trouble.at;
        if (isHere && this.trouble.dies) this.isDead = true;
        if (this.isDead || isHere) throw new Error("no answer");
        change();
        const kinds = new Set([...this.running].map((host) => this.data.get(host)));
        assert.ok(kinds.size < 2, "members of the old and of the new cluster run side by side");
    }
}

const report = () => undefined;
const all = (data: string) => HOSTS.map((host) => [host, data]);
const portsOf = ({ changes, traces }: Members) => ({
    ...changes,
    traces,
    startEtcd: (hosts: readonly string[]) => together(hosts, changes.start),
});
const run = (members: Members, beforeApi?: () => Promise<void>) =>
    exchange({ hosts: HOSTS, servers: [], id: ID, changes: portsOf(members), beforeApi, report });

describe("the exchange of data on all members", () => {
    const undisturbed = new Members();
    before(() => run(undisturbed));

    it("ends with the snapshot's on each", () => {
        assert.deepEqual([...undisturbed.data], all("restored"));
        assert.deepEqual(undisturbed.serving(), ["restored"]);
    });

    it("takes everything back when a host fails before all have other data", async () => {
        for (let at = 0; at < 2 * HOSTS.length; at++) {
            const members = new Members({ at, dies: false });
            await assert.rejects(run(members), PutBackError, `call ${at}`);
            assert.deepEqual([...members.data], all("own"));
            assert.deepEqual(members.serving(), ["own"]);
        }
    });

    it("takes everything back when the data cannot be made ready for API servers", async () => {
        const members = new Members();
        const beforeApi = () => Promise.reject(new Error("etcd does not serve it"));
        await assert.rejects(run(members, beforeApi), PutBackError);
        assert.deepEqual([...members.data], all("own"));
        assert.deepEqual(members.serving(), ["own"]);
    });

    it("takes nothing back that most members may have written since", async () => {
        for (const behind of [[], ["cp3"]]) {
            for (let at = 0; at < 2 * HOSTS.length; at++) {
                const members = new Members({ at, dies: false });
                HOSTS.forEach((host) => members.data.set(host, behind.includes(host) ? "own" : "restored"));
                behind.forEach((host) => members.running.delete(host));
                await run(members).catch((error: unknown) => assert.ok(!(error instanceof PutBackError)));
                assert.deepEqual(members.serving(), ["restored"], `call ${at}`);
            }
        }
    });

    it("goes on, or back, after its process was killed anywhere", async () => {
        for (let at = 0; at < undisturbed.calls; at++) {
            for (const [next, data] of [
                [exchange, "restored"],
                [giveBack, "own"],
            ] as const) {
                const members = new Members({ at, dies: true });
                await assert.rejects(run(members));
                const later = new Members();
                members.data.forEach((kept, host) => later.data.set(host, kept));
                HOSTS.filter((host) => !members.running.has(host)).forEach((host) => later.running.delete(host));
                await next({ hosts: HOSTS, servers: [], id: ID, changes: portsOf(later), report });
                assert.deepEqual([...later.data], all(data), `killed at call ${at}`);
                assert.deepEqual(later.serving(), [data]);
            }
        }
    });
});
