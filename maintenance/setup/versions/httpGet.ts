import { execFile } from "node:child_process";
import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { promisify } from "node:util";
import { Duration } from "../../../model/duration";
import { LookupError } from "./lookupError";

/** The last response to a request, after redirects. */
export interface HttpResponse {
    readonly status: number;
    /** By lower-case name. */
    readonly headers: ReadonlyMap<string, string>;
    readonly body: Buffer;
}

const OPTIONS = "--silent --show-error --globoff --location --netrc-optional --connect-timeout 15 --max-time 60";

/** Status codes of rate limits and temporary outages. */
const BUSY = [429, 500, 502, 503, 504];
/** The pause before each retry, unless the response has Retry-After. */
const PAUSES = [1, 2, 4].map((seconds) => Duration.seconds(seconds));
const LONGEST_PAUSE = Duration.seconds(60);

/**
 * Gets a small file with curl, which follows the machine's proxy, CAs and ~/.netrc; fetch() ignores all three.
 * @param headers as `Name: value`; they go to curl's standard input, because they may hold a token
 * @param ca PEM certificates of a private CA
 * @throws LookupError naming the URL, if there is no response or the server stays busy
 */
export async function httpGet(url: string, headers: readonly string[] = [], ca?: string): Promise<HttpResponse> {
    for (let retry = 0; ; retry++) {
        const response = await getOnce(url, headers, ca);
        if (!BUSY.includes(response.status)) return response;
        const [failure, usual] = [`${url}: HTTP ${response.status}`, PAUSES[retry]];
        if (usual === undefined) throw new LookupError(failure, "busy");
        const pause = retryAfter(response) ?? usual;
        if (pause.isLongerThan(LONGEST_PAUSE)) throw new LookupError(`${failure}, and asks to wait ${pause}`, "busy");
        await setTimeout(pause.milliseconds);
    }
}

/** The header has seconds or a date. */
function retryAfter({ headers }: HttpResponse): Duration | undefined {
    const value = headers.get("retry-after")?.trim() ?? "";
    const seconds = /^\d{1,9}$/.test(value) ? Number(value) : Math.ceil((Date.parse(value) - Date.now()) / 1000);
    return seconds >= 0 ? Duration.seconds(seconds) : undefined;
}

async function getOnce(url: string, headers: readonly string[], ca: string | undefined): Promise<HttpResponse> {
    // No redirect may lead from HTTPS to plain HTTP.
    const protocols = url.startsWith("http:") ? "=http,https" : "=https";
    const args = [...OPTIONS.split(" "), "--proto", protocols, "--include", "--header", "@-", "--url", url];
    using directory = ca === undefined ? undefined : mkdtempDisposableSync(join(tmpdir(), "quorate-ca-"));
    try {
        if (directory !== undefined) {
            writeFileSync(join(directory.path, "ca.pem"), ca ?? "");
            args.push("--cacert", join(directory.path, "ca.pem"));
        }
        const curl = promisify(execFile)("curl", args, { encoding: "buffer", maxBuffer: 4 * 2 ** 20 });
        curl.child.stdin?.on("error", () => undefined).end(headers.join("\n"));
        return lastResponse((await curl).stdout);
    } catch (error) {
        const { code, stderr, message } = error as NodeJS.ErrnoException & { readonly stderr?: Buffer };
        const reason = `${url}: ${stderr?.toString().split("\n", 1).join() || message}`;
        throw code === "ENOENT"
            ? new Error("curl is not installed; install it")
            : new LookupError(reason, "unreachable");
    }
}

/** curl also prints the headers of a proxy's response and of each redirect. */
function lastResponse(output: Buffer): HttpResponse {
    const end = output.indexOf("\r\n\r\n");
    const body = output.subarray(end + 4);
    if (body.subarray(0, 5).toString() === "HTTP/") return lastResponse(body);
    const head = output.subarray(0, end).toString();
    const fields = [...head.matchAll(/^([\w-]+): *(.*)/gm)];
    const headers = new Map(fields.map(([, name = "", value = ""]) => [name.toLowerCase(), value]));
    return { status: Number(head.split(/\s/, 2)[1]), headers, body };
}
