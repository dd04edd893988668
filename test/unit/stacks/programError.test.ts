import assert from "node:assert/strict";
import * as pulumi from "@pulumi/pulumi";
import * as sdkErrors from "@pulumi/pulumi/cmd/run/error";
import { ConfigError } from "../../../model/configError";
import { programError } from "../../../components/programError";

/**
 * The SDK's formatter for every error that ends a program, even those shown without a stack. It is not in its types.
 */
const { defaultErrorMessage } = sdkErrors as unknown as { defaultErrorMessage(error: unknown): string };

const SDK_FRAME = "    at async Stack.initializeAndRegisterOutputs (/site/node_modules/@pulumi/resource.ts:1598:22)";

describe("an error that terminates the program", () => {
    it("prints only its message for a configuration error", () => {
        const shown = programError(new ConfigError("quorate:cluster", [{ path: "name", message: "is missing" }]));
        assert.ok(pulumi.RunError.isInstance(shown));
        assert.equal(shown.message, "quorate:cluster: 1 problem\n  name: is missing");
        assert.equal(defaultErrorMessage(shown), shown.message);
    });

    it("prints only its message for a refusal", () => {
        assert.equal(defaultErrorMessage(programError(new pulumi.RunError("no such layer"))), "no such layer");
    });

    it("keeps its stack, and prints it also with frames directly in a scope or in node_modules", () => {
        const error = new Error("unforeseen");
        const own = "    at program (/site/stacks/index.ts:20:46)";
        const deep = "    at async Object.runProgram (/site/node_modules/@pulumi/cmd/run/run.ts:579:20)";
        const flat = "    at /site/node_modules/single.js:1:1";
        error.stack = ["Error: unforeseen", own, deep, SDK_FRAME, flat].join("\n");
        assert.equal(programError(error), error);
        assert.match(defaultErrorMessage(error), /index\.ts[^]*run\.ts[^]*resource\.ts[^]*single\.js/);
    });

    it("may be any thrown value", () => assert.equal(programError("thrown text"), "thrown text"));
});
