import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { specialArchiveSig, specialAssetSig, specialSigKey } from "../../lab/engine/protocol/signatures";
import { unknown } from "../../lab/engine/protocol/values";
import { commandSuite, urnOf } from "./support/commandSuite";
import { SshHost } from "./support/sshHost";

const type = "remote:CopyToRemote";

function asset(members: { path?: string; text?: string }) {
    const content = members.text ?? readFileSync(members.path ?? "");
    return { [specialSigKey]: specialAssetSig, hash: createHash("sha256").update(content).digest("hex"), ...members };
}

function archive(path: string) {
    return { [specialSigKey]: specialArchiveSig, path, hash: createHash("sha256").update(path).digest("hex") };
}

describe("command plugin: remote.CopyToRemote", () => {
    const suite = commandSuite();
    let host: SshHost;
    const pathOf = (...parts: string[]): string => join(suite.directory, ...parts);

    before(async () => {
        host = await suite.host();
        mkdirSync(pathOf("source", "deep"), { recursive: true });
        writeFileSync(pathOf("source", "a"), "A");
        writeFileSync(pathOf("source", "deep", "b"), "x".repeat(200_000));
    });

    const copy = (name: string, source: object, remotePath: string) =>
        suite.create(urnOf(type, name), { connection: suite.connection(host), source, remotePath });

    it("copies a file and creates its parent directories", async () => {
        const { id } = await copy("file", asset({ path: pathOf("source", "a") }), pathOf("new", "folders", "copy"));
        assert.match(id, /^[0-9a-f]{8}$/);
        assert.equal(readFileSync(pathOf("new", "folders", "copy"), "utf8"), "A");
    });

    it("copies a file into an existing directory", async () => {
        mkdirSync(pathOf("existing"));
        await copy("into", asset({ path: pathOf("source", "a") }), pathOf("existing"));
        assert.equal(readFileSync(pathOf("existing", "a"), "utf8"), "A");
    });

    it("copies a string asset", async () => {
        await copy("text", asset({ text: "words" }), pathOf("text", "file"));
        assert.equal(readFileSync(pathOf("text", "file"), "utf8"), "words");
    });

    it("copies a directory, or only its contents", async () => {
        await copy("folder", archive(pathOf("source")), pathOf("whole"));
        assert.equal(readFileSync(pathOf("whole", "source", "deep", "b"), "utf8").length, 200_000);
        await copy("content", archive(`${pathOf("source")}/`), pathOf("content"));
        assert.equal(readFileSync(pathOf("content", "a"), "utf8"), "A");
        assert.equal(readFileSync(pathOf("content", "deep", "b"), "utf8").length, 200_000);
    });

    it("copies again only if the content or destination changes", async () => {
        const urn = urnOf(type, "again");
        const { state, inputs } = await copy("again", asset({ text: "1" }), pathOf("again"));
        const dials = host.dials;
        const base = { connection: suite.connection(host), source: asset({ text: "1" }), remotePath: pathOf("again") };
        await suite.plugin.update(urn, state, inputs, await suite.checked(urn, { ...base, triggers: [1] }));
        assert.equal(host.dials, dials);
        await suite.plugin.update(
            urn,
            state,
            inputs,
            await suite.checked(urn, { ...base, source: asset({ text: "2" }) }),
        );
        assert.equal(readFileSync(pathOf("again"), "utf8"), "2");
    });

    it("copies nothing in a preview and removes nothing when deleted", async () => {
        const urn = urnOf(type, "preview");
        const inputs = await suite.checked(urn, {
            connection: suite.connection(host),
            source: asset({ text: "t" }),
            remotePath: pathOf("preview"),
        });
        const preview = await suite.plugin.create(urn, inputs, { preview: true });
        assert.equal(preview.state["source"], unknown);
        assert.ok(!existsSync(pathOf("preview")));
        const { state } = await suite.plugin.create(urn, inputs);
        await suite.plugin.delete(urn, state, inputs);
        assert.ok(existsSync(pathOf("preview")));
    });

    it("refuses a source that is neither a file nor a string", async () => {
        const source = { [specialSigKey]: specialAssetSig, uri: "https://example.invalid/x" };
        const { failures } = await suite.plugin.check(urnOf(type, "uri"), {
            connection: suite.connection(host),
            source,
            remotePath: "/x",
        });
        assert.match(JSON.stringify(failures), /asset/);
    });
});
