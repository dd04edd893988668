import { z } from "zod";
import { parseJson } from "../../../../model/attempt";

/** When a JWT expires, by its unverified claims; undefined for any other token, or if it never does. */
export function expiryOf(token: string | undefined): Date | undefined {
    const claims = Buffer.from(token?.split(".")[1] ?? "", "base64url").toString();
    const expiry = new Date((parseJson(z.object({ exp: z.number() }), claims)?.exp ?? NaN) * 1000);
    return expiry.getTime() > 0 ? expiry : undefined;
}

/** Why the API may have rejected a token, which it reports only as "Unauthorized". Otherwise empty. */
export function rejectedTokenHint(expiry: Date | undefined, now: Date): string {
    if (expiry === undefined) return "";
    const why = expiry > now ? "may have been revoked" : `expired at ${expiry.toISOString().slice(0, 19)}Z`;
    return `; the token in your kubeconfig ${why}: log in again, or ask an administrator for a new kubeconfig from quorate users add`;
}

/** The ID of the key that has signed a token, by its unverified header; undefined if it is no JWT. */
export function signingKeyOf(token: string): string | undefined {
    const [header = ""] = token.split(".");
    return /"kid":\s*"([^"]+)"/.exec(Buffer.from(header, "base64url").toString())?.[1];
}
