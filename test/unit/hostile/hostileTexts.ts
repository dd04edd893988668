/** Fragments that have a meaning in some file format, command or URL, and must have none in a value. */
const FRAGMENTS: readonly string[] = [
    // Line and string terminators, their lookalikes, and invisible characters.
    ...[
        "\n",
        "\r\n",
        "\r",
        "\0",
        "\t",
        "\v",
        "\x1b[2J",
        "\x7f",
        "\u0085",
        "\u2028",
        "\u200b",
        "\u202e",
        "\ufeff",
        " ",
        "  ",
    ],
    // Shells.
    ...[
        "'",
        '"',
        "`",
        "\\",
        "$(touch /tmp/owned)",
        "`id`",
        "${IFS}id",
        "$HOME",
        "; id",
        "&& id",
        "| id",
        "> /etc/x",
        "&",
    ],
    ...["<(id)", "*", "?", "[a-z]", "{a,b}", "~root", "!!", "#", " # ", "()", "' ; id ; '", '" ; id ; "', "\nid\n"],
    ...["-", "--", "-rf", "--help", " --kubeconfig=/x", "=", "=x", "%s", "%n", "%%", "%(x)s"],
    // The delimiters and placeholders of quorate's own files.
    ...["\nQUORATE_FILE\nid\n", "QUORATE_FILE", "@INTERFACE@", "@INITIAL_CLUSTER@", "@BOOTSTRAP_TOKEN@"],
    // YAML.
    ...[": x", "\nx: y", "- x", "{a: b}", "[a]", "&a", "*a", "!!binary ", "|\n  x", "\n---\n", "...", "<<: *a"],
    ...["yes", "null", "~", "0x10", "1e3", "1_000", "2001-01-01", "true", ".inf", "012"],
    // TOML, HAProxy, keepalived, systemd, Corefile, nftables.
    ...[
        "'\n[plugins]\nx = '",
        "'''",
        '"""',
        "\n    server evil 192.0.2.66:80",
        " backup",
        " if TRUE",
        "%[src]",
        "}",
        "{",
    ],
    ...["}\nvrrp_script x {\n", "\nExecStartPre=/bin/id", "\n    forward . 192.0.2.66", "; accept", "\n  accept\n"],
    // Homoglyphs, and a lone surrogate.
    ...["\u0430", "\u2024", "\uff0f", "\uff1b", "\u2019", "\u00e9", "\u0130", "\ud800", "\u{1f40d}"],
    // Long texts, and paths or URLs that lead elsewhere.
    ...["a".repeat(64), "a".repeat(254), "a.".repeat(127), "9".repeat(40), "/".repeat(300), "x".repeat(5000)],
    ...["../../etc/passwd", "/../", "//", "http://evil.example/", "@evil.example", ":1", ":65536", "/32", "?a#b", ","],
];

/** A seeded random number generator for [0, 1) (mulberry32). */
function numbers(seed: number): () => number {
    let state = seed;
    return () => {
        state = (state + 0x6d2b79f5) | 0;
        let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
        mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
        return ((mixed ^ (mixed >>> 14)) >>> 0) / 4294967296;
    };
}

/**
 * Distinct hostile texts: fragments alone, joined, and before, after and within a valid text, to catch checks that look
 * at only one end.
 */
export function hostileTexts(right: string, count: number, seed: number): readonly string[] {
    const next = numbers(seed);
    const pick = () => FRAGMENTS[Math.floor(next() * FRAGMENTS.length)]!;
    const within = () => Math.floor(next() * (right.length + 1));
    const kinds: readonly (() => string)[] = [
        () => pick() + pick(),
        () => right + pick(),
        () => pick() + right,
        () => right + pick() + pick(),
        () => right + pick() + right,
        () => ((at) => right.slice(0, at) + pick() + right.slice(at))(within()),
        () => ((at) => right.slice(0, at) + pick() + right.slice(at + 1))(within()),
    ];
    const texts = new Set(["", ...FRAGMENTS]);
    while (texts.size <= count) texts.add(kinds[Math.floor(next() * kinds.length)]!());
    texts.delete(right);
    return [...texts].slice(0, count);
}

/** Texts on which a pattern with catastrophic backtracking hangs. */
export function endlessTexts(right: string): readonly string[] {
    return ["a", "1", "-", ".", "/", "a-", "a.", "a/", "1m", "=", " ", "A_", right].map(
        (part) => `${right}${part.repeat(Math.ceil(100_000 / Math.max(part.length, 1)))}\n`,
    );
}
