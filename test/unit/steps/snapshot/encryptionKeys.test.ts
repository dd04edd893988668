import assert from "node:assert/strict";
import { stringify } from "yaml";
import { bashHost } from "../bashHost";
import { snapshotFunctions } from "./program";

const [A, B] = [0xfb, 0x61].map((byte) => Buffer.alloc(32, byte).toString("base64"));
const FOUNDING = { name: "founding", secret: A };
const SECOND = { name: "second", secret: B };

const configuration = (...providers) => ({
    apiVersion: "apiserver.config.k8s.io/v1",
    kind: "EncryptionConfiguration",
    resources: [{ resources: ["secrets"], providers: [...providers, { identity: {} }] }],
});
const secretbox = (...keys) => configuration({ secretbox: { keys } });
const SAME = secretbox(FOUNDING);

describe("the encryption configuration of a host that restores a snapshot", () => {
    const host = bashHost();

    function compare(own: string | undefined, snapshot = stringify(SAME)) {
        host().write("/var/opened/quorate/encryption.yaml", snapshot);
        if (own !== undefined) host().write("/etc/kubernetes/quorate/encryption.yaml", own);
        return host().run(snapshotFunctions('opened=/var/opened; inspect_keys || { cat "$aside/failures"; exit 1; }'));
    }

    for (const [what, own] of Object.entries({
        "comments and CRLF": `---\n# secret: old\n${stringify(SAME).replaceAll("\n", " # name: x\r\n")}`,
        "quotes and other indentation": stringify(SAME, { defaultStringType: "QUOTE_SINGLE", indent: 4 }),
        "block scalars": stringify(SAME, { defaultStringType: "BLOCK_FOLDED", defaultKeyType: "PLAIN" }),
        "sorted fields": stringify(secretbox({ secret: B, name: "second" }, FOUNDING), { sortMapEntries: true }),
        JSON: JSON.stringify(SAME),
        "a newer key first": stringify(secretbox(SECOND, FOUNDING)),
        "another provider first": stringify(
            configuration({ aescbc: { keys: [SECOND] } }, { secretbox: { keys: [FOUNDING] } }),
        ),
    }))
        it(`is accepted with ${what}`, () => assert.deepEqual(compare(own), { code: 0, stdout: "", stderr: "" }));

    for (const [what, own, snapshot] of [
        ["another secret", stringify(secretbox({ ...FOUNDING, secret: B }))],
        ["another name", stringify(secretbox({ ...FOUNDING, name: "renamed" }))],
        ["another provider", stringify(configuration({ aescbc: { keys: [FOUNDING] } }))],
        ["swapped secrets", stringify(secretbox({ ...FOUNDING, secret: B }, { ...SECOND, secret: A }))],
        ["the key commented out", stringify(SAME).replace(/^.*(founding|secret:).*$/gm, "#$&")],
        ["one of two keys", stringify(SAME), stringify(secretbox(FOUNDING, SECOND))],
        ["no file", undefined],
    ])
        it(`is refused with ${what}, without a secret in the output`, () => {
            const { code, stdout, stderr } = compare(own, snapshot);
            assert.equal(code, 1);
            assert.match(stdout, /encrypted with a key that is missing from/);
            assert.ok(![A, B].some((secret) => `${stdout}${stderr}`.includes(secret)));
        });
});
