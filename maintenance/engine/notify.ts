import { unescape } from "node:querystring";
import { errorLine } from "../base/errorLine";

const TIMEOUT_MILLISECONDS = 5000;

/** What a webhook is told. */
export interface Notice {
    readonly cluster: string;
    /** Empty if no run has started. */
    readonly runId: string;
    readonly state: "started" | "finished" | "refused" | "stopped";
    readonly text: string;
    /** These three are only in the final notice. */
    readonly command?: string;
    readonly exitCode?: number;
    readonly verdict?: "within budget" | "over budget" | "inconclusive" | "not measured";
}

/** POSTs a notice as JSON, and returns whether it was accepted. Failures are warnings: a run must not depend on who listens. */
export async function notify(url: string, notice: Notice, warn: (line: string) => void): Promise<boolean> {
    try {
        const { target, headers } = withBasicAuthentication(url);
        const answer = await fetch(target, {
            method: "POST",
            headers: { ...headers, "content-type": "application/json" },
            body: JSON.stringify(notice),
            signal: AbortSignal.timeout(TIMEOUT_MILLISECONDS),
        });
        if (!answer.ok) warn(`the webhook responded with ${answer.status}; the notice "${notice.text}" may be lost`);
        return answer.ok;
    } catch (error) {
        warn(`the webhook did not respond (${errorLine(error)}); the notice "${notice.text}" is lost`);
        return false;
    }
}

/** Moves a URL's user and password into a header: fetch rejects such a URL, with an error that quotes it. */
function withBasicAuthentication(url: string): { target: URL; headers: Record<string, string> } {
    const target = new URL(url);
    const credentials = `${target.username}:${target.password}`;
    if (credentials === ":") return { target, headers: {} };
    target.username = "";
    target.password = "";
    return { target, headers: { authorization: `Basic ${Buffer.from(unescape(credentials)).toString("base64")}` } };
}
