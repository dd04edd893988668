import { createHash } from "node:crypto";
import type { Extensible } from "../../model/cluster/extraSettings";
import type { OidcIssuer } from "../../model/cluster/oidc";
import { securityOf } from "../../model/cluster/security";
import type { ClusterConfig } from "../../model/clusterConfig";
import { certificatesIn } from "../../model/caCertificates";
import type { HostFile } from "../hostScript";
import { yamlDocuments } from "../yaml";

/** The directory on control planes with the API server's configuration files. */
export const SETTINGS_DIRECTORY = "/etc/kubernetes/quorate";

const EXTRA_DIRECTORY = `${SETTINGS_DIRECTORY}/files`;

/**
 * The hashes of the files that quorate 0.1.0 wrote. Those files keep their names without a hash, or existing API
 * servers would restart needlessly.
 */
const RELEASED = ["106731474a3b", "0b13b16a43e5"];

/** A short hash that names one version of some settings. */
export const hashOf = (text: string): string => createHash("sha256").update(text).digest("hex").slice(0, 12);

/**
 * All control planes get their files at once. A file's path therefore changes with its content: it takes effect with the
 * manifest that names it, one control plane at a time, and the previous manifest still finds the previous file.
 */
function apiServerFile(name: string, document: object): HostFile {
    const content = yamlDocuments([document]);
    const hash = hashOf(content);
    const suffix = RELEASED.includes(hash) ? "" : `-${hash}`;
    return { path: `${SETTINGS_DIRECTORY}/${name}${suffix}.yaml`, mode: "0600", content };
}

/** quorate's own files for the API server, by the flag that names each. */
export function apiServerFiles(config: ClusterConfig): Readonly<Record<string, HostFile>> {
    const { auditSecretReads, podSecurity, privilegedNamespaces } = securityOf(config);
    return {
        "authentication-config": apiServerFile("authentication", authentication(config.apiServer.oidc ?? [])),
        "audit-policy-file": apiServerFile("audit-policy", auditPolicy(auditSecretReads)),
        ...(podSecurity !== "privileged" && {
            "admission-control-config-file": apiServerFile("admission", admission(podSecurity, privilegedNamespaces)),
        }),
    };
}

/** The `files` of a component, in a directory that is named after their content; undefined if it has none. */
export function extraFiles(
    config: ClusterConfig,
    component: Extensible,
): { readonly directory: string; readonly files: readonly HostFile[] } | undefined {
    const entries = Object.entries(config[component]?.files ?? {}).sort(([a], [b]) => (a < b ? -1 : 1));
    if (entries.length === 0) return undefined;
    const directory = `${EXTRA_DIRECTORY}/${hashOf(JSON.stringify(entries))}`;
    const files = entries.map(([name, content]) => ({ path: `${directory}/${name}`, mode: "0600", content }));
    return { directory, files };
}

/** Whether a step's text writes a component's `files`. Any of them may hold credentials, so that text is a secret. */
export function hasExtraFiles(script: string): boolean {
    return new RegExp(`^put_file \\d+ '?${EXTRA_DIRECTORY}/`, "m").test(script);
}

/** Anonymous requests may reach only the health paths, which load balancers check without credentials (TRAPS 19). */
function authentication(issuers: readonly OidcIssuer[]): object {
    return {
        apiVersion: "apiserver.config.k8s.io/v1",
        kind: "AuthenticationConfiguration",
        anonymous: { enabled: true, conditions: ["/livez", "/readyz", "/healthz"].map((path) => ({ path })) },
        ...(issuers.length > 0 && { jwt: issuers.map(jwtAuthenticator) }),
    };
}

function jwtAuthenticator(oidc: OidcIssuer): object {
    const { issuer, audiences, ca, requiredClaims, claimValidationRules = [] } = oidc;
    const message = "names that start with system: are reserved";
    return {
        issuer: {
            url: issuer,
            audiences: [...new Set(audiences)],
            audienceMatchPolicy: "MatchAny",
            ...(ca !== undefined && { certificateAuthority: certificatesIn(ca).join("") }),
        },
        claimValidationRules: [
            ...Object.entries(requiredClaims).map(([claim, requiredValue]) => ({ claim, requiredValue })),
            ...claimValidationRules,
        ],
        claimMappings: { username: usernameMapping(oidc), ...groupsMapping(oidc) },
        // With an empty prefix, the issuer could otherwise name system:masters.
        userValidationRules: [
            { expression: "!user.username.startsWith('system:')", message },
            { expression: "user.groups.all(group, !group.startsWith('system:'))", message },
        ],
    };
}

/** The API server takes no prefix with an expression, so the expression adds it. */
function usernameMapping({ usernameClaim: claim, usernameExpression, usernamePrefix: prefix }: OidcIssuer): object {
    if (usernameExpression === undefined) return { claim, prefix };
    return { expression: `${JSON.stringify(prefix)} + (${usernameExpression})` };
}

function groupsMapping({ groupsClaim: claim, groupsExpression, groupsPrefix: prefix }: OidcIssuer): object {
    if (groupsExpression === undefined) return claim === undefined ? {} : { groups: { claim, prefix } };
    return { groups: { expression: `dyn(${groupsExpression}).map(group, ${JSON.stringify(prefix)} + group)` } };
}

/** Logs bodies only for changes, and never for Secrets. Skips the noise of watches and Leases. */
function auditPolicy(auditSecretReads: boolean): object {
    const secrets = { level: "Metadata", resources: [{ group: "", resources: ["secrets"] }] };
    return {
        apiVersion: "audit.k8s.io/v1",
        kind: "Policy",
        omitStages: ["RequestReceived"],
        rules: [
            ...(auditSecretReads ? [secrets] : []),
            { level: "None", nonResourceURLs: ["/healthz*", "/livez*", "/readyz*", "/version"] },
            { level: "None", resources: [{ group: "coordination.k8s.io", resources: ["leases"] }] },
            {
                level: "None",
                verbs: ["get", "list", "watch"],
                userGroups: ["system:nodes", "system:serviceaccounts:kube-system"],
            },
            {
                level: "None",
                users: ["system:apiserver", "system:kube-scheduler", "system:kube-controller-manager"],
                verbs: ["get", "list", "watch"],
            },
            {
                level: "Metadata",
                resources: [
                    { group: "", resources: ["secrets", "configmaps", "serviceaccounts/token"] },
                    { group: "authentication.k8s.io", resources: ["tokenreviews"] },
                ],
            },
            { level: "Metadata", verbs: ["get", "list", "watch"] },
            { level: "Request" },
        ],
    };
}

/** kube-system has the add-ons and the ingress controller, which need the host's network or ports. */
function admission(level: string, privileged: readonly string[]): object {
    const configuration = {
        apiVersion: "pod-security.admission.config.k8s.io/v1",
        kind: "PodSecurityConfiguration",
        defaults: { enforce: level, warn: level },
        exemptions: { namespaces: [...new Set(["kube-system", ...privileged])].sort() },
    };
    return {
        apiVersion: "apiserver.config.k8s.io/v1",
        kind: "AdmissionConfiguration",
        plugins: [{ name: "PodSecurity", configuration }],
    };
}
