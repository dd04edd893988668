import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import path from "node:path";
import Ajv, { type ErrorObject } from "ajv";
import { parse } from "yaml";
import { validClusters, validWorkloads } from "../hostile/rightConfigs";
import { read, root } from "./manualText";

const EXAMPLES = ["Pulumi.compact.yaml", "Pulumi.site.yaml", "Pulumi.small.yaml", "Pulumi.workloads.yaml"];
const validate = new Ajv({ allErrors: true, allowUnionTypes: true }).compile(
    JSON.parse(read("docs/reference/stack.schema.json")) as object,
);

/** The schema violations of a stack file. */
function wrong(file: unknown): string[] {
    validate(file);
    const found = validate.errors ?? [];
    return found.map(({ instancePath, keyword, params }: ErrorObject) =>
        [instancePath, keyword, params["additionalProperty"] ?? params["missingProperty"]].filter(Boolean).join(" "),
    );
}

function example(name: string): { config: Record<string, Record<string, unknown>> } {
    return parse(read(`examples/${name}`)) as ReturnType<typeof example>;
}

describe("the JSON schema of a stack's file", () => {
    for (const name of EXAMPLES) {
        it(`accepts ${name} unchanged`, () => {
            assert.deepEqual(wrong(example(name)), []);
        });

        it(`is named by ${name}, as seen from a project that has the package installed`, () => {
            const [, schema = ""] =
                /^# yaml-language-server: \$schema=node_modules\/quorate\/(\S+)$/m.exec(read(`examples/${name}`)) ?? [];
            assert.ok(existsSync(path.join(root, schema)) && schema.endsWith(".schema.json"), schema);
        });
    }

    it("accepts what the stack accepts", () => {
        const refused = validClusters.filter((cluster) => wrong({ config: { "quorate:cluster": cluster } }).length > 0);
        assert.deepEqual(refused, []);
        assert.deepEqual(wrong({ config: { "quorate:layer": "workloads", "quorate:workloads": validWorkloads } }), []);
    });

    it("accepts what Pulumi and other programs keep in the file", () => {
        const { config } = example("Pulumi.small.yaml");
        const secret = { "quorate:sshPrivateKey": { secure: "AAABAQ==" }, "other:key": "value" };
        assert.deepEqual(wrong({ config: { ...config, ...secret }, encryptionsalt: "v1:salt" }), []);
    });

    it("finds an unknown key and an invalid value", () => {
        const { config } = example("Pulumi.small.yaml");
        const cluster = {
            ...config["quorate:cluster"],
            nmae: "shop",
            endpoint: { address: "192.0.2.10", port: "6443" },
        };
        assert.deepEqual(wrong({ config: { "quorate:cluster": cluster } }), [
            "/config/quorate:cluster additionalProperties nmae",
            "/config/quorate:cluster/endpoint/port type",
        ]);
    });

    it("finds a time without its unit, an address with a name, and a fingerprint for a host key", () => {
        const { config } = example("Pulumi.small.yaml");
        const [first] = config["quorate:cluster"]!["hosts"] as { hostKey: string }[];
        const cluster = {
            ...config["quorate:cluster"],
            hosts: [{ ...first, address: "lb1.example", hostKey: "SHA256:abc" }],
            apiServer: { shutdownDelay: "10" },
        };
        assert.deepEqual(wrong({ config: { "quorate:cluster": cluster } }), [
            "/config/quorate:cluster/hosts/0/address pattern",
            "/config/quorate:cluster/hosts/0/hostKey pattern",
            "/config/quorate:cluster/apiServer/shutdownDelay pattern",
        ]);
    });

    it("finds a misspelt key of quorate's own, and a layer without its configuration", () => {
        const { config } = example("Pulumi.small.yaml");
        assert.deepEqual(wrong({ config: { ...config, "quorate:clutser": {} } }), [
            "/config/quorate:clutser false schema",
        ]);
        assert.deepEqual(wrong({ config: { "quorate:layer": "workloads" } }), [
            "/config required quorate:workloads",
            "/config if",
        ]);
    });
});
