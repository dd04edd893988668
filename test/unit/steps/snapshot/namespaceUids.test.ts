import assert from "node:assert/strict";
import { parseOpened } from "../../../../maintenance/adapters/host/snapshotProgram";
import { bashHost } from "../bashHost";
import { snapshotFunctions } from "./program";

const UID = "8f14e45f-ceea-467f-ab3c-1c0c5a2b7d11";
const OTHER = "123e4567-e89b-42d3-a456-426614174000";
const field = (number: number, text: string) => String.fromCharCode(number * 8 + 2, text.length) + text;

describe("the UID of a namespace in a snapshot", () => {
    const host = bashHost();

    for (const [name, generateName] of [
        ["default", ""],
        [OTHER, ""],
        [`ci-${OTHER}`, ""],
        [`${OTHER}-x7k2p`, `${OTHER}-`],
    ] as const)
        it(`is found for ${name}`, () => {
            // ObjectMeta in protobuf: name, generateName, namespace, selfLink, uid, and a label.
            const metadata = [name, generateName, "", "", UID].map((text, index) => field(index + 1, text)).join("");
            host().write("/var/value", `k8s\0${field(1, "Namespace")}${metadata}${field(11, field(2, OTHER))}`);
            const alone = `alone() { if [ "$4" = --prefix ]; then echo /registry/namespaces/${name}; else cat /var/value; fi; }`;
            const { stdout } = host().run(snapshotFunctions(`${alone}; stage; namespaces`));
            assert.deepEqual(parseOpened(stdout).uids, { [name]: UID });
        });

    it("is unknown where a host's earlier script reports a part of the name instead", () => {
        assert.deepEqual(parseOpened(`uid ci-${OTHER} ${OTHER}\nuid default ${UID}\n`).uids, { default: UID });
    });
});
