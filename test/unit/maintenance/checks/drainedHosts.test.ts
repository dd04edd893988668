import assert from "node:assert/strict";
import { querySucceeded } from "../../../../maintenance/checks/facts/queryResult";
import { gatherFacts } from "../../../../maintenance/checks/facts/gatherFacts";
import { gatherInService } from "../../../../maintenance/checks/facts/gatherInService";
import { noColours } from "../../../../maintenance/report/paint";
import { statusReport } from "../../../../maintenance/report/statusReport";
import { statusTable } from "../../../../maintenance/report/statusTable";
import { Duration } from "../../../../model/duration";
import { observationPorts } from "../../../fakes/observationPorts";
import { sampleInventory } from "../../../fakes/sampleCluster";
import { healthyFacts } from "../../../fakes/sampleFacts";

const DRAIN = { by: "ann@bastion", reason: "new disk", since: "2026-11-21T12:00:00Z", runId: "run-1" };
const OFF = { answered: false, why: "no route to host" };

describe("the status of a cluster with a drained host", () => {
    async function report(drained: string, ...off: string[]) {
        const fullInventory = sampleInventory();
        const facts = healthyFacts(fullInventory);
        for (const answers of [
            ...Object.values(facts),
            ...Object.values(facts.etcd),
            ...Object.values(facts.apiServers),
        ])
            for (const host of off) if (answers?.[host]) answers[host] = OFF;
        const down = (all, change) => all.map((each) => (off.includes(each.name) ? { ...each, ...change } : each));
        facts.kubernetes.value.nodes = down(facts.kubernetes.value.nodes, { ready: false, cordoned: true });
        for (const [name, { value }] of Object.entries(facts.balancers))
            if (value)
                facts.balancers[name] = querySucceeded(down(value, { operational: "down", administrative: "maint" }));
        const ports = Object.assign(observationPorts(fullInventory, facts), {
            drains: { read: async () => ({ [drained]: DRAIN }) },
        });
        const options = { timeout: Duration.seconds(5), clock: { now: () => facts.observedAt } };
        return statusReport(
            await gatherInService(fullInventory, (inventory) => gatherFacts(inventory, ports, options)),
        );
    }

    for (const host of ["w3", "cp3", "lb2"])
        it(`is healthy while ${host} is off, and shows who drained it and why`, async () => {
            const status = await report(host, host);
            assert.deepEqual(
                status.findings.map(({ message }) => message),
                [
                    `${host}: it was drained by ann@bastion at 2026-11-21T12:00:00Z (new disk); expected in service; after the repair, run \`quorate undrain ${host}\``,
                ],
            );
            assert.deepEqual([status.healthy, status.drained], [true, [{ host, ...DRAIN }]]);
            assert.match(statusTable(status, noColours), /new disk/);
        });

    it("excuses no other etcd member", async () => {
        assert.equal((await report("cp3", "cp2", "cp3")).healthy, false);
    });

    for (const [host, expected] of [
        ["cp1", /is in rotation on lb2.* is not cordoned/],
        ["lb1", /holds the VIP/],
    ])
        it(`warns if ${host} is in use again`, async () => {
            const { findings } = await report(host);
            assert.equal(findings.length, 1, JSON.stringify(findings));
            assert.match(findings[0].found, expected);
            assert.match(findings[0].next, /quorate drain/);
        });

    it("ignores a host that has been removed", async () => {
        assert.deepEqual((await report("w9")).findings, []);
    });
});
