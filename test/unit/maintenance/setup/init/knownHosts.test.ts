import assert from "node:assert/strict";
import { knownHost } from "../../../../../maintenance/setup/init/hostKeys";
import { HOST_KEY, OTHER_HOST_KEY } from "../../../model/sampleConfig";

const HASHED_KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAILuDgZFGfcOYCCJSiFTebT/+ABL4na81gwm+kDCNFf7B";
/** Written by `ssh-keygen -H`: 10.0.0.11, and port 2222 of 10.0.0.12. */
const HASHED = `|1|DrPwQRBHZRgXPrlRi9IF/qDOJwI=|CoIsQ4rmGLu2s8Cdo4MMJdem7ak= ${HASHED_KEY}
|1|fD2IFWekHP1Y6xN3Ojt91xUFiVY=|qzgIfyJ+6d8IhQhdlz1n5Gbsmig= ${HASHED_KEY}
`;

describe("the key of a host", () => {
    for (const [verdict, when, text, address, port, key] of [
        ["known", "it stands beside the address", `# mine\nlb1,10.0.0.11 ${HOST_KEY} me\n`, "10.0.0.11", 22, HOST_KEY],
        ["known", "the address is hashed", HASHED, "10.0.0.11", 22, HASHED_KEY],
        ["known", "address and port are hashed", HASHED, "10.0.0.12", 2222, HASHED_KEY],
        ["new", "only another port is known", HASHED, "10.0.0.12", 22, HASHED_KEY],
        ["new", "it is a CA's", `@cert-authority * ${HOST_KEY}\n`, "10.0.0.11", 22, HOST_KEY],
        ["changed", "a damaged line comes first", `junk\n10.0.0.11 ${OTHER_HOST_KEY}\n`, "10.0.0.11", 22, HOST_KEY],
        ["new", "nobody is known", "", "10.0.0.11", 22, HOST_KEY],
        ["changed", "a pattern has another key", `10.0.?.* ${OTHER_HOST_KEY}`, "10.0.0.11", 22, HOST_KEY],
        ["new", "a pattern excludes it", `10.*,!10.0.0.11 ${OTHER_HOST_KEY}`, "10.0.0.11", 22, HOST_KEY],
        ["new", "its line is a comment", `#lb1,10.0.0.11 ${OTHER_HOST_KEY}`, "10.0.0.11", 22, HOST_KEY],
        ["known", "its name has capitals", `lb1.example ${HOST_KEY}`, "LB1.example", 22, HOST_KEY],
        ["changed", "only a key of another type is known", "10.0.0.11 ssh-rsa AAAA\n", "10.0.0.11", 22, HOST_KEY],
        ["revoked", "it is revoked for all hosts", `@revoked * ${HOST_KEY}\n`, "10.0.0.11", 22, HOST_KEY],
        ["revoked", "it is also known", `10.0.0.11 ${HOST_KEY}\n@revoked lb1 ${HOST_KEY}`, "10.0.0.11", 22, HOST_KEY],
        ["new", "another key is revoked", `@revoked 10.0.0.11 ${OTHER_HOST_KEY}\n`, "10.0.0.11", 22, HOST_KEY],
        ["changed", "another key is known", `10.0.0.11 ${OTHER_HOST_KEY}\n`, "10.0.0.11", 22, HOST_KEY],
    ] as const) {
        it(`is ${verdict} when ${when}`, () => assert.equal(knownHost(text, address, port).statusOf(key), verdict));
    }

    it("is not taken for a new one when known_hosts cannot be searched", () => {
        const { PATH } = process.env;
        process.env["PATH"] = "/nonexistent";
        try {
            assert.throws(() => knownHost(HASHED, "10.0.0.11", 22), /cannot search known_hosts.*ssh-keygen/);
        } finally {
            process.env["PATH"] = PATH;
        }
    });
});
