import assert from "node:assert/strict";
import { PRESETS } from "../../../model/cluster/failureDetection";
import { refuseUnsafeChanges } from "../../../components/cluster/settings/recorded";
import { clusterInventory } from "../../../steps/cluster/inventory";
import { configWith } from "../model/sampleConfig";
import { fenced, read } from "./manualText";

const PAGE = "docs/reference/failover.md";

describe("the page on failure detection times", () => {
    it("has the times of both presets", () => {
        const rows = [...read(PAGE).matchAll(/\| (\d+s) +\| (\d+s) +\|$/gm)].map(([, usual, fast]) => [usual, fast]);
        const columns = [PRESETS.default, PRESETS.fast].map(({ leader, node }) => [
            leader.leaseDuration,
            node.nodeGracePeriod,
            node.evictAfter,
            node.nodeLeaseDuration.times(1 / 4),
            node.connectionTimeout,
        ]);
        const [usual = [], fast = []] = columns;
        assert.deepEqual(
            rows,
            usual.map((time, index) => [String(time), String(fast[index])]),
        );
    });

    it("shows the warning for kubelets that would be slowed too soon", () => {
        const fast = configWith((input) => (input.failureDetection = { preset: "fast" }));
        const usual = configWith((input) => (input.failureDetection = { preset: "default" }));
        assert.throws(() => refuseUnsafeChanges(usual, clusterInventory(fast, "sha256:00")), {
            message: fenced(PAGE, "slower").trimEnd(),
        });
    });
});

describe("the page on lost control planes", () => {
    it("has the times of Kubernetes' defaults and of the fast preset", () => {
        const page = read("docs/reference/failover.md");
        const { leader, node } = PRESETS.default;
        assert.ok(page.includes(`expires, after ${leader.leaseDuration.wholeSeconds} s.`));
        assert.ok(page.includes(`from then on, ${node.nodeGracePeriod.wholeSeconds} s.`));
        assert.match(
            page,
            new RegExp(
                `^\\| ${node.nodeGracePeriod.wholeSeconds} s +\\|.*\n\\| ${node.evictAfter.wholeSeconds / 60} min`,
                "m",
            ),
        );
        assert.equal(PRESETS.fast.node.evictAfter.wholeSeconds, 60);
        assert.ok(page.includes(`${PRESETS.fast.node.nodeGracePeriod.wholeSeconds} s and one minute.`));
    });
});
