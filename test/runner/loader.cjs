// Loads TypeScript in tests, and leaves JavaScript to Node.js, as in the compiled product. tsx is slower: it scans every
// dependency, and wraps each closure in a call that sets its name, which the simulations do millions of times.
const { createHash } = require("node:crypto");
const { mkdirSync, readFileSync, renameSync, writeFileSync } = require("node:fs");
const path = require("node:path");
const { threadId } = require("node:worker_threads");

const CACHE = path.resolve(__dirname, "../../node_modules/.cache/test-loader");
const OPTIONS = { loader: "ts", format: "cjs", target: "node26", sourcemap: "inline", sourcesContent: false };
const COMPILER = JSON.stringify([require("esbuild/package.json").version, OPTIONS]);

function compiled(file) {
    const source = readFileSync(file, "utf8");
    const sourcefile = path.basename(file);
    const entry = path.join(CACHE, createHash("sha256").update(`${COMPILER}${sourcefile}\0${source}`).digest("hex"));
    try {
        return readFileSync(entry, "utf8");
    } catch {
        const { code } = require("esbuild").transformSync(source, { ...OPTIONS, sourcefile, banner: '"use strict";' });
        store(entry, code);
        return code;
    }
}

/** Atomic, because test processes share the cache. */
function store(entry, code) {
    const partial = `${entry}.${process.pid}.${threadId}`;
    try {
        mkdirSync(CACHE, { recursive: true });
        writeFileSync(partial, code);
        renameSync(partial, entry);
    } catch {
        // The checkout is read-only for this user.
    }
}

require.extensions[".ts"] = (module, file) => {
    const code = compiled(file);
    module._compile(code, file);
};

process.setSourceMapsEnabled(true);
const loadJavaScript = require.extensions[".js"];
// Node.js would read the source map of every dependency.
require.extensions[".js"] = (module, file) => {
    const wereEnabled = process.sourceMapsEnabled;
    process.setSourceMapsEnabled(false);
    try {
        loadJavaScript(module, file);
    } finally {
        process.setSourceMapsEnabled(wereEnabled);
    }
};
