/** Options of `node` for running a TypeScript file. The loader caches what it compiles, so processes start quickly. */
export const TYPESCRIPT: readonly string[] = ["--require", require.resolve("./loader.cjs")];
