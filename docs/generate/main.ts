import { writeFileSync } from "node:fs";
import { REFERENCE, pages } from "./pages";

/** `npm run docs`: regenerates the reference. */
async function main(): Promise<void> {
    for (const [name, text] of await pages()) writeFileSync(`${REFERENCE}/${name}`, text);
}

void main();
