import assert from "node:assert/strict";
import { PRESETS, leaderTimes, nodeTimes } from "../../../model/cluster/failureDetection";
import type { ClusterConfigInput } from "../../../model/clusterConfig";
import { type Change, refusals } from "./refusals";
import { configWith } from "./sampleConfig";

type Times = NonNullable<ClusterConfigInput["failureDetection"]>;

const detection =
    (failureDetection: Times): Change =>
    (input) =>
        (input.failureDetection = failureDetection);
const texts = (times: object) => Object.values(times).map(String);

describe("failure detection", () => {
    it("leaves node times unset and uses the default lease times if nothing is configured", () => {
        const config = configWith();
        assert.equal(nodeTimes(config), undefined);
        assert.deepEqual(texts(leaderTimes(config)), ["15s", "10s", "2s"]);
    });

    for (const preset of ["default", "fast"] as const) {
        it(`takes all times from the preset ${preset}, which the rules accept`, () => {
            const config = configWith(detection({ preset }));
            assert.deepEqual(leaderTimes(config), PRESETS[preset].leader);
            assert.deepEqual(nodeTimes(config), PRESETS[preset].node);
        });
    }

    it("lets a single time override a preset", () => {
        const config = configWith((input) => {
            detection({ preset: "fast", evictAfter: "90s" })(input);
            input.leaderElection = { retryPeriod: "2s" };
        });
        assert.deepEqual(texts(leaderTimes(config)), ["8s", "5s", "2s"]);
        assert.deepEqual(nodeTimes(config), { ...PRESETS.fast.node, evictAfter: nodeTimes(config)?.evictAfter });
        assert.equal(String(nodeTimes(config)?.evictAfter), "90s");
    });

    it("completes a single time with the defaults", () => {
        const config = configWith(detection({ evictAfter: "60s" }));
        assert.deepEqual(texts(nodeTimes(config) ?? {}).sort(), ["10s", "40s", "45s", "50s", "60s"]);
    });

    it("treats an undefined key as omitted", () => {
        const config = configWith(detection({ preset: undefined, evictAfter: undefined }));
        assert.equal(nodeTimes(config), undefined);
    });

    const grace = "failureDetection.nodeGracePeriod";
    refusals([
        [
            "a grace period that covers fewer than four Lease renewal attempts",
            detection({ preset: "fast", nodeLeaseDuration: "20s" }),
            grace,
            /^20s is not longer than nodeLeaseDuration, 20s; increase it, or reduce that setting$/,
        ],
        [
            "a grace period that covers fewer than four status reports",
            detection({ preset: "fast", nodeStatusInterval: "5s" }),
            grace,
            /^20s is not longer than 4 x nodeStatusInterval, 20s; increase it/,
        ],
        [
            "a grace period in which kubelet may still use a dead connection",
            detection({ nodeGracePeriod: "45s" }),
            grace,
            /^45s is not longer than connectionTimeout, 45s; increase it/,
        ],
        [
            "a grace period that is longer than reinstalled hosts wait",
            detection({ nodeGracePeriod: "121s" }),
            grace,
            /^121s is longer than reinstalled hosts wait; write 120s or less/,
        ],
        [
            "evictions from a node that is back",
            detection({ preset: "fast", evictAfter: "8s" }),
            "failureDetection.evictAfter",
            /^8s is shorter than the 9s that .*; write 9s or more/,
        ],
        [
            "a dead connection timeout that is too short",
            detection({ connectionTimeout: "2s" }),
            "failureDetection.connectionTimeout",
            /is too short; write 3s or more/,
        ],
        [
            "fractions of a second where only whole seconds are supported",
            detection({ nodeLeaseDuration: "12500ms" }),
            "failureDetection.nodeLeaseDuration",
            /is not a whole number of seconds; round it/,
        ],
        [
            "a Lease duration that conflicts with the preset's other times",
            (input) => {
                detection({ preset: "fast" })(input);
                input.leaderElection = { renewDeadline: "10s" };
            },
            "leaderElection.leaseDuration",
            /^8s is not longer than renewDeadline 10s; increase it$/,
        ],
        [
            "an unknown preset",
            (input) => Object.assign(input, { failureDetection: { preset: "slow" } }),
            "failureDetection.preset",
            /default/,
        ],
    ]);
});
