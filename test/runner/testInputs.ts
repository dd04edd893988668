import { posix } from "node:path";

/** Every file outside these paths, such as the product and the lab, is an input of every test. */
const TEST_CODE = /^(test\/(?!fixtures\/)|bench\/|\.github\/)/;

/**
 * For each test file, the files that can change its result: everything but test code, and the test code that it names in an
 * import or another quoted path, directly or not. A file in `test/lab` that no test names counts for all of them, because its path
 * may be computed.
 *
 * @param files the content of each file, by its path from the root
 */
export function testInputs(files: ReadonlyMap<string, Buffer | string>): (test: string) => string[] {
    const names = [...files.keys()].sort();
    const code = new Set(names.filter((name) => TEST_CODE.test(name)));
    const namedIn = (name: string): string[] =>
        [...String(files.get(name)).matchAll(/(?<=["'`])[\w./-]+(?=["'`])/g)]
            .flatMap(([text]) => [posix.join(posix.dirname(name), text), posix.normalize(text)])
            .flatMap((path) => [path, `${path}.ts`, `${path}/index.ts`])
            .filter((path) => code.has(path));
    const named = new Map<string, string[]>();
    const reachedFrom = (start: readonly string[]): Set<string> => {
        const reached = new Set(start);
        for (const name of reached) {
            if (!named.has(name)) named.set(name, namedIn(name));
            named.get(name)?.forEach((next) => reached.add(next));
        }
        return reached;
    };
    const inLab = names.filter((name) => name.startsWith("test/lab/"));
    const used = reachedFrom(inLab.filter((name) => name.endsWith(".test.ts")));
    const unnamed = inLab.filter((name) => !used.has(name));
    return (test) => {
        const own = reachedFrom([test, ...unnamed]);
        return names.filter((name) => own.has(name) || !code.has(name));
    };
}
