import assert from "node:assert/strict";
import { parse } from "yaml";
import { DISRUPTION, MEMBERSHIP } from "../../../../maintenance/checks/checks";
import { snapshots } from "../../../../maintenance/checks/snapshotAge";
import { readClusterText } from "../../../../maintenance/adapters/readClusterFile";
import { parseInventory } from "../../../../model/inventory";
import { clusterInventory } from "../../../../steps/cluster/inventory";
import { RECIPIENTS } from "../../../fakes/ageKeys";
import { CLUSTER_FILE } from "../../../fakes/existingCluster";
import { configWith } from "../../model/sampleConfig";

const findingsOf = (inventory) => snapshots.findings({ inventory, facts: { snapshots: {} } });
const ofStack = (added) => {
    const config = configWith((input) => Object.assign(input, added));
    return findingsOf(parseInventory(JSON.parse(JSON.stringify(clusterInventory(config, "")))));
};
const ofFile = (added) => findingsOf(readClusterText(`${CLUSTER_FILE}\n${added}`, "cluster.yaml").inventory);
const linesOf = ({ next }) => next.slice(next.indexOf("\n") + 1).replace("age1...", RECIPIENTS[0]);

describe("quorate status on a cluster without snapshots", () => {
    it("reports a problem for a stack, with two lines that enable them", () => {
        const [finding, ...others] = ofStack({});
        assert.deepEqual([finding?.severity, others, linesOf(finding).split("\n").length], ["problem", [], 2]);
        assert.deepEqual(ofStack({ snapshots: { ...parse(linesOf(finding)).snapshots, allowLocalOnly: true } }), []);
        assert.equal(ofStack({ snapshots: { interval: "2h" } }).length, 1);
    });

    it("only warns for another installer's cluster, which other tools may back up", () => {
        const [finding, ...others] = ofFile("");
        assert.deepEqual([finding?.severity, others], ["warning", []]);
        assert.deepEqual(ofFile(linesOf(finding)), []);
    });

    it("reports nothing if they are declined", () => {
        assert.match(ofStack({})[0].next, /`recipients: \[\]`/);
        assert.deepEqual(
            [ofStack({ snapshots: { recipients: [] } }), ofFile("snapshots: { recipients: [] }")],
            [[], []],
        );
    });
});

describe("quorate status on a cluster that keeps snapshots only on its hosts", () => {
    const recipients = [RECIPIENTS[0]];

    it("reports a problem, with a store that fixes it", () => {
        const [finding, ...others] = ofStack({ snapshots: { recipients } });
        assert.deepEqual([finding?.severity, others], ["problem", []]);
        assert.match(finding.found, /only on the control planes/);
        assert.deepEqual(ofStack({ snapshots: { recipients, ...parse(linesOf(finding)) } }), []);
    });

    it("reports nothing if a store is declined", () => {
        assert.match(ofStack({ snapshots: { recipients } })[0].next, /`allowLocalOnly: true`/);
        assert.deepEqual(ofStack({ snapshots: { recipients, allowLocalOnly: true } }), []);
    });

    it("only warns while the stack was last applied by a release in which it could not be declined", () => {
        const config = configWith((input) => (input.snapshots = { recipients }));
        const [finding] = findingsOf({ ...clusterInventory(config, ""), snapshotRecipients: undefined });
        assert.equal(finding.severity, "warning");
    });

    it("does not keep a run from starting", () => {
        for (const checks of [DISRUPTION, MEMBERSHIP]) assert.ok(!checks.includes(snapshots));
    });
});
