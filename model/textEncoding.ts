const UTF16_BY_MARK: Readonly<Record<string, string>> = { fffe: "utf-16le", feff: "utf-16be" };

/** A text file's encoding, for `TextDecoder`: UTF-8, unless its byte order mark says UTF-16. */
export function encodingOf(bytes: Buffer): string {
    return UTF16_BY_MARK[bytes.toString("hex", 0, 2)] ?? "utf-8";
}
