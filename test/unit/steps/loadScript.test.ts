import assert from "node:assert/strict";
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { loadScript } from "../../../steps/hostScript";

/** Loads a/main.sh from these files. */
function load(files: Readonly<Record<string, string>>): string {
    using root = mkdtempDisposableSync(path.join(os.tmpdir(), "quorate-scripts-"));
    mkdirSync(path.join(root.path, "a"));
    for (const [name, text] of Object.entries(files)) writeFileSync(path.join(root.path, name), text);
    return loadScript(path.join(root.path, "a"), "main.sh");
}

describe("loadScript", () => {
    it("puts the included files first, in order and each once, without headers or required files", () => {
        const files = {
            "a/main.sh":
                "# Inputs: x\n# Includes: ../second.sh first.sh\n# Includes: third.sh\n# Requires: other.sh\n\nmain\n",
            "a/first.sh": "first\n",
            "second.sh": "# Includes: a/first.sh\n\nsecond\n",
            "a/third.sh": "third\n",
            "a/other.sh": "other\n",
        };
        assert.equal(load(files), "first\nsecond\nthird\nmain\n");
    });

    it("finds a header after a shebang, and takes no later comment for one", () => {
        const text = "date\n# Includes: nothing\n";
        assert.equal(load({ "a/main.sh": `#!/bin/bash\n# Inputs: x\n\n${text}` }), `#!/bin/bash\n${text}`);
        assert.equal(load({ "a/main.sh": text }), text);
    });
});
