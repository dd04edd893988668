// Loads TypeScript with tsx, and leaves JavaScript to Node.js, as in the compiled product. tsx would also scan every dependency,
// convert its ES modules and read its source maps, in each test process.
const loadJavaScript = require.extensions[".js"];
require("tsx/cjs");

require.extensions[".js"] = (module, file) => {
    const wereEnabled = process.sourceMapsEnabled;
    process.setSourceMapsEnabled(false);
    try {
        loadJavaScript(module, file);
    } finally {
        process.setSourceMapsEnabled(wereEnabled);
    }
};
