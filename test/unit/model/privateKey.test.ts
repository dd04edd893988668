import assert from "node:assert/strict";
import { privateKeyProblem } from "../../../model/privateKey";

const uint32 = (value: number) => Buffer.from(value.toString(16).padStart(8, "0"), "hex");
const field = (...parts: (string | Buffer)[]) => {
    const bytes = Buffer.concat(parts.map((part) => Buffer.from(part)));
    return Buffer.concat([uint32(bytes.length), bytes]);
};

describe("the private key file of a hardware security key", () => {
    it("is reported as unsupported, also in the SSH agent", () => {
        const type = field("sk-ssh-ed25519@openssh.com");
        const bytes = Buffer.concat([
            Buffer.from("openssh-key-v1\0"),
            ...["none", "none", ""].map((text) => field(text)),
            uint32(1),
            field(type),
            field(uint32(7), uint32(7), type, Buffer.alloc(2)),
        ]);
        const label = "OPENSSH PRIVATE KEY";
        const text = `-----BEGIN ${label}-----\n${bytes.toString("base64")}\n-----END ${label}-----\n`;
        assert.match(
            privateKeyProblem(text) ?? "",
            /hardware security key, which .* not support, even in the SSH agent/,
        );
    });
});
