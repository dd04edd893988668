import { execFile } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";

/** The last response to a request, after redirects. */
export interface HttpResponse {
    readonly status: number;
    /** By lower-case name. */
    readonly headers: ReadonlyMap<string, string>;
    readonly body: Buffer;
}

const OPTIONS = "--silent --show-error --globoff --location --netrc-optional --connect-timeout 15 --max-time 60";

/**
 * Gets a small file with curl, which follows the machine's proxy, CAs and ~/.netrc; fetch() ignores all three.
 * @param headers as `Name: value`; they go to curl's standard input, because they may hold a token
 * @param ca PEM certificates of a private CA
 * @throws Error naming the URL, if there is no response
 */
export async function httpGet(url: string, headers: readonly string[] = [], ca?: string): Promise<HttpResponse> {
    // No redirect may lead from HTTPS to plain HTTP.
    const protocols = url.startsWith("http:") ? "=http,https" : "=https";
    const args = [...OPTIONS.split(" "), "--proto", protocols, "--include", "--header", "@-", "--url", url];
    const directory = ca === undefined ? undefined : mkdtempSync(join(tmpdir(), "quorate-ca-"));
    try {
        if (directory !== undefined) {
            writeFileSync(join(directory, "ca.pem"), ca ?? "");
            args.push("--cacert", join(directory, "ca.pem"));
        }
        const curl = promisify(execFile)("curl", args, { encoding: "buffer", maxBuffer: 4 * 2 ** 20 });
        curl.child.stdin?.on("error", () => undefined).end(headers.join("\n"));
        return lastResponse((await curl).stdout);
    } catch (error) {
        const { code, stderr, message } = error as NodeJS.ErrnoException & { readonly stderr?: Buffer };
        const reason = `${url}: ${stderr?.toString().split("\n", 1).join() || message}`;
        throw new Error(code === "ENOENT" ? "curl is not installed; install it" : reason, { cause: error });
    } finally {
        if (directory !== undefined) rmSync(directory, { recursive: true });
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
