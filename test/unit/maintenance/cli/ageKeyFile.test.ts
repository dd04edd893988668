import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { bech32 } from "@scure/base";
import { run } from "../../../../maintenance/cli/main";
import { readAgeKeyFile } from "../../../../maintenance/cli/ageKeyFile";
import { RECIPIENTS } from "../../../fakes/ageKeys";
import { fakeIo } from "../../../fakes/fakeIo";

const secretKey = (byte: number) => bech32.encodeFromBytes("age-secret-key-", Buffer.alloc(32, byte)).toUpperCase();
const KEY = secretKey(7);
const CLEAN = `# created: 2026-01-01T00:00:00Z\n# public key: ${RECIPIENTS[0]}\n${KEY}\n`;
const utf16 = (text: string) => Buffer.from(text.replaceAll("\n", "\r\n"), "utf16le");

describe("the age key file", () => {
    let directory: string;
    before(() => (directory = mkdtempSync(path.join(os.tmpdir(), "quorate-age-"))));
    after(() => rmSync(directory, { recursive: true }));
    const saveFile = (content: string | Buffer) => {
        const file = path.join(directory, "snapshots.key");
        writeFileSync(file, content);
        return file;
    };

    const ordinary = {
        "as age-keygen writes it": CLEAN,
        "with a BOM": `\uFEFF${CLEAN}`,
        "with CRLF": CLEAN.replaceAll("\n", "\r\n"),
        "with CR": CLEAN.replaceAll("\n", "\r"),
        "in UTF-16LE": utf16(`\uFEFF${CLEAN}`),
        "in UTF-16BE": utf16(`\uFEFF${CLEAN}`).swap16(),
        "with a Latin-1 comment": Buffer.from(`# Schlüssel\n${KEY}`, "latin1"),
        "indented and in lower case": `  ${KEY.toLowerCase()} \n\n`,
        "copied from the terminal": `Public key: ${RECIPIENTS[0]}\n${CLEAN}`,
    };
    for (const [how, content] of Object.entries(ordinary))
        it(`is read ${how}`, () => assert.equal(readAgeKeyFile(saveFile(content)), KEY));

    it("is refused in UTF-16 without a BOM, with the cause", () =>
        assert.throws(() => readAgeKeyFile(saveFile(utf16(CLEAN))), /UTF-16 without a byte order mark/));

    it("may hold several keys", () => {
        assert.equal(readAgeKeyFile(saveFile(`${CLEAN}${secretKey(8)}\n`)), `${KEY}\n${secretKey(8)}`);
    });

    const wrong: Record<string, [string | Buffer, RegExp]> = {
        "has a wrong character": [CLEAN.replace(KEY, `${KEY.slice(0, 30)}X${KEY.slice(31)}`), /line 3 .*mistyped/],
        "has a letter that no key has": [`${KEY.slice(0, 30)}B${KEY.slice(31)}`, /line 1 .*mistyped/],
        "has a key that is wrapped": [`${KEY.slice(0, 40)}\n${KEY.slice(40)}`, /line 1 .*incomplete/],
        "has a key in quotes": [`"${KEY}"`, /line 1 is not an age secret key/],
        "holds a public key": [`${RECIPIENTS[0]}\n`, /holds a public key/],
        "holds an SSH key": ["-----BEGIN OPENSSH PRIVATE KEY-----\nAAAA\n", /SSH or PEM key/],
        "is protected by a passphrase": ["-----BEGIN AGE ENCRYPTED FILE-----\nYWdl\n", /is encrypted.*age --decrypt/],
        "is a plugin's": ["AGE-PLUGIN-YUBIKEY-1QQQQ\n", /line 1 .*plugin/],
        "is empty": ["# nothing\n", /holds no secret key/],
        "is too large": [Buffer.alloc(2 ** 20 + 1, "#"), /larger than the limit of 1 MiB/],
    };
    // The stack's outputs do not exist, so the key is refused before a host is even known.
    const commands = [
        ["restore", "a-snapshot"],
        ["restore", "--undo"],
        ["snapshot", "verify"],
    ];
    async function assertRefused(key: string, cause: RegExp): Promise<string> {
        let message = "";
        for (const command of commands) {
            const { io, printed } = fakeIo();
            const code = await run([...command, "--outputs", path.join(directory, "none.json"), "--key", key], io);
            message = printed().out + printed().err;
            assert.match(message, cause);
            assert.equal(code, 2);
            for (let at = 16; at + 8 <= KEY.length; at++) assert.ok(!message.includes(KEY.slice(at, at + 8)), message);
        }
        return message;
    }
    for (const [what, [content, cause]] of Object.entries(wrong))
        it(`is refused by name, and never quoted, when it ${what}`, async () => {
            assert.match(await assertRefused(saveFile(content), cause), /snapshots\.key/);
        }).timeout(60_000);

    it("is not quoted when the key itself is given in its place", async () => {
        for (const given of [KEY, CLEAN, KEY.slice(1)]) await assertRefused(given, /takes the path of a file/);
    });
});
