/** When a ServiceAccount's token expires, by its unverified claims; undefined for any other token, or if it never does. */
export function serviceAccountTokenExpiry(token: string | undefined): Date | undefined {
    try {
        const claims = Buffer.from(token?.split(".")[1] ?? "", "base64url").toString();
        const { sub, exp } = JSON.parse(claims) as { readonly sub?: unknown; readonly exp?: unknown };
        const expiry = new Date(typeof exp === "number" ? exp * 1000 : NaN);
        return String(sub).startsWith("system:serviceaccount:") && expiry.getTime() > 0 ? expiry : undefined;
    } catch {
        return undefined;
    }
}

/** Why the API may have rejected a ServiceAccount's token, which it reports only as "Unauthorized". Otherwise empty. */
export function rejectedTokenHint(expiry: Date | undefined, now: Date): string {
    if (expiry === undefined) return "";
    const why = expiry > now ? "may have been revoked" : `expired at ${expiry.toISOString().slice(0, 19)}Z`;
    return `; the token in your kubeconfig ${why}: an administrator can issue a new kubeconfig with quorate users add`;
}

/** The ID of the key that has signed a token, by its unverified header; undefined if it is no JWT. */
export function signingKeyOf(token: string): string | undefined {
    const [header = ""] = token.split(".");
    return /"kid":\s*"([^"]+)"/.exec(Buffer.from(header, "base64url").toString())?.[1];
}
