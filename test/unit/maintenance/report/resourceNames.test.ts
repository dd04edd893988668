import assert from "node:assert/strict";
import { restorePlan, restorePlanText } from "../../../../maintenance/report/restoreText";
import { snapshotVerificationText } from "../../../../maintenance/report/snapshotVerification";
import { releasedJson } from "../../compatibility/released";

const INTERNAL = /minions|masterleases|peerserverleases|ranges|\bingress\b| controllers/;

describe("the objects of a snapshot", () => {
    const verified = releasedJson("snapshot/verify.json");
    const objects = { ...verified.opened.objects, controllers: 2 };

    it("have the names of Kubernetes resources in a verification", () => {
        const text = snapshotVerificationText({ ...verified, opened: { objects } });
        for (const line of ["6 nodes", "3 services", "1 ingresses", "2 replicationcontrollers"])
            assert.ok(text.includes(` ${line}\n`), line);
        assert.doesNotMatch(text, INTERNAL);
    });

    it("are not claimed to be checked without a key", () => {
        assert.match(snapshotVerificationText({ ...verified, opened: undefined }), /contents: not checked/);
    });

    it("have them in the text of a restore plan, and the released ones in its JSON", () => {
        const manifest = releasedJson(`snapshot/${verified.name}.json`);
        const plan = restorePlan(manifest, ["cp1"], objects, { revision: 9000, now: { minions: 7 }, newer: {} });
        assert.ok(plan.objects.some(({ kind }) => kind === "minions"));
        const text = restorePlanText(plan, new Date());
        assert.match(text, /^ +namespaces .*\n +nodes +6 +7 +0$/m);
        assert.doesNotMatch(text, INTERNAL);
    });
});
