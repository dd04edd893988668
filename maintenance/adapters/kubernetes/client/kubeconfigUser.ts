import { createPrivateKey, X509Certificate } from "node:crypto";
import { createSecureContext, type SecureContext } from "node:tls";
import { Duration } from "../../../../model/duration";
import { attempt } from "../../../../model/attempt";
import { readTextFile } from "../../../base/textFile";
import { trusting } from "../../../base/trust";
import { credentialPlugin, type Secrets } from "./credentialPlugin";
import { invalid, pemOf, refuseRedacted, SAVE_AGAIN, type UserSettings } from "./kubeconfigContext";
import { expiryOf } from "./serviceAccountToken";

/** What a request presents to an API server. */
export interface Credentials {
    /** Authorization and impersonation. */
    readonly headers: Readonly<Record<string, string | string[]>>;
    /** The trusted CAs and the client certificate. It stays the same object until that certificate changes. */
    readonly secureContext: SecureContext;
}

/** The user of a kubeconfig. */
export interface KubeconfigUser {
    /** The client certificate in PEM; undefined for other credentials, such as a token. */
    readonly clientCertificate: string | undefined;
    /** Only for a JWT in the kubeconfig itself, which nothing renews. */
    readonly tokenExpiry?: Date | undefined;
    /** The current credentials. Waits for a credential plugin. @throws Error if that has failed */
    credentials(): Promise<Credentials>;
    /** Only if a plugin or a file supplies the credentials: makes the next request get them again. */
    readonly dropCredential?: () => void;
}

/** Tokens and certificates in files rotate. client-go rereads a token as often. */
const REREAD = Duration.seconds(60);

/**
 * Applies a user's settings with kubectl's precedence.
 * @param ca the CAs to trust, in PEM
 * @param clusterInfo the data that `provideClusterInfo` passes to a credential plugin
 * @throws ConfigError, which quotes no secret
 */
export function openUser(subject: string, user: UserSettings, ca: string, clusterInfo: object): KubeconfigUser {
    const identity = impersonation(subject, user);
    const stored = storedSecrets(subject, user);
    const { authorization, cert } = stored.current();
    const plugin = user.exec && !authorization && !cert ? credentialPlugin(user.exec, clusterInfo) : undefined;
    const secrets = plugin ?? stored;
    const isRenewable = plugin ?? user.tokenFile ?? user["client-certificate"];
    let tls: { readonly cert: string | undefined; readonly secureContext: SecureContext } | undefined;
    return {
        clientCertificate: cert,
        tokenExpiry: (cert ?? user.tokenFile) ? undefined : expiryOf(authorization),
        ...(isRenewable && { dropCredential: () => secrets.drop() }),
        async credentials() {
            const now = await secrets.current();
            if (tls === undefined || tls.cert !== now.cert) {
                const secureContext = createSecureContext({ ...trusting(ca), cert: now.cert, key: now.key });
                tls = { cert: now.cert, secureContext };
            }
            const headers = { ...identity, ...(now.authorization && { authorization: now.authorization }) };
            return { headers, secureContext: tls.secureContext };
        },
    };
}

function storedSecrets(subject: string, user: UserSettings): { current(): Secrets; drop(): void } {
    const read = (): Secrets => ({ authorization: authorizationOf(subject, user), ...keyPairOf(subject, user) });
    let secrets = read();
    let readAt = performance.now();
    return {
        drop: () => void (readAt = -Infinity),
        current() {
            if (performance.now() - readAt < REREAD.milliseconds) return secrets;
            readAt = performance.now();
            // While the files are being replaced, the previous credentials may still be valid.
            secrets = attempt(read) ?? secrets;
            return secrets;
        },
    };
}

function authorizationOf(subject: string, user: UserSettings): string | undefined {
    const { username = "", password = "" } = user;
    const token = tokenOf(subject, user) ?? providerToken(subject, user);
    if (token && (username || password)) throw invalid(subject, "token", "is set together with a password; remove one");
    if (token) return `Bearer ${token.trim()}`;
    return username ? `Basic ${Buffer.from(`${username}:${password}`).toString("base64")}` : undefined;
}

/** The file has precedence as long as it can be read. */
function tokenOf(subject: string, { token, tokenFile }: UserSettings): string | undefined {
    try {
        const kind = { source: `${subject}: tokenFile`, maxMiB: 1, lenient: true };
        const filed = tokenFile && readTextFile(tokenFile, kind).trim();
        if (filed) return filed;
    } catch (error) {
        if (token === undefined) throw error;
    }
    if (tokenFile && !token) throw invalid(subject, "tokenFile", `${tokenFile} is empty; write the token into it`);
    refuseRedacted(subject, "token", token);
    return token;
}

/** Never refreshes the token: an issuer accepts a refresh token only once, and only kubectl saves the next one. */
function providerToken(subject: string, { "auth-provider": provider }: UserSettings): string | undefined {
    if (provider === undefined) return undefined;
    if (provider.name !== "oidc")
        throw invalid(
            subject,
            "auth-provider",
            "is not oidc, the only one that kubectl supports; use a credential plugin",
        );
    const token = provider.config?.["id-token"];
    if (Number(expiryOf(token)) > Date.now()) return token;
    throw invalid(subject, "auth-provider", "has no valid id-token; run `kubectl version`, which refreshes it");
}

/** Checks the pair here: TLS would report it later, for every API server, as an error of OpenSSL. */
function keyPairOf(subject: string, user: UserSettings): Pick<Secrets, "cert" | "key"> {
    const cert = pemOf(subject, user, "client-certificate");
    if (cert === undefined) return {};
    const key = pemOf(subject, user, "client-key");
    const certificatePath = user["client-certificate"] ? "client-certificate" : "client-certificate-data";
    const keyPath = user["client-key"] ? "client-key" : "client-key-data";
    const x509 = attempt(() => new X509Certificate(cert));
    if (x509 === undefined) throw invalid(subject, certificatePath, `is not a PEM certificate; ${SAVE_AGAIN}`);
    if (key === undefined) throw invalid(subject, keyPath, `is missing; ${SAVE_AGAIN}`);
    const privateKey = attempt(() => createPrivateKey(key));
    if (privateKey === undefined)
        throw invalid(subject, keyPath, `is not a PEM private key without passphrase; ${SAVE_AGAIN}`);
    if (!x509.checkPrivateKey(privateKey)) {
        throw invalid(subject, keyPath, "does not match the client certificate; take both from the same kubeconfig");
    }
    return { cert, key };
}

/** The headers of kubernetes.io/docs/reference/access-authn-authz/user-impersonation. */
function impersonation(subject: string, user: UserSettings): Credentials["headers"] {
    const extras = Object.entries(user["as-user-extra"] ?? {});
    const headers = [
        ["impersonate-user", user.as] as const,
        ["impersonate-uid", user["as-uid"]] as const,
        ["impersonate-group", user["as-groups"]] as const,
        ...extras.map(([key, values]) => [`impersonate-extra-${headerEscaped(key)}`, values] as const),
    ].flatMap(([name, values = []]) => (values.length > 0 ? [[name, [values].flat().map(asBytes)] as const] : []));
    if (headers.length > 0 && user.as === undefined)
        throw invalid(subject, "as", "is missing, but as-groups, as-uid and as-user-extra need it; name the user");
    return Object.fromEntries(headers);
}

function headerEscaped(key: string): string {
    return encodeURIComponent(key).replaceAll("(", "%28").replaceAll(")", "%29");
}

/** Node.js sends each character of a header as one byte, and the API server reads UTF-8. */
function asBytes(text: string): string {
    return Buffer.from(text).toString("latin1");
}
