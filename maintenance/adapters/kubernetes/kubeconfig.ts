import { createPrivateKey, X509Certificate } from "node:crypto";
import { Agent } from "node:https";
import { isAbsolute, join, resolve } from "node:path";
import type { Cluster, Context, KubeConfig, SecurityAuthentication, User } from "@kubernetes/client-node";
import { newClusters, newContexts, newUsers } from "@kubernetes/client-node/dist/config_types.js";
import { ConfigError } from "../../../model/configError";
import { type Remedies, QUORATE_REMEDIES } from "../../../model/remedies";
import { readTextFile } from "../../base/textFile";
import { trusting } from "../../base/trust";
import { k8s } from "./client";
import { type CredentialPlugin, credentialPlugin, type ExecConfig } from "./credentialPlugin";
import { type Dial, dialDirectly, proxyDial } from "./dial";
import { KUBECONFIG_MAX_MIB, parseKubeconfig } from "./kubeconfigFile";

/** A kubeconfig's text, and the directory against which its relative file names are resolved. */
export interface KubeconfigSource {
    /** Where it came from, for messages. */
    readonly subject: string;
    readonly text: string;
    readonly directory?: string | undefined;
    /** The context to use instead of its current one. */
    readonly context?: string | undefined;
    /** How to get another; by default, from the stack. */
    readonly remedies?: Remedies | undefined;
    /** Accepts a cluster without a CA, as kubectl does, and trusts these CAs for it. Not for commands that identify a cluster by its CA. */
    readonly defaultAuthorities?: Pick<Cluster, "caFile" | "caData">;
}

/** Credentials and trust of one cluster, usable against any of its API servers. */
export interface ClusterAccess extends Pick<KubeconfigSource, "remedies"> {
    /** The server in the kubeconfig, for example `https://10.89.0.10:6443`. */
    readonly server: string;
    /** The namespace of the context. */
    readonly namespace?: string | undefined;
    /** The cluster's CA in PEM. */
    readonly certificateAuthority: string;
    /** The client certificate in PEM; undefined for other credentials, such as a token. */
    readonly clientCertificate: string | undefined;
    /** Connects to an API server: through the kubeconfig's proxy, if it has one. */
    readonly dial: Dial;
    /** Only with a credential plugin: makes the next request get a new credential. */
    readonly dropCredential?: () => void;
    /** If the API servers are reachable only through tunnels: their local URLs, which replace all other addresses. */
    readonly forwards?: readonly string[];
    /**
     * The same credentials for another address of the same cluster. Loads the whole Kubernetes client, which is slow.
     * @param certificateName what the server's certificate has to name, where that is not the address
     */
    configFor(server: string, certificateName?: string): KubeConfig;
    /** Adds those credentials to a request. An embedded certificate or token does not load the whole client. */
    authenticationFor(server: string, certificateName?: string): SecurityAuthentication;
}

/** A kubeconfig's selected context, with the entries that it names. */
interface Selection {
    readonly context: Context;
    readonly cluster: Cluster | undefined;
    readonly user: User | undefined;
    /** The cluster's extension for credential plugins. */
    readonly pluginConfig: unknown;
}

/** Settings that are applied here. Any other, such as a credential plugin or a file that may change, needs `KubeConfig`. */
const EMBEDDED = ["name", "server", "caData", "tlsServerName", "proxyUrl", "certData", "keyData", "token"];

/** @throws ConfigError that names what is wrong with the selected context, and quotes no secret */
export function readKubeconfig(source: KubeconfigSource): ClusterAccess {
    const { subject } = source;
    const selection = load(source);
    const { context, cluster, user } = selection;
    if (cluster === undefined)
        throw invalid(subject, "current-context", "names no cluster; select a context that has one");
    const certificateAuthority = pemOf(subject, "certificate-authority", cluster.caData, cluster.caFile);
    if (certificateAuthority === undefined) {
        throw invalid(
            subject,
            `clusters.${cluster.name}`,
            "has no certificate-authority-data, so the API server cannot be verified",
        );
    }
    if (user === undefined && context.user) {
        throw invalid(subject, "users", `there is no user "${context.user}"; ${SAVE_AGAIN}`);
    }
    const clientCertificate = clientCertificateOf(subject, user);
    const isEmbedded = Object.entries({ ...cluster, ...user }).every(([key, set]) => !set || EMBEDDED.includes(key));
    // Now, so that loading does not count against the timeout of a request.
    if (!isEmbedded) k8s();
    const plugin = pluginOf(source, selection, certificateAuthority);
    const configFor = (server: string, tlsServerName = cluster.tlsServerName) => {
        const config = new (k8s().KubeConfig)();
        config.loadFromOptions({
            clusters: [{ ...cluster, server, tlsServerName, proxyUrl: undefined }],
            users: user === undefined ? [] : [{ ...user, exec: undefined }],
            contexts: [context],
            currentContext: context.name,
        });
        plugin?.login();
        if (plugin)
            config.addAuthenticator({ isAuthProvider: () => true, applyAuthentication: (_, to) => plugin.apply(to) });
        return config;
    };
    return {
        server: cluster.server,
        namespace: context.namespace,
        remedies: source.remedies,
        certificateAuthority,
        clientCertificate,
        dial: dialOf(subject, cluster),
        ...(plugin && { dropCredential: () => plugin.drop() }),
        configFor,
        authenticationFor: (server, name = cluster.tlsServerName) =>
            isEmbedded && server.startsWith("https:")
                ? embeddedAuthentication(certificateAuthority, name, user)
                : withGoTrust(configFor(server, name), certificateAuthority),
    };
}

function withGoTrust(config: KubeConfig, ca: string): SecurityAuthentication {
    return {
        getName: () => "kubeconfig",
        async applySecurityAuthentication(request) {
            await config.applySecurityAuthentication(request);
            const agent = request.getAgent();
            if (agent instanceof Agent) Object.assign(agent.options, trusting(ca));
        },
    };
}

function dialOf(subject: string, { proxyUrl }: Cluster): Dial {
    if (!proxyUrl) return dialDirectly;
    if (URL.canParse(proxyUrl) && /^(https?|socks\w*):/i.test(proxyUrl)) return proxyDial(new URL(proxyUrl));
    throw invalid(subject, "proxy-url", "is not an http, https or socks5 URL; fix it");
}

function pluginOf(
    source: KubeconfigSource,
    { cluster, user, pluginConfig }: Selection,
    ca: string,
): CredentialPlugin | undefined {
    const exec = user?.exec as ExecConfig | null | undefined;
    if (!exec) return undefined;
    if (typeof exec.command !== "string") throw invalid(source.subject, "exec.command", `is missing; ${SAVE_AGAIN}`);
    const info = {
        server: cluster?.server,
        "tls-server-name": cluster?.tlsServerName,
        "certificate-authority-data": Buffer.from(ca).toString("base64"),
        "proxy-url": cluster?.proxyUrl,
        config: pluginConfig,
    };
    return credentialPlugin(exec, info, source.directory);
}

function embeddedAuthentication(ca: string, servername: string | undefined, user?: User): SecurityAuthentication {
    const [cert, key] = [user?.certData, user?.keyData].map((data) => (data ? Buffer.from(data, "base64") : undefined));
    return {
        getName: () => "kubeconfig",
        applySecurityAuthentication(request) {
            request.setAgent(new Agent({ ...trusting(ca), cert, key, ...(servername && { servername }) }));
            if (user?.token) request.setHeaderParam("Authorization", `Bearer ${user.token}`);
        },
    };
}

function load(source: KubeconfigSource): Selection {
    const { subject, text, directory, context, remedies = QUORATE_REMEDIES } = source;
    const data = parseKubeconfig({ subject, text, remedies });
    if (Object.keys(data).length === 0)
        throw invalid(subject, "(whole)", `is empty, so it is no kubeconfig; ${remedies.getKubeconfig}`);
    const inDirectory = <T extends object>(entry: T): T => {
        const files = Object.entries(entry).filter(([key, path]) => key.endsWith("File") && path && !isAbsolute(path));
        return { ...entry, ...Object.fromEntries(files.map(([key, path]) => [key, join(directory ?? "", path)])) };
    };
    let clusters: Cluster[], contexts: Context[], users: User[];
    try {
        clusters = newClusters(data["clusters"]).map(inDirectory);
        contexts = newContexts(data["contexts"]);
        users = newUsers(data["users"]).map(inDirectory);
    } catch (error) {
        const { message } = error as Error;
        const cause = /^(\S+ is missing$|E[A-Z]+: )/.test(message) ? message : "a value has the wrong type";
        throw invalid(subject, "(whole)", `has a malformed entry: ${cause}; fix it`);
    }
    const name = context ?? (data["current-context"] as string | undefined);
    const selected = contexts.find((one) => one.name === name);
    if (selected === undefined) {
        const names = contexts.map((one) => one.name);
        const next =
            names.length === 0
                ? "it has no contexts, so it may be truncated"
                : `pass --context with one of ${names.join(", ")}`;
        throw invalid(
            subject,
            context ? "--context" : "current-context",
            `${name ? `there is no context "${name}"` : "is not set"}; ${next}`,
        );
    }
    const cluster = clusters.find((one) => one.name === selected.cluster);
    const user = users.find((one) => one.name === selected.user);
    return {
        context: selected,
        pluginConfig: named(named(data["clusters"], selected.cluster)?.["cluster"]?.["extensions"], EXEC_EXTENSION)?.[
            "extension"
        ],
        cluster: cluster && withDefaultTrust(cluster, source),
        user: user && withTokenFile(user, named(data["users"], selected.user)?.["user"]?.["tokenFile"], source),
    };
}

function withDefaultTrust(cluster: Cluster, { defaultAuthorities }: KubeconfigSource): Cluster {
    if (defaultAuthorities === undefined || cluster.caData || cluster.caFile) return cluster;
    // The client allows plain HTTP, as `kubectl proxy` serves it, only together with this setting.
    const skipTLSVerify = cluster.skipTLSVerify || cluster.server.startsWith("http:");
    return { ...cluster, ...defaultAuthorities, skipTLSVerify };
}

/** The Kubernetes client does not know kubectl's key `tokenFile`. */
function withTokenFile(user: User, file: unknown, { subject, directory = "" }: KubeconfigSource): User {
    if (user.token || typeof file !== "string" || file === "") return user;
    const token = readTextFile(resolve(directory, file), { source: `${subject}: tokenFile`, maxMiB: 1, lenient: true });
    return { ...user, token: token.trim() };
}

function named(list: unknown, name: string): Record<string, Record<string, unknown>> | undefined {
    return Array.isArray(list) ? list.find((entry) => entry?.name === name) : undefined;
}

const EXEC_EXTENSION = "client.authentication.k8s.io/exec";
const SAVE_AGAIN = "the kubeconfig may be truncated, so save it again";

/** Checks the credentials here: TLS would report them later, for every API server, as an error of OpenSSL. */
function clientCertificateOf(subject: string, user: User | undefined): string | undefined {
    refuseRedacted(subject, "token", user?.token);
    const certificate = pemOf(subject, "client-certificate", user?.certData, user?.certFile);
    if (certificate === undefined) return undefined;
    const key = pemOf(subject, "client-key", user?.keyData, user?.keyFile);
    const certificatePath = user?.certFile ? "client-certificate" : "client-certificate-data";
    const keyPath = user?.keyFile ? "client-key" : "client-key-data";
    const parsed = <T>(path: string, what: string, parse: () => T): T => {
        try {
            return parse();
        } catch {
            throw invalid(subject, path, `is not ${what}; ${SAVE_AGAIN}`);
        }
    };
    const x509 = parsed(certificatePath, "a PEM certificate", () => new X509Certificate(certificate));
    if (key === undefined) throw invalid(subject, keyPath, `is missing; ${SAVE_AGAIN}`);
    if (!x509.checkPrivateKey(parsed(keyPath, "a PEM private key without passphrase", () => createPrivateKey(key)))) {
        throw invalid(subject, keyPath, "does not match the client certificate; take both from the same kubeconfig");
    }
    return certificate;
}

/** From the file if one is named, as the Kubernetes client does. */
function pemOf(subject: string, key: string, data: unknown, path: string | undefined): string | undefined {
    if (path) return readTextFile(path, { source: `${subject}: ${key}`, maxMiB: KUBECONFIG_MAX_MIB, lenient: true });
    refuseRedacted(subject, `${key}-data`, data);
    return data ? Buffer.from(String(data), "base64").toString("utf8") : undefined;
}

function refuseRedacted(subject: string, key: string, value: unknown): void {
    if (value !== "DATA+OMITTED" && value !== "REDACTED") return;
    throw invalid(subject, key, `is ${value}, as \`kubectl config view\` prints it; save the kubeconfig with --raw`);
}

function invalid(subject: string, path: string, message: string): ConfigError {
    return new ConfigError(subject, [{ path, message }]);
}
