import { chatServiceOf } from "../adapters/webhook/chatServices";
import { postJson } from "../adapters/webhook/postJson";
import { errorLine } from "../base/errors";

/** The body of a webhook notification. */
export interface Notice {
    readonly cluster: string;
    /** Empty if no run has started. */
    readonly runId: string;
    readonly state: "started" | "finished" | "refused" | "stopped";
    readonly text: string;
    /** `command`, `exitCode` and `verdict` are set only in the final notice. */
    readonly command?: string;
    readonly exitCode?: number;
    /** `not measured` also if only the API was measured, and was within budget. */
    readonly verdict?: "within budget" | "over budget" | "inconclusive" | "not measured";
}

/** Sends a notice, and returns whether it was accepted. Failures are warnings: a run must not depend on delivery. */
export async function notify(
    url: string,
    notice: Notice,
    warn: (line: string) => void,
    environment: NodeJS.ProcessEnv,
): Promise<boolean> {
    try {
        await deliver(url, notice, environment);
        return true;
    } catch (error) {
        warn(`${errorLine(error)}; the notice "${notice.text}" may be lost`);
        return false;
    }
}

/** Sends a notice in the format of the URL's service, and returns that service's name. @throws Error without the URL */
export async function deliver(url: string, notice: Notice, environment: NodeJS.ProcessEnv): Promise<string> {
    const target = new URL(url);
    const service = chatServiceOf(target);
    if (service?.suffix) target.pathname = target.pathname.replace(service.suffix, "");
    const message = service?.body({ heading: headingOf(notice), text: notice.text });
    await postJson(target, { ...((service === undefined || service.keepsFields) && notice), ...message }, environment);
    return service?.name ?? "The webhook";
}

/** For example `prod: upgrade finished (over budget, exit code 5)`. */
function headingOf({ cluster, command = "run", state, runId, verdict, exitCode }: Notice): string {
    const result = verdict === "not measured" ? runId && "applications not measured" : verdict;
    const details = [result, exitCode && `exit code ${exitCode}`].filter(Boolean);
    return `${cluster}: ${command} ${state}${details.length > 0 ? ` (${details.join(", ")})` : ""}`;
}
