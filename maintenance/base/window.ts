import { attempt } from "../../model/attempt";

/** Three-letter names with one meaning. Node.js resolves others too, and surprisingly: BST is Asia/Dhaka, ART is Africa/Cairo. */
const UNAMBIGUOUS = "UTC UCT GMT CET EET MET WET PRC ROC ROK JST HST CAT EAT AET".split(" ");

/** Zones, each with the abbreviations that people use for it. */
const ABBREVIATIONS: Readonly<Record<string, string>> = {
    "Europe/London": "BST",
    "Europe/Berlin": "CEST MEZ MESZ",
    "Europe/Athens": "EEST",
    "Europe/Lisbon": "WEST",
    "Europe/Moscow": "MSK",
    "America/New_York": "EST EDT ET",
    "America/Chicago": "CST CDT CT",
    "America/Denver": "MST MDT MT",
    "America/Phoenix": "MST",
    "America/Los_Angeles": "PST PDT PT",
    "America/Halifax": "AST ADT",
    "America/St_Johns": "NST NDT",
    "America/Sao_Paulo": "BRT",
    "America/Argentina/Buenos_Aires": "ART",
    "Asia/Kolkata": "IST",
    "Europe/Dublin": "IST",
    "Asia/Jerusalem": "IST IDT",
    "Asia/Dhaka": "BST",
    "Asia/Riyadh": "AST",
    "Asia/Shanghai": "CST",
    "Asia/Singapore": "SGT SST",
    "Asia/Seoul": "KST",
    "Australia/Sydney": "AEST AEDT",
    "Pacific/Auckland": "NZST NZDT",
};

/** The zone that Node.js takes a name for, if any. */
function resolveZone(zone: string): string | undefined {
    return attempt(() => new Intl.DateTimeFormat("en-US", { timeZone: zone }).resolvedOptions().timeZone);
}

/** Whether Node.js may take the name for another zone than its user means. */
function isAmbiguous(zone: string): boolean {
    return /^[a-z]{3}$/i.test(zone) && !UNAMBIGUOUS.includes(zone.toUpperCase());
}

/** What to write instead of an abbreviation, a city or an offset. */
function zoneAdvice(zone: string): string {
    const word = zone.toUpperCase().replaceAll(" ", "_");
    const suggestion = [
        ...Object.keys(ABBREVIATIONS).filter((name) => ABBREVIATIONS[name]?.split(" ").includes(word)),
        ...Intl.supportedValuesOf("timeZone").filter((name) => name.toUpperCase().endsWith(`/${word}`)),
    ];
    return suggestion.length === 0
        ? "use UTC or an IANA zone name"
        : `use an IANA zone name such as ${suggestion.join(" or ")}`;
}

const DAYS = ["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"] as const;
type Day = (typeof DAYS)[number];

/**
 * A maintenance window: when a run may start on a host. `opens` and `closes` are minutes since midnight in the zone. If
 * `closes` is before `opens`, the window closes on the next day.
 */
export interface Window {
    readonly text: string;
    /** Days on which it opens. */
    readonly days: readonly Day[];
    readonly opens: number;
    readonly closes: number;
    /** IANA name. */
    readonly zone: string;
}

const FULL_NAMES = ["mondays", "tuesdays", "wednesdays", "thursdays", "fridays", "saturdays", "sundays"];
const TIME = String.raw`(\d{1,2})(?::(\d{2}))?(?: ?([ap]m)\b)?`;
const TO = String.raw` ?(?:[-\u2013\u2014]|\.\.|\bto\b) ?`;
const NOTATION = new RegExp(String.raw`^(\D+) ${TIME}${TO}${TIME}(?: (.+))?$`, "i");

/**
 * Reads for example `Mon-Fri 22:00-05:00 Europe/Berlin`, `Saturday, Sunday 2am-6am UTC` or `daily 1:00-4:00 UTC`. Accepts every zone
 * that Node.js knows, because stopped runs have stored such windows; new input goes through {@link parseNewWindow}.
 * @throws RangeError naming the text, what is wrong and the notation
 */
export function parseWindow(text: string): Window {
    const [, days, hour1, minute1, half1, hour2, minute2, half2, zone] =
        NOTATION.exec(text.trim().replace(/\s+/g, " ")) ?? [];
    const fail = (what: string) => notAWindow(text, what);
    if (days === undefined) throw fail("days, hours and time zone are needed, in this order");
    if (zone === undefined) throw fail("the time zone is missing");
    if ((half1 === undefined) !== (half2 === undefined)) throw fail("give am or pm for both times or neither");
    if (half1 === undefined && (minute1 === undefined || minute2 === undefined)) throw fail("times need minutes");
    const opens = minutesOf(Number(hour1), Number(minute1 ?? 0), half1);
    const closes = minutesOf(Number(hour2), Number(minute2 ?? 0), half2);
    if (!(opens < 24 * 60 && closes <= 24 * 60)) throw fail("hours go from 00:00 to 24:00");
    if (opens === closes) throw fail("it opens and closes at the same time");
    const parsed = parseDays(days.toLowerCase());
    if (parsed === undefined) throw fail(`"${days}" names no days`);
    if (resolveZone(zone) === undefined) throw fail(`"${zone}" is not a time zone; ${zoneAdvice(zone)}`);
    return { text, days: parsed, opens, closes, zone };
}

/** Like {@link parseWindow}, for new input: it also rejects an ambiguous time zone. @throws RangeError */
export function parseNewWindow(text: string): Window {
    const window = parseWindow(text);
    if (!isAmbiguous(window.zone)) return window;
    throw notAWindow(text, `"${window.zone}" is an ambiguous abbreviation; ${zoneAdvice(window.zone)}`);
}

/** The window of a run. A stored one keeps the zone that the run was started with, even an ambiguous one. */
export function windowOfRun(text: string, warn: (line: string) => void): Window {
    const window = parseWindow(text);
    const { zone } = window;
    if (isAmbiguous(zone)) {
        const next = "to use another zone, run `quorate abort` and start a new run";
        warn(`the ambiguous time zone ${zone} of this run's window is read as ${resolveZone(zone)}; ${next}`);
    }
    return window;
}

/** Whether the window is open at this moment. The closing time is exclusive. */
export function isOpen({ days, opens, closes, zone }: Window, at: Date): boolean {
    const { day, minutes } = localTime(at, zone);
    const yesterday = DAYS[(DAYS.indexOf(day) + 6) % 7] as Day;
    if (opens < closes) return days.includes(day) && minutes >= opens && minutes < closes;
    return (days.includes(day) && minutes >= opens) || (days.includes(yesterday) && minutes < closes);
}

function notAWindow(text: string, what: string): RangeError {
    return new RangeError(`"${text}" is not a window: ${what}; write for example "Mon-Fri 22:00-05:00 Europe/Berlin"`);
}

/** Minutes since midnight; NaN for an invalid time. */
function minutesOf(hour: number, minute: number, half: string | undefined): number {
    if (minute > 59 || (half !== undefined && (hour < 1 || hour > 12))) return NaN;
    return (half === undefined ? hour : (hour % 12) + (half.toLowerCase() === "pm" ? 12 : 0)) * 60 + minute;
}

function parseDays(text: string): Day[] | undefined {
    if (text === "daily" || text === "every day") return [...DAYS];
    const ranges = text
        .replace(new RegExp(TO, "g"), "-")
        .split(/[, ]+/)
        .filter((part) => part !== "" && part !== "and")
        .map((part) => part.split("-").map(dayIndex));
    if (ranges.length === 0 || ranges.some((range) => range.length > 2 || range.includes(-1))) return undefined;
    return ranges.flatMap(([from = 0, to = from]) =>
        Array.from({ length: ((to - from + 7) % 7) + 1 }, (_, index) => DAYS[(from + index) % 7] as Day),
    );
}

/** The index of a weekday, from its name or at least its first three letters. */
function dayIndex(word: string): number {
    return FULL_NAMES.findIndex((name) => word.length >= 3 && name.startsWith(word));
}

function localTime(at: Date, zone: string): { day: Day; minutes: number } {
    const format = new Intl.DateTimeFormat("en-US", {
        timeZone: zone,
        weekday: "short",
        hour: "2-digit",
        minute: "2-digit",
        hourCycle: "h23",
    });
    const parts = Object.fromEntries(format.formatToParts(at).map(({ type, value }) => [type, value]));
    return { day: parts.weekday as Day, minutes: Number(parts.hour) * 60 + Number(parts.minute) };
}
