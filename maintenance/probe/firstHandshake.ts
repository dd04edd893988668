import type { TLSSocket } from "node:tls";
import { ConfigError } from "../../model/configError";
import { errorLine } from "../base/errors";
import { printable } from "../base/printable";
import { awakeTimeout, unwatched } from "./stallWatch";
import { ATTEMPTS } from "./precheckTarget";
import type { HttpEndpoint } from "./target";
import { connectTls } from "./tlsConnection";

const CA_FILE = "--ca-file (during a run: --probe-ca-file)";
const HOST = "--ingress-host-header (during a run: --probe-ingress-host)";

/** The cause and the fix for each error code of Node.js or OpenSSL. The first match applies. */
const CAUSES: readonly (readonly [RegExp, string, string])[] = [
    [/ALTNAME/, "is for another name", `use one of its names in the URL, or in ${HOST}`],
    [/EXPIRED/, "has expired, or its CA has", "renew it, or correct this machine's clock"],
    [/NOT_YET_VALID/, "is not valid yet", "correct the clock of this machine or of the issuer"],
    [
        /DEPTH_ZERO/,
        "is self-signed",
        `pass it with ${CA_FILE}; if it is the ingress controller's default certificate, name the application with ${HOST}`,
    ],
    [
        /SELF_SIGNED|UNABLE_TO_(GET_ISSUER|VERIFY_LEAF)|SIGNATURE_FAILURE/,
        "is signed by an unknown CA",
        `pass that CA's certificate, and any intermediate one that the server does not send, with ${CA_FILE}`,
    ],
    [/^/, "is not valid", "replace it on the server"],
];

/**
 * Verifies the server's certificate before the measurement.
 * @param timeout milliseconds
 * @param option the flag that gave the URL, for the error
 * @returns whether the server offers HTTP/2; undefined if no handshake completes, which may be the outage to measure
 * @throws ConfigError if several handshakes in a row get a bad certificate, since every request would fail
 */
export async function firstHandshake(
    endpoint: HttpEndpoint,
    timeout: number,
    option = "--ingress-url",
): Promise<boolean | undefined> {
    for (let attempts = 1; ; attempts++) {
        const socket = connectTls(endpoint);
        const error = await handshake(socket, timeout);
        const { alpnProtocol, authorizationError } = socket;
        socket.destroy();
        if (error === undefined) return alpnProtocol === "h2";
        if (!authorizationError) return undefined;
        if (attempts === ATTEMPTS) throw refusal(endpoint, error, option);
    }
}

function handshake(socket: TLSSocket, timeout: number): Promise<Error | undefined> {
    return new Promise((resolve) => {
        const cancel = awakeTimeout(unwatched(), timeout, unwatched, () => resolve(new Error("timeout")));
        socket.on("secureConnect", () => resolve(undefined));
        socket.on("error", resolve).on("close", cancel);
    });
}

function refusal(
    { host, port, servername = host }: HttpEndpoint,
    error: NodeJS.ErrnoException,
    option: string,
): ConfigError {
    const [, cause, fix] = CAUSES.find(([pattern]) => pattern.test(error.code ?? "")) ?? [];
    const server = `${host} port ${port}${servername === host ? "" : `, asked for ${servername},`}`;
    const message = `the certificate of ${server} ${cause} (${printable(errorLine(error).trim())}); ${fix}`;
    return new ConfigError("command line", [{ path: option, message }]);
}
