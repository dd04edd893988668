import assert from "node:assert/strict";
import { parseProgress } from "../../../../maintenance/adapters/host/rotationControl";
import { findingLines } from "../../../../maintenance/base/check";
import { rotation } from "../../../../maintenance/checks/rotation";
import { querySucceeded } from "../../../../maintenance/checks/facts/queryResult";
import { kubeadmInventory } from "../../../fakes/kubeadmCluster";
import { sampleInventory } from "../../../fakes/sampleCluster";

const ABOUT = "format 1\nid r1\nscope all\ngeneration 2\nnew-ca sha256:bb\n";
const SWITCHED = `${ABOUT}applied switch\ndone switched\n`;

/** @param outputs of cp1, cp2 and cp3 */
function findings(outputs: readonly string[], inventory = sampleInventory(), certificates = {}): string {
    const hosts = outputs.map((text, index) => [`cp${index + 1}`, querySucceeded(parseProgress(text, "cp"))]);
    return findingLines(
        rotation.findings({ inventory, facts: { rotation: Object.fromEntries(hosts), certificates } }),
    ).join("\n");
}

describe("the status of a key rotation", () => {
    it("is silent without one", () => assert.equal(findings(["", "", ""]), ""));

    it("names the next step of each stage", () => {
        const switched = [SWITCHED, SWITCHED, SWITCHED];
        assert.match(
            findings(["", ABOUT, ""]),
            /rotation r1 is not finished: not every host .*: run `quorate rotate`$/,
        );
        assert.match(findings([ABOUT.replace("all", "encryption")]), /`quorate rotate --only-encryption`$/);
        assert.match(
            findings(switched),
            /still work: set `security.keyGeneration: 2`.*; then run `quorate rotate --finish`$/,
        );
        assert.match(
            findings(switched, kubeadmInventory()),
            /still work: copy .*admin.conf.*`quorate discover`; .*`quorate users add`; then run/,
        );
        assert.match(
            findings(switched, { ...sampleInventory(), caHash: "sha256:bb" }),
            /still work: replace every other kubeconfig.*; then run `quorate rotate --finish`$/,
        );
        assert.match(
            findings([SWITCHED, `${ABOUT}applied retire\n`, ""]),
            /being retired: run `quorate rotate --finish`$/,
        );
    });

    it("reports a control plane that lacks the chain which the others have", () => {
        const serving = (hasChain) => querySucceeded([{ path: "/etc/kubernetes/ssl/apiserver.crt", hasChain }]);
        const mixed = { cp1: serving(true), cp3: serving(undefined) };
        assert.match(findings([], kubeadmInventory(), mixed), /^.*cp3.*cannot verify.*certs renew --host cp3`$/);
        assert.equal(findings([], kubeadmInventory(), { cp1: serving(undefined), cp3: serving(undefined) }), "");
        assert.doesNotMatch(findings([ABOUT], kubeadmInventory(), mixed), /cannot verify/);
    });

    it("is not read from the files of a newer quorate", () => {
        assert.throws(() => parseProgress("format 2\n", "cp1"), /a newer quorate wrote it/);
    });
});
