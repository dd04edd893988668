import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { stripVTControlCharacters } from "node:util";
import { Command } from "commander";
import { type Markup, markup } from "../maintenance/report/availability/markup";
import { shellQuote } from "../steps/shellQuote";

const COLUMNS = 110;
const ROWS = 16;
/** The size of one character, in pixels. */
const CELL = { width: 7.9, height: 18 };
const MARGIN = 10;

/** Real time between two frames, and how long the playback shows each: ten times the real speed. */
const SAMPLE_MS = 2000;
const FRAME_MS = 200;
/** The last frame has the verdict, so it stays this many times as long. */
const LAST_FRAME_REPEATS = 30;

/** The live table moves the cursor only to erase its previous lines. */
const ESCAPE = "\u001b";
const ERASE_LINES = new RegExp(`${ESCAPE}\\[(\\d+)A${ESCAPE}\\[J`);
/** The SVG attributes for each colour code of quorate's output. */
const STYLES: Readonly<Record<string, Markup>> = {
    "1": markup`font-weight="bold"`,
    "2": markup`fill="#8b949e"`,
    "31": markup`fill="#ff7b72"`,
    "32": markup`fill="#3fb950"`,
    "33": markup`fill="#d29922"`,
};

/** The lines that a terminal shows after `output`, with their colour codes. An incomplete last line is left out. */
export function screenAfter(output: string): string[] {
    const lines: string[] = [];
    // `split` alternates between text and the captured number of lines to erase.
    for (const [index, part] of output.replaceAll("\r", "").split(ERASE_LINES).entries()) {
        if (index % 2 === 1) lines.splice(-Number(part));
        else lines.push(...part.split("\n").slice(0, -1));
    }
    return lines.flatMap(wrapped).slice(-ROWS);
}

/** A line that needs wrapping loses its colours. */
function wrapped(line: string): string[] {
    const text = stripVTControlCharacters(line);
    return text.length <= COLUMNS ? [line] : (text.match(new RegExp(`.{1,${COLUMNS}}`, "g")) ?? []);
}

/** An SVG image that plays the screens in a loop. It needs no script, so it also plays in a README. */
export function animation(screens: readonly (readonly string[])[]): string {
    const [width, height] = [COLUMNS * CELL.width + 2 * MARGIN, ROWS * CELL.height + 2 * MARGIN];
    const frames = screens.flatMap((lines, frame) =>
        lines.map((line, row) => {
            const y = frame * height + MARGIN + (row + 1) * CELL.height - 4;
            return markup`<text x="${MARGIN}" y="${y}">${coloured(line)}</text>`;
        }),
    );
    const last = screens.length - 1;
    const slots = last + LAST_FRAME_REPEATS;
    const end = `transform: translateY(-${last * height}px)`;
    return markup`<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" width="${width}" height="${height}">
<style>
g { font: 13px ui-monospace, Menlo, Consolas, monospace; fill: #e6edf3; ${end} }
text { white-space: pre }
@media (prefers-reduced-motion: no-preference) { g { animation: play ${slots * FRAME_MS}ms steps(${last}) infinite } }
@keyframes play { from { transform: none } ${((100 * last) / slots).toFixed(2)}%, to { ${end} } }
</style>
<rect width="100%" height="100%" rx="6" fill="#0d1117"/>
<g xml:space="preserve">
${frames}
</g>
</svg>
`.text;
}

function coloured(line: string): Markup {
    return `0m${line}`.split(`${ESCAPE}[`).reduce(
        (before, part) => {
            const [, code = "", text = ""] = /^(\d+)m(.*)/.exec(part) ?? [];
            const style = STYLES[code];
            return style ? markup`${before}<tspan ${style}>${text}</tspan>` : markup`${before}${text}`;
        },
        markup``,
    );
}

/**
 * Runs a command in a pseudo-terminal, and samples its screen.
 * @throws Error if the command fails
 */
async function record(words: readonly string[]): Promise<string[][]> {
    const command = words.map(shellQuote).join(" ");
    const options = ["--quiet", "--return", "--command", `stty cols ${COLUMNS} rows ${ROWS}; ${command}`, "/dev/null"];
    const env = { ...process.env, TERM: "xterm", NO_COLOR: "" };
    const child = spawn("script", options, { env, stdio: ["inherit", "pipe", "inherit"] });
    let output = `$ ${words.join(" ")}\n`;
    child.stdout.pipe(process.stdout);
    child.stdout.setEncoding("utf8").on("data", (text: string) => (output += text));
    const screens = [screenAfter(output)];
    const timer = setInterval(() => screens.push(screenAfter(output)), SAMPLE_MS).unref();
    const [status] = (await once(child, "close")) as [number | null];
    clearInterval(timer);
    if (status !== 0) throw new Error(`the command exited with ${status}, so no recording was written`);
    return [...screens, screenAfter(output)];
}

if (require.main === module) {
    new Command("npm run record --")
        .description("Records a run's live table as an animated SVG image, at ten times the real speed.")
        .argument("<file>", "the image to write")
        .argument("<command...>", "the command to run")
        .passThroughOptions()
        .action(async (file: string, words: string[]) => writeFile(file, animation(await record(words))))
        .parseAsync()
        .catch((error: unknown) => {
            console.error(`error: ${(error as Error).message}`);
            process.exitCode = 1;
        });
}
