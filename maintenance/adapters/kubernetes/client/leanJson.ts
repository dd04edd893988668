/** quorate never uses `managedFields`, and they make up half of a response. */
const MANAGED_FIELDS = Buffer.from(',"managedFields":[');
/** Ends the list, which contains no nested lists. */
const END = "]".charCodeAt(0);

/**
 * Parses an API response without its objects' `managedFields`. The API cannot omit them
 * (kubernetes.io/docs/reference/using-api/server-side-apply), and parsing them costs as much as all the rest.
 * @throws SyntaxError
 */
export function parseLean(body: Buffer): unknown {
    try {
        return JSON.parse(withoutManagedFields(body));
    } catch {
        // A key in `managedFields` contained `]`, so the list was cut in the wrong place.
        return JSON.parse(body.toString());
    }
}

/** Cuts the bytes before decoding them, because searching a buffer is cheaper than decoding it. */
function withoutManagedFields(body: Buffer): string {
    const parts: string[] = [];
    let from = 0;
    for (;;) {
        const start = body.indexOf(MANAGED_FIELDS, from);
        const end = start < 0 ? -1 : body.indexOf(END, start + MANAGED_FIELDS.length);
        if (end < 0) return parts.join("") + body.toString("utf8", from);
        parts.push(body.toString("utf8", from, start));
        from = end + 1;
    }
}
