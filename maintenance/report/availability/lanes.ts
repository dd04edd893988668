import type { Bar, Row } from "./chartRows";
import { markup, nothing, type Markup } from "./markup";
import type { TimeScale } from "./timeScale";
import { clockTime, formatLength } from "./words";

/** Heights in pixels, by how many hosts there are. */
interface Heights {
    readonly row: number;
    readonly state: number;
}

const LOOSE: Heights = { row: 26, state: 16 };
const CLOSE: Heights = { row: 20, state: 12 };
const DENSE: Heights = { row: 14, state: 5 };

/** The minimum heights of a bar with text, and of a row with a label. */
const MIN_TEXT_HEIGHT = 12;
const MIN_LABEL_HEIGHT = 10;

/** Rows with bars over time. */
export function lanes(rows: readonly Row[], scale: TimeScale): Markup {
    if (rows.length === 0) return nothing;
    const hosts = rows.filter(({ kind }) => kind !== "state").length;
    const heights = hosts > 60 ? DENSE : hosts > 24 ? CLOSE : LOOSE;
    const drawn = rows.map((row) => drawRow(row, scale, row.kind === "state" ? heights.state : heights.row));
    const cssClass = heights === DENSE ? "lanes dense" : "lanes";
    return markup`<div class="${cssClass}" style="--row:${heights.row}px;--state:${heights.state}px">${drawn}</div>`;
}

function drawRow({ label, kind, bars }: Row, scale: TimeScale, height: number): Markup {
    const shown = height < MIN_LABEL_HEIGHT ? "" : label;
    const words = `${label}: ${bars.map(titleOf).join("; ")}`;
    return markup`<div class="row ${kind}"><div class="label" title="${label}">${shown}</div><svg class="plot" height="${height}" role="img" aria-label="${words}">${bars.map((bar) => drawBar(bar, scale, height, kind))}</svg></div>`;
}

/** The width of one character in percent, on a typical screen. */
const CHARACTER = 0.72;

function drawBar(bar: Bar, scale: TimeScale, row: number, kind: Row["kind"]): Markup {
    const { start, end, text, cssClass, track, tracks } = bar;
    const gap = kind === "state" ? 1 : 2;
    const height = (row - 2 * gap) / tracks;
    const width = scale.width(start, end);
    const words = height >= MIN_TEXT_HEIGHT && width > CHARACTER * (text.length + 1) ? text : "";
    const left = scale.at(start);
    return markup`<svg x="${left}%" width="${Math.max(width, 0.15)}%" y="${gap + track * height}" height="${height}" class="bar ${cssClass}"><title>${titleOf(bar)}</title><rect width="100%" height="100%" rx="3"/>${words === "" ? nothing : markup`<text x="6" y="${height / 2 + 4}">${words}</text>`}</svg>`;
}

function titleOf({ label, start, end }: Bar): string {
    return `${label}, ${clockTime(start)}, ${formatLength(end - start)}`;
}
