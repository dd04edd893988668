import assert from "node:assert/strict";
import * as pulumi from "@pulumi/pulumi";
import {
    derivedFrom,
    findInputs,
    masked,
    plainValueProblems,
    resolveInputs,
    withoutSecrets,
    withValues,
} from "../../../components/inputs";
import { ConfigError } from "../../../model/configError";

const resolved = (args: unknown) => resolveInputs(findInputs(args));
const unknown = () => pulumi.output(pulumi.unknown);

describe("Outputs in arguments", () => {
    it("are found in lists and maps, and replaced in a copy", () => {
        const args = { name: "a", hosts: [{ address: pulumi.output("b") }, Promise.resolve("c")], none: null };
        const inputs = findInputs(args);
        assert.deepEqual(
            withValues(args, inputs, ({ path }) => path),
            { name: "a", hosts: [{ address: "hosts[0].address" }, "hosts[1]"], none: null },
        );
        assert.equal(findInputs(args).length, 2);
    });

    it("are refused at and above a value that must be plain, but not below or next to it", () => {
        const output = pulumi.output("a");
        const problems = (args: unknown) =>
            plainValueProblems(findInputs(args), ["hosts[].name", "ingress"]).map(
                ({ path, message }) => `${path}: ${/but (.*) decides/.exec(message)?.[1]}`,
            );
        assert.deepEqual(problems({ hosts: [{ name: output }, output], ingress: output }), [
            "hosts[0].name: it",
            "hosts[1]: hosts[].name in it",
            "ingress: it",
        ]);
        assert.deepEqual(problems(output), ["(top level): hosts[].name in it"]);
        assert.deepEqual(problems({ hosts: [{ address: output }], ingress: { host: output }, host: output }), []);
    });

    it("resolve to their values, also when they are unknown or secret", async () => {
        const inputs = await resolved([
            Promise.resolve(0),
            pulumi.output(undefined),
            pulumi.output({ a: [pulumi.secret("b")] }),
            unknown(),
            pulumi.secret({ a: unknown() }),
        ]);
        assert.deepEqual(
            inputs.map(({ value, isKnown, isSecret }) => [value, isKnown, isSecret]),
            [
                [0, true, false],
                [undefined, true, false],
                [{ a: ["b"] }, true, true],
                [undefined, false, false],
                [undefined, false, true],
            ],
        );
    });

    it("make a derived value unknown or secret", async () => {
        const sources = [pulumi.output(1), pulumi.secret(1), unknown()];
        const inputs = await resolved(sources.map((source) => derivedFrom(findInputs(["plain", source]), "derived")));
        assert.deepEqual(
            inputs.map(({ value, isSecret }) => [value, isSecret]),
            [
                ["derived", false],
                ["derived", true],
                [undefined, false],
            ],
        );
    });
});

describe("a secret in arguments", () => {
    it("is masked in a message, also where it is quoted as JSON", async () => {
        const inputs = await resolved([pulumi.secret({ a: ['hun"ter\n2', ""] }), pulumi.output("public")]);
        const message = `public hun"ter\n2 ${JSON.stringify('hun"ter\n2')}`;
        assert.equal(masked(message, inputs), 'public [secret] "[secret]"');
    });

    it("is in neither the paths nor the messages of an error", async () => {
        const inputs = await resolved({ labels: pulumi.secret({ hidden: "hunter2" }) });
        const error = new ConfigError("shop", [
            { path: "labels.hidden", message: "HUNTER2 is wrong" },
            { path: "name", message: "differs from hunter2" },
        ]);
        assert.deepEqual((withoutSecrets(error, inputs) as ConfigError).problems, [
            { path: "labels", message: "is not valid; the reason is not shown, because the value is a secret" },
            { path: "name", message: "differs from [secret]" },
        ]);
        const other = new Error("other");
        assert.equal(withoutSecrets(other, inputs), other);
    });
});
