import assert from "node:assert/strict";
import { DOCUMENTS, read, sources } from "./manualText";

/** Commands that, outside a project with the package, would run or install a third party's package of that name. */
const USES_REGISTRY = /\b(npx|bunx|dlx|npm (exec|x|i|install|add))( -\S+)* (kubectl-|pulumi-tool-)?quorate(?![\w/-])/g;

describe("commands that fetch quorate from the npm registry", () => {
    it("are on no page", () => {
        assert.deepEqual(
            DOCUMENTS.filter((page) => read(page).match(USES_REGISTRY)),
            [],
        );
    });

    it("are in no message", () => {
        assert.equal(
            sources("maintenance", "components", "stacks", "model", "steps", "policies", "lab").match(USES_REGISTRY),
            null,
        );
    });
});
