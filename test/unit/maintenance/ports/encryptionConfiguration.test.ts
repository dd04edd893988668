import assert from "node:assert/strict";
import { stringify } from "yaml";
import { missingProviders } from "../../../../maintenance/ports/encryptionConfiguration";

const SECRET = "c2VjcmV0IG9mIHRoZSBjbHVzdGVy";
const OLD = { aescbc: { keys: [{ name: "old", secret: SECRET }] } };
const NEW = { secretbox: { keys: [{ name: "new", secret: "bmV3" }] } };
const KMS = { kms: { apiVersion: "v2", name: "vault", endpoint: "unix:///run/kms.sock" } };
const IDENTITY = { identity: {} };
const file = (providers: object[], resources = ["secrets"]) => stringify({ resources: [{ resources, providers }] });

describe("an encryption configuration that has changed since a snapshot", () => {
    for (const [what, earlier, current, missing] of [
        ["no encryption at all", "", "", []],
        ["a new first key", file([OLD]), file([NEW, OLD]), []],
        ["JSON", file([OLD]), JSON.stringify({ resources: [{ resources: ["secrets"], providers: [OLD] }] }), []],
        ["a wildcard", file([OLD]), file([OLD, IDENTITY], ["*."]), []],
        ["a moved KMS socket", file([KMS]), file([{ kms: { ...KMS.kms, endpoint: "unix:///other" } }]), []],
        ["a rotated key", file([OLD]), file([NEW]), ["the aescbc key old for secrets"]],
        ["another secret", file([OLD]), file([OLD]).replace(SECRET, "bmV3"), ["the aescbc key old for secrets"]],
        ["encryption turned off", file([KMS, IDENTITY]), "", ["the KMS v2 provider vault for secrets"]],
        ["encryption turned on", "", file([NEW]), ["the provider identity for secrets"]],
        [
            "a dropped resource",
            file([OLD], ["secrets", "configmaps"]),
            file([OLD]),
            ["the aescbc key old for configmaps"],
        ],
        ["a narrower wildcard", file([OLD], ["*.*"]), file([OLD], ["*.apps"]), ["the aescbc key old for *.*"]],
    ] as const)
        it(`is ${missing.length === 0 ? "enough" : "not enough"} with ${what}`, () =>
            assert.deepEqual(missingProviders(earlier, current), missing));

    it("is not quoted if it is invalid", () => {
        assert.throws(() => missingProviders("", `secret: [${SECRET}`), {
            message: "the current file is not a valid EncryptionConfiguration",
        });
    });
});
