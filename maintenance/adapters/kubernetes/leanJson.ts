/** Who has set which field of an object: nobody here asks for it, and it is half of what there is to read. */
const MANAGED_FIELDS = Buffer.from(',"managedFields":[');
/** Of the list: within it there are no other lists. */
const END = "]".charCodeAt(0);

/**
 * Reads an API server's JSON without the `managedFields` of its objects. There is no way to ask for objects without them
 * (kubernetes.io/docs/reference/using-api/server-side-apply), and they cost as much to read as all the rest.
 * @throws SyntaxError
 */
export function parseLean(body: Buffer): unknown {
    try {
        return JSON.parse(withoutManagedFields(body));
    } catch {
        // A key in there with such an end would have been cut in two.
        return JSON.parse(body.toString());
    }
}

/** Cut before it is made a text, which costs more than to look for bytes. */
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
