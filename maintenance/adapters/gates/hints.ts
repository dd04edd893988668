import type { AlertServer } from "../../../model/gates";

/** The first pattern that matches a failure gives its hint. */
type Hints = readonly (readonly [failure: RegExp, hint: string])[];

/** How Go's servers, nginx and Apache reject plain HTTP on a TLS port. */
const NEEDS_TLS = /HTTP request.* to (an )?HTTPS|speaking plain HTTP/;

const SERVICE_HINTS: Hints = [
    [NEEDS_TLS, "write `service` as NAMESPACE/https:NAME:PORT"],
    [/HTTP response to HTTPS client|not look like a TLS handshake/, "remove https: from `service`"],
    [/returned 401/, "if the server needs credentials, use `url` with `bearerTokenFile` or `basicAuthFile`"],
    [
        /returned 403/,
        "check that the kubeconfig may get services, services/proxy and pods/proxy, and list endpointslices",
    ],
    [/returned 404/, "check the namespace, name, port and route prefix in `service`"],
    [/no endpoints available/, "check the Service's pods, and the port's name or number in `service`"],
];

function urlHints(server: AlertServer): Hints {
    const key = (["bearerTokenFile", "basicAuthFile"] as const).find((each) => server[each] !== undefined);
    const ofScheme: Hints = server.url?.startsWith("https:")
        ? [
              [/TLS handshake/, "if the server does not use TLS, start `url` with http://"],
              [/self.signed certificate|unable to (verify|get).* certificate/, "set `caFile` to the server's CA"],
          ]
        : [
              [NEEDS_TLS, "start `url` with https://"],
              [/socket hang up|ECONNRESET|^Parse Error/, "if the server uses TLS, start `url` with https://"],
          ];
    return [
        ...ofScheme,
        [/^HTTP 40[13]/, key ? `check the credentials in \`${key}\`` : "set `bearerTokenFile` or `basicAuthFile`"],
        [/^HTTP 404/, "check that `url` is the server's base URL, with its route prefix and without /api"],
        [/^HTTP 30\d/, "quorate follows no redirect, so check the scheme and path of `url`, and the credentials"],
        [/ECONNREFUSED|ENOTFOUND|EAI_AGAIN|UNREACH|^no response/, "check the server, and the host and port in `url`"],
    ];
}

/** Appends the key of the gate that may fix a failed request, if one is known. */
export function withHint(failure: string, server: AlertServer): string {
    const hints = server.service === undefined ? urlHints(server) : SERVICE_HINTS;
    const hint = hints.find(([pattern]) => pattern.test(failure))?.[1];
    return hint === undefined ? failure : `${failure.replace(/\.$/, "")}; ${hint}`;
}
