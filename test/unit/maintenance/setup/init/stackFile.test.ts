import assert from "node:assert/strict";
import { parse } from "yaml";
import { StackFile } from "../../../../../maintenance/setup/init/stackFile";
import { ConfigError } from "../../../../../model/configError";
import { sampleInput } from "../../../model/sampleConfig";

const withSampleCluster = (text: string) =>
    new StackFile("Pulumi.prod.yaml", text).withCluster(sampleInput(), "docs/schema.json", "prod");

describe("a stack file that gets a cluster", () => {
    for (const [name, text] of [
        ["that does not exist yet", ""],
        ["with an empty configuration", "config: {}\n"],
        ["with a null configuration", "config:\n"],
    ] as const) {
        it(`${name}, contains the cluster`, () => {
            assert.deepEqual(parse(withSampleCluster(text)), { config: { "quorate:cluster": sampleInput() } });
        });
    }

    it("keeps everything else, comments too", () => {
        const text = "# ours\nencryptionsalt: v1:abc\nconfig:\n  aws:region: eu-west-1 # near\n";
        const after = withSampleCluster(text);
        assert.ok(after.startsWith(text), after);
        assert.deepEqual(parse(after), {
            encryptionsalt: "v1:abc",
            config: { "aws:region": "eu-west-1", "quorate:cluster": sampleInput() },
        });
    });

    const OTHERS = [
        "    aws:account: 012345678901",
        "    app:mode:   0644   # octal",
        "    app:big: 12345678901234567890",
        "    app:floats: [1.10, 1e3, 0x1F, +1]",
        "    app:text: >",
        "        folded",
        "        text",
        "",
        "    app:script: |+",
        "        # not a comment",
        "",
        "",
    ].join("\n");
    const OLD = "    quorate:cluster:\n        name: old # gone\n";

    for (const [name, before, after] of [
        ["at the end", `config:\n${OTHERS}`, ""],
        ["before other top-level keys", `---\nconfig:\n${OTHERS}`, "# salt\nencryptionsalt: 007\n...\n"],
        ["without a config", "account: 012345678901\n", ""],
        ["without a final line break", "config:\n  a:b: 0644", ""],
    ] as const) {
        it(`keeps every other byte, ${name}`, () => {
            const text = withSampleCluster(`# ours\n${before}${after}`);
            const rest = text.replace(/ *quorate:cluster:\n[^]*source: release\n/, "");
            const config = before.includes("config:") ? "" : "config:";
            assert.equal(rest.trimEnd(), `# ours\n${before}${after}${config}`.trimEnd());
        });
    }

    it("keeps every byte around a cluster that it replaces", () => {
        const [head, tail] = [`# ours\nconfig:\n${OTHERS}    # the cluster\n`, "\n    # next\n    z:z: 0644\n"];
        const text = withSampleCluster(head + OLD + tail);
        assert.ok(text.startsWith(`${head}    quorate:cluster:\n`) && text.endsWith(`release\n${tail}`), text);
        assert.deepEqual(parse(text).config["quorate:cluster"], sampleInput());
    });

    for (const text of [
        "config: ~ # none\nsalt: 007\n",
        "config: {a: 007}\n",
        "config: {a: 007, quorate:cluster: {name: old}}\n",
        '{"config": {"a": "007"}}',
        "config:\n  quorate:cluster:\n  a: 007\n",
        "config:\n  a:\n  - 007\n",
        "  config:\n    a: 007\n",
        "# 007\n---\n",
    ]) {
        it(`gets the cluster in ${JSON.stringify(text)}`, () => {
            assert.deepEqual(parse(withSampleCluster(text)).config["quorate:cluster"], sampleInput());
            assert.match(withSampleCluster(text), /007/);
        });
    }

    it("is refused when another key depends on the cluster that would be replaced", () => {
        assert.throws(
            () => withSampleCluster("config:\n  quorate:cluster:\n    name: &n old\n  a:b: *n\n"),
            ConfigError,
        );
    });

    it("quotes names that Pulumi would read as another type", () => {
        for (const name of ["no", "0b1", "2026-01-01", "0644"]) {
            const text = new StackFile("f", "").withCluster({ ...sampleInput(), name }, "s", "prod");
            assert.equal(parse(text, { version: "1.1" }).config["quorate:cluster"].name, name);
        }
    });

    it("is not quoted in an error: it may hold secrets", () => {
        assert.throws(() => withSampleCluster("config:\n\ta: hunter2\n"), /^(?![^]*hunter2)[^]*line 2/);
    });

    it("gets a schema comment for editors, unless its first line is something else", () => {
        const line = "# yaml-language-server: $schema=docs/schema.json\n";
        for (const text of ["", "encryptionsalt: v1:abc\n"])
            assert.ok(withSampleCluster(text).startsWith(line), withSampleCluster(text));
        assert.ok(!withSampleCluster("# ours\n\nconfig: {}\n").includes(line));
    });

    it("reports whether it already has a cluster", () => {
        assert.equal(new StackFile("Pulumi.prod.yaml", "config: {}\n").hasCluster, false);
        assert.equal(new StackFile("Pulumi.prod.yaml", withSampleCluster("")).hasCluster, true);
    });

    it("is refused if it is not YAML", () => {
        assert.throws(() => new StackFile("Pulumi.prod.yaml", "config: [\n"), ConfigError);
        const levels = [..."12345678"].map((n) => `a${n}: &a${n} [${Array(9).fill(`*a${n - 1}`)}]`);
        for (const text of [["a0: &a0 x", ...levels].join("\n"), "a: *missing"])
            assert.throws(
                () => new StackFile("Pulumi.prod.yaml", `${text}\nconfig: { "quorate:cluster": {} }`).cluster,
                /Pulumi\.prod\.yaml[^]*YAML alias/,
            );
    });
});

describe("a stack file with YAML merge keys", () => {
    const text = `config:
  shop:versions: &common { kubernetes: v1.36.3, runc: v1.4.3 }
  quorate:cluster:
    versions:
      <<: *common
`;
    const file = new StackFile("Pulumi.prod.yaml", text);

    it("is read as Pulumi reads it", () => {
        assert.deepEqual(file.cluster, { versions: { kubernetes: "v1.36.3", runc: "v1.4.3" } });
    });

    it("overrides a merged value, and leaves its anchor alone", () => {
        assert.equal(file.withEdits([{ path: ["versions", "runc"], value: "v1.5.2" }]), `${text}      runc: v1.5.2\n`);
    });

    it("refuses to remove a merged value", () => {
        assert.throws(() => file.withEdits([{ path: ["versions", "runc"] }]), /without YAML anchors/);
    });
});
