import { createPrivateKey, X509Certificate } from "node:crypto";
import { KubeConfig } from "@kubernetes/client-node";
import { ConfigError } from "../../../model/configError";
import { readTextFile } from "../../base/textFile";
import { KUBECONFIG_MAX_MIB, parseKubeconfig } from "./kubeconfigFile";

/** A kubeconfig's text and, for relative file names in it, the folder it came from. */
export interface KubeconfigSource {
    /** Where it came from, for messages. */
    readonly subject: string;
    readonly text: string;
    readonly directory?: string | undefined;
    /** The context to use instead of its current one. */
    readonly context?: string | undefined;
}

/** Credentials and trust of one cluster, usable against any of its API servers. */
export interface ClusterAccess {
    /** Address clients are meant to dial, for example `https://10.89.0.10:6443`. */
    readonly server: string;
    /** The cluster's CA in PEM. */
    readonly certificateAuthority: string;
    /** The certificate that they are, in PEM; undefined for a token and the like. */
    readonly clientCertificate: string | undefined;
    /** Addresses to dial in place of all others, where only forwarded connections lead to the API servers. */
    readonly forwards?: readonly string[];
    /**
     * The same credentials for another address of the same cluster.
     * @param certificateName what the server's certificate has to name, where that is not the address
     */
    configFor(server: string, certificateName?: string): KubeConfig;
}

/** @throws ConfigError that names what is wrong with the selected context, and quotes no secret */
export function readKubeconfig(source: KubeconfigSource): ClusterAccess {
    const { subject } = source;
    const config = load(source);
    const cluster = config.getCurrentCluster();
    if (cluster === null) throw invalid(subject, "current-context", "names no cluster; write a context that has one");
    const certificateAuthority = pemOf(subject, "certificate-authority", cluster.caData, cluster.caFile);
    if (certificateAuthority === undefined) {
        throw invalid(
            subject,
            `clusters.${cluster.name}`,
            "has no certificate-authority-data; API servers could not be told apart",
        );
    }
    return {
        server: cluster.server,
        certificateAuthority,
        clientCertificate: clientCertificateOf(subject, config),
        configFor: (server, certificateName) => withServer(config, cluster.name, server, certificateName),
    };
}

function load({ subject, text, directory, context }: KubeconfigSource): KubeConfig {
    const data = parseKubeconfig({ subject, text });
    if (Object.keys(data).length === 0) {
        throw invalid(
            subject,
            "(whole)",
            "is empty, so it is no kubeconfig; `quorate kubeconfig` prints the cluster's",
        );
    }
    const config = new KubeConfig();
    try {
        config.loadFromString(JSON.stringify(data));
        if (directory !== undefined) config.makePathsAbsolute(directory);
    } catch (error) {
        const { message } = error as Error;
        const cause = /^(\S+ is missing$|E[A-Z]+: )/.test(message) ? message : "a value has the wrong type";
        throw invalid(subject, "(whole)", `has a malformed entry: ${cause}; fix it`);
    }
    const name = context ?? config.currentContext;
    if (config.getContextObject(name) === null) {
        const names = config.contexts.map((one) => one.name);
        const next =
            names.length === 0
                ? "it has no contexts, so it may be truncated"
                : `write --context with one of ${names.join(", ")}`;
        throw invalid(
            subject,
            context ? "--context" : "current-context",
            `${name ? `there is no context "${name}"` : "is not set"}; ${next}`,
        );
    }
    config.setCurrentContext(name);
    return config;
}

const SAVE_AGAIN = "the kubeconfig may be truncated, so save it again";

/** Checks the credentials here: TLS would report them later, for every API server, as an error of OpenSSL. */
function clientCertificateOf(subject: string, config: KubeConfig): string | undefined {
    const user = config.getCurrentUser();
    const named = config.getContextObject(config.currentContext)?.user;
    if (user === null && named) throw invalid(subject, "users", `there is no user "${named}"; ${SAVE_AGAIN}`);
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

function withServer(config: KubeConfig, clusterName: string, server: string, certificateName?: string): KubeConfig {
    const copy = new KubeConfig();
    const tls = certificateName === undefined ? {} : { tlsServerName: certificateName };
    copy.loadFromOptions({
        clusters: config.clusters.map((cluster) =>
            cluster.name === clusterName ? { ...cluster, server, ...tls } : cluster,
        ),
        users: config.users,
        contexts: config.contexts,
        currentContext: config.currentContext,
    });
    return copy;
}

function invalid(subject: string, path: string, message: string): ConfigError {
    return new ConfigError(subject, [{ path, message }]);
}
