const HIDDEN = "[redacted]";

/** The end of a name whose value is a secret, as in `DB_PASSWORD` or `"apiKey"`. */
const NAME = [
    String.raw`(?!(?<=NO)PASSWD:)(?:pass(?:w(?:or)?d|phrase|\b)|secret|token|credentials?|signature)\w{0,40}`,
    String.raw`(?:api|access|account|private|app|auth|client|encryption|license|master|session|signing)[-_]?key\w{0,40}`,
    String.raw`(?<![a-z])(?:pwd|pw|sig|auth)|(?<=[?&])key`,
].join("|");

/** A value in quotes, or up to the next field. */
const VALUE = String.raw`(?:"(?:[^"\\]|\\.){0,2000}"|\\?"[^"]*"|'[^']*'|(?:[^\s&,]|,(?![\w.-]{1,60}[=:]|[\s"']|$)){1,2000}[^\s&,]*)`;

/** How an error continues after a colon, as in `failed to fetch token: unexpected status`. */
const PROSE = String.raw`(?:un(?:able|expected)|failed|error|cannot|could|invalid|not?|missing|open|read|get|post|dial|context|permission|secret|configmap|object|[45]\d\d) `;

/** Patterns of secrets, each with its replacement. */
const SECRETS: readonly (readonly [RegExp, string])[] = [
    // A logger's colors would separate a name from its value.
    [/\p{Control}\[[\d;]*m/gu, ""],
    [/-----BEGIN [A-Z ]*PRIVATE KEY[A-Z ]*-----[^]*?(-----END [A-Z ]*-----|$)/g, HIDDEN],
    [/\beyJ[\w-]{8,}\.[\w-]{8,}\.?[\w-]*|AGE-SECRET-KEY-\w+|\b[a-z0-9]{6}\.[a-z0-9]{16}\b(?![.-]\w)/g, HIDDEN],
    // Tokens of AWS, GitHub, GitLab, Slack, Stripe, Google, Vault, npm and Docker Hub.
    [
        /\b(?:A[KS]IA|gh[oprsu]_|github_pat_|glpat-|xox[a-z]-|[rs]k_(?:live|test)_|AIza|hv[bs]\.|dckr_pat_)[\w-]{16,}/g,
        HIDDEN,
    ],
    [/\b(?:npm_[A-Za-z0-9]{36}|sk-(?:[a-z0-9]+-)*[A-Za-z0-9_]{20}[\w-]*)/g, HIDDEN],
    [/(hooks\.slack\.com\/\w+\/|\/api\/webhooks\/|\/bot\d+:)[\w/-]+/g, `$1${HIDDEN}`],
    [/\b(Bearer|Basic|Authorization: *(?!Bearer|Basic)\w+) +(?!auth|credentials)[\w+/=.~-]{8,}/gi, `$1 ${HIDDEN}`],
    [/\b(Authorization: *)[\w+/=.~-]{16,}|\b(Cookie: *)\S+=.*/gi, `$1$2${HIDDEN}`],
    [/(:\\?\/\\?\/)(?:[^/\s:@]*:(?!\d+\/\S*@sha256:)\S{0,500}|[^/\s]{1,500})@/g, `$1${HIDDEN}@`],
    // A URL without its scheme, and one inside another's query.
    [/(\w:)[^\s:/@]{1,200}(@(?!sha\d+:)[\w.-]{1,253}:\d)/g, `$1${HIDDEN}$2`],
    [/(%3A%2F%2F)[^\s&]{1,500}(%40)/gi, `$1${HIDDEN}$2`],
    // The data source names of Go's MySQL driver and of Oracle's JDBC driver.
    [/:[^\s:]{1,500}(@(?:tcp|unix)\()/g, `:${HIDDEN}$1`],
    [/(jdbc:oracle:\w+:)\S{1,500}@/g, `$1${HIDDEN}@`],
    // A line of a PEM block, or an embedded key.
    [/^[A-Za-z0-9+/]{40,}=*$|^[A-Za-z0-9+/]+=*(?=\n-----END )|\bLS0t[A-Za-z0-9+/]+=*/gm, HIDDEN],
    [/(--[\w-]{0,40}(?:pass|secret|token|key)[\w-]{0,40} +)[^-\s]\S*/gi, `$1${HIDDEN}`],
    [/(\s(?:-u|--user) +[^\s:]+:)\S+/g, `$1${HIDDEN}`],
    [/\b((?:mysql|mariadb)\S{0,20} (?:.{0,200}? )?-p|redis-cli (?:.{0,200}? )?-a +|requirepass +)\S+/g, `$1${HIDDEN}`],
    // An XML element, and a variable in a container's spec.
    [new RegExp(String.raw`((?:${NAME})>)[^<\n]+(?=</)`, "gi"), `$1${HIDDEN}`],
    [new RegExp(String.raw`((?:${NAME})\\?"?, ?\\?"?value\\?"?: ?)${VALUE}`, "gi"), `$1${HIDDEN}`],
    [/\b((?:password|identified by) +)(?:'[^']*'|"[^"]*")/gi, `$1${HIDDEN}`],
    [new RegExp(String.raw`((?:${NAME})\\?["']?\s*(?:=>|[=:])[ \t]*)(?![ \t]|${PROSE})${VALUE}`, "gi"), `$1${HIDDEN}`],
    // After only a space, a digit tells a value from a word.
    [/((?:password|passwd|token|api[-_ ]?key) (?:is )?)(?=[^\s"']{0,200}\d)[^\s"']{6,}/gi, `$1${HIDDEN}`],
    [/(Authorization: *(?:Bearer|Basic) +)\S+/gi, `$1${HIDDEN}`],
    [/(_KEY=)\S+/g, `$1${HIDDEN}`],
    // kubelet logs the whole spec of a container that it cannot start.
    [/&Container\{.*/g, HIDDEN],
];

/** A quote from a log, an event or a journal, without what looks like a key, a token or a password. Apply it before cutting the text. */
export function redact(text: string): string {
    return SECRETS.reduce((left, [pattern, replacement]) => left.replace(pattern, replacement), text);
}

/** {@link redact} for consecutive lines, across which a key can extend. */
export function redactLines(lines: readonly string[]): string[] {
    return lines.length === 0 ? [] : redact(lines.join("\n")).split("\n");
}
