import assert from "node:assert/strict";
import { parse } from "yaml";
import { encryptedResources, encryptionStages } from "../../../../../maintenance/ports/encryptionStages";

const key = (name: string) => ({ name, secret: `${name}-secret` });
const fileWith = (providers: object[], resources = ["secrets"]) =>
    JSON.stringify({ kind: "EncryptionConfiguration", resources: [{ resources, providers }] });

describe("the encryption configuration of a rotation", () => {
    it("adds the new key second, then first, and then drops every other key of every provider", () => {
        const text = fileWith([
            { aescbc: { keys: [key("a"), key("b")] } },
            { secretbox: { keys: [key("c")] } },
            { identity: {} },
        ]);
        for (const saved of [text, `\uFEFF${text}\r\n`]) {
            const stages = Object.values(encryptionStages(saved, key("new"))).map((each) => parse(each));
            const names = stages.map(({ resources: [{ providers }] }) =>
                providers
                    .map(
                        (each) =>
                            Object.values(each)[0]
                                .keys?.map(({ name }) => name)
                                .join("+") ?? "identity",
                    )
                    .join(),
            );
            assert.deepEqual(names, ["a+new+b,c,identity", "new+a+b,c,identity", "new,identity"]);
            assert.equal(stages[2].kind, "EncryptionConfiguration");
        }
    });

    it("is block YAML also for JSON input, because an API server reads whatever starts with a brace as JSON", () => {
        const text = fileWith([{ aescbc: { keys: [key("a")] } }, { identity: {} }]);
        for (const stage of Object.values(encryptionStages(text, key("new")))) {
            assert.match(stage, /^"kind": /);
            assert.deepEqual(parse(stage).resources[0].providers.at(-1), { identity: {} });
        }
    });

    it("leaves out resources that are not encrypted", () => {
        assert.deepEqual(encryptedResources(fileWith([{ identity: {} }], ["events"])), []);
    });

    for (const [text, reason] of [
        [fileWith([{ kms: { name: "vault" } }]), /uses KMS/],
        [fileWith([{ identity: {} }, { aescbc: { keys: [key("a")] } }]), /first provider does not encrypt/],
        [fileWith([{ aescbc: { keys: [key("a")] } }], ["*.*"]), /encrypts \*\.\*/],
        ["resources: [a-secret", /not a valid EncryptionConfiguration/],
    ] as const)
        it(`is refused, without a secret in the message: ${reason.source}`, () => {
            assert.throws(
                () => encryptionStages(text, key("new")),
                ({ message }: Error) => reason.test(message) && !message.includes("-secret"),
            );
        });
});
