import assert from "node:assert/strict";
import { DOCUMENTS, read, sources } from "./manualText";

/** Outside a project that has the package, these run or install what a stranger has published under that name. */
const ASKS_REGISTRY = /\b(npx|bunx|dlx|npm (exec|x|i|install|add))( -\S+)* (kubectl-|pulumi-tool-)?quorate(?![\w/-])/g;

describe("commands that ask the npm registry for quorate", () => {
    it("are on no page", () => {
        assert.deepEqual(
            DOCUMENTS.filter((page) => read(page).match(ASKS_REGISTRY)),
            [],
        );
    });

    it("are in no message", () => {
        assert.equal(
            sources("maintenance", "components", "stacks", "model", "steps", "policies", "lab").match(ASKS_REGISTRY),
            null,
        );
    });
});
