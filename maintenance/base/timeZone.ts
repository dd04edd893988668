import { attempt } from "./attempt";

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
export function resolveZone(zone: string): string | undefined {
    return attempt(() => new Intl.DateTimeFormat("en-US", { timeZone: zone }).resolvedOptions().timeZone);
}

/** Whether Node.js may take the name for another zone than its user means. */
export function isAmbiguous(zone: string): boolean {
    return /^[a-z]{3}$/i.test(zone) && !UNAMBIGUOUS.includes(zone.toUpperCase());
}

/** What to write instead of an abbreviation, a city or an offset. */
export function zoneAdvice(zone: string): string {
    const word = zone.toUpperCase().replaceAll(" ", "_");
    const suggestion = [
        ...Object.keys(ABBREVIATIONS).filter((name) => ABBREVIATIONS[name]?.split(" ").includes(word)),
        ...Intl.supportedValuesOf("timeZone").filter((name) => name.toUpperCase().endsWith(`/${word}`)),
    ];
    return suggestion.length === 0
        ? "use UTC or an IANA zone name"
        : `use an IANA zone name such as ${suggestion.join(" or ")}`;
}
