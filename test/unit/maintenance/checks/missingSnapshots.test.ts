import assert from "node:assert/strict";
import { parse } from "yaml";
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
    it("reports a problem for a stack, with two lines that fix it", () => {
        const [finding, ...others] = ofStack({});
        assert.deepEqual([finding?.severity, others, linesOf(finding).split("\n").length], ["problem", [], 2]);
        assert.deepEqual(ofStack(parse(linesOf(finding))), []);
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
