import assert from "node:assert/strict";
import { readClusterText } from "../../../../../maintenance/adapters/readClusterFile";
import { CLUSTER_FILE } from "../../../../fakes/existingCluster";
import { assertNothingLeft } from "../../engine/simulation/invariants";
import { Operator } from "./operator";

describe("the key acceptDowntime", function () {
    this.timeout(60_000);
    let operator;
    afterEach(() => {
        operator?.close();
        operator = undefined;
    });

    async function exits(status, line) {
        const { code, text } = await operator.quorate(line);
        assert.equal(code, status, text);
        return text;
    }

    it("is read from a cluster file", () => {
        const read = (more) => readClusterText(CLUSTER_FILE + more, "test").inventory.acceptDowntime;
        assert.deepEqual(["", "acceptDowntime: false\n", "acceptDowntime: true\n"].map(read), [
            undefined,
            undefined,
            true,
        ]);
    });

    it("is named by the refusal", async () => {
        operator = new Operator("lb1 lb2 cp1* w1+ w2+");
        assert.match(await exits(4, "reboot"), /only control plane.*for every run, set `acceptDowntime: true`/);
    });

    for (const shape of ["lb1 lb2 cp1* w1+ w2+", "cp1* cp2* w1 w2", "lb1 cp1* cp2* cp3* w1+ w2", "cp1*+"])
        it(`replaces the option on ${shape}, and the plan still names the outage`, async () => {
            operator = new Operator(shape, { acceptDowntime: true });
            assert.match(await exits(0, "reboot"), /Downtime:.*is down while/s);
            assert.ok([...operator.world.hosts.values()].every(({ boots }) => boots === 1));
            assertNothingLeft(operator.world);
            await exits(0, "certs renew");
        });

    it("holds for a resumed run", async () => {
        operator = new Operator("lb1 lb2 cp1* w1+ w2+", { acceptDowntime: true });
        operator.tokenExpiry = new Date(operator.world.now + 40 * 60_000);
        await exits(4, "reboot --host w1 --host cp1 --host lb1 --host-delay 20m");
        assert.equal(operator.world.hosts.get("cp1").boots, 0);
        operator.tokenExpiry = undefined;
        await exits(0, "resume");
        assert.equal(operator.world.hosts.get("cp1").boots, 1);
    });

    for (const [drained, peer] of [
        ["lb2", "lb1"],
        ["w2", "w1"],
    ])
        it(`does not cover the outage of ${peer} while ${drained} is drained`, async () => {
            operator = new Operator("lb1 lb2 cp1* w1+ w2+ w3", { acceptDowntime: true });
            await exits(0, `drain ${drained}`);
            const text = await exits(4, `reboot --host ${peer}`);
            assert.match(text, /pass --accept-downtime/);
            assert.doesNotMatch(text, /acceptDowntime/);
        });

    for (const [shape, isAccepted] of [
        ["cp1* cp2* w1 w2", true],
        ["lb1 cp1* cp2* cp3* w1 w2", false],
    ])
        it(`${isAccepted ? "waives" : "keeps"} the check of the endpoint's failover on ${shape}`, async () => {
            operator = new Operator(shape, { acceptDowntime: true });
            const seen = [];
            operator.inject(({ hosts }) => {
                const { stopApiServer } = hosts;
                hosts.stopApiServer = (name, options) => {
                    seen.push(options.acceptDowntime === true);
                    return stopApiServer(name, options);
                };
            });
            await exits(0, "reboot --host cp1");
            assert.deepEqual(seen, [isAccepted]);
        });
});
