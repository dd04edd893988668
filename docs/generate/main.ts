import { writeFileSync } from "node:fs";
import { REFERENCE, pages, pagesWithTables } from "./pages";

/** `npm run docs`: regenerates the reference and the generated tables. */
async function main(): Promise<void> {
    for (const [name, text] of await pages()) writeFileSync(`${REFERENCE}/${name}`, text);
    for (const [path, text] of await pagesWithTables()) writeFileSync(path, text);
}

void main();
