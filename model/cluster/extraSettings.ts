import { z } from "zod";
import { type ConfigProblem, problem } from "../configError";
import { withoutCredentials } from "../credentials";
import { Duration, isGoDuration } from "../duration";
import { eachEntry } from "../refinements";
import { parses } from "../storedValues";
import { similarKubeletField, typedKubeletFields } from "./kubeletFields";

/** The control plane components that take extra settings, by their section of the configuration. */
export const EXTENSIBLE = ["apiServer", "controllerManager", "scheduler", "etcd"] as const;
export type Extensible = (typeof EXTENSIBLE)[number];

/** Where a component finds its `files`. */
export const EXTRA_FILES = "/etc/kubernetes/extra";

/** The stack's secret with further `files`, by component and name. */
export const SECRET_FILES = "quorate:secretFiles";

const MAX_FILE_KIB = 256;

/** Settings that quorate manages: a pattern of names, and the advice for a user who sets one. */
type ManagedSettings = Readonly<Record<string, string>>;

const FIXED = "remove it";
const SHARED: ManagedSettings = {
    "feature-gates": "use featureGates",
    "profiling|secure-port|(authentication-|authorization-)?kubeconfig|master": FIXED,
    "client-ca-file|tls-cert-file|tls-private-key-file|requestheader-.*": FIXED,
};
const ELECTED: ManagedSettings = { ...SHARED, "leader-elect.*": "use leaderElection" };

/** The flags that quorate or kubeadm sets and relies on. */
const OWNED_FLAGS: Readonly<Record<Extensible, ManagedSettings>> = {
    apiServer: {
        ...SHARED,
        "advertise-address|bind-address|anonymous-auth|enable-bootstrap-token-auth|goaway-chance": FIXED,
        "etcd-(servers|cafile|certfile|keyfile|prefix)|encryption-provider-config|proxy-client-.*": FIXED,
        "kubelet-client-.*|service-account-(key-file|signing-key-file)|shutdown-send-retry-after|audit-log-path": FIXED,
        "service-account-issuer": "use apiServer.serviceAccountIssuer",
        "api-audiences": "use apiServer.apiAudiences",
        "oidc-.*|authentication-config": "use apiServer.oidc",
        "audit-log-max.*": "use apiServer.auditLogMaxAgeDays, auditLogMaxSizeMegabytes or auditLogMaxFiles",
        "shutdown-delay-duration": "use apiServer.shutdownDelay",
        "default-(not-ready|unreachable)-toleration-seconds": "use failureDetection.evictAfter",
        "service-cluster-ip-range": "use network.services",
        "kubelet-certificate-authority": "use security.verifyKubelets",
        "service-account-extend-token-expiration": "use security.extendTokenExpiration",
    },
    controllerManager: {
        ...ELECTED,
        "allocate-node-cidrs|cluster-name|cluster-signing-.*-file|node-cidr-mask-size.*": FIXED,
        "root-ca-file|service-account-private-key-file|use-service-account-credentials": FIXED,
        "cluster-cidr": "use network.pods",
        "service-cluster-ip-range": "use network.services",
        "node-monitor-grace-period": "use failureDetection.nodeGracePeriod",
    },
    scheduler: ELECTED,
    etcd: {
        "feature-gates": "use featureGates",
        "name|data-dir|wal-dir|config-file|force-new-cluster|discovery.*|initial-(cluster.*|advertise-peer-urls)":
            FIXED,
        "advertise-client-urls|listen-(client|client-http|peer)-urls": FIXED,
        "(peer-)?(cert-file|key-file|trusted-ca-file|client-cert-auth|auto-tls)": FIXED,
        "quota-backend-bytes": "use etcd.quotaBackendBytes",
        "heartbeat-interval": "use etcd.heartbeatInterval",
        "election-timeout": "use etcd.electionTimeout",
    },
};

/** quorate's health checks connect to these listeners on 127.0.0.1. */
const LISTENERS: Readonly<Record<string, readonly string[]>> = {
    "bind-address": ["127.0.0.1", "0.0.0.0"],
    "listen-metrics-urls": ["http://127.0.0.1:2381", "http://0.0.0.0:2381"],
};

const OWNED_KUBELET_FIELDS: ManagedSettings = {
    "apiVersion|kind|authentication|authorization|cgroupDriver|containerRuntimeEndpoint|staticPodPath": FIXED,
    "address|port|healthz.*|registerNode|rotateCertificates|tlsCertFile|tlsPrivateKeyFile": FIXED,
    extraConfig: "write its fields here directly",
    clusterDomain: "use network.domain",
    registerWithTaints: "use pools[].taints",
    serverTLSBootstrap: "use security.verifyKubelets",
    failCgroupV1: "use kubelet.allowCgroupV1",
    "shutdownGracePeriod.*": "use kubelet.shutdownGracePeriod",
    "nodeLeaseDurationSeconds|nodeStatus(Update|Report)Frequency": "use failureDetection",
};

const OWNED_KUBELET_FLAGS: ManagedSettings = {
    "config(-dir)?|(bootstrap-)?kubeconfig|(root|cert)-dir|container-runtime-endpoint|cgroup-driver|help|version":
        FIXED,
    "address|port|healthz-.*|register-(node|schedulable)|rotate-certificates|tls-(cert|private-key)-file": FIXED,
    "anonymous-auth|authentication-.*|authorization-.*|client-ca-file|pod-manifest-path|pod-infra-container-image":
        FIXED,
    "node-ip": "use hosts[].address",
    "node-labels": "use pools[].labels, or `kubectl label` for a control plane",
    "hostname-override": "use hosts[].name",
    "cluster-domain": "use network.domain",
    "register-with-taints": "use pools[].taints",
    "rotate-server-certificates": "use security.verifyKubelets",
    "fail-cgroupv1": "use kubelet.allowCgroupV1",
    "node-status-update-frequency": "use failureDetection",
};

/** The flags whose field of KubeletConfiguration has another name. */
const FIELDS_OF_FLAGS: ReadonlyMap<string, string> = new Map([
    ["reserved-cpus", "reservedSystemCPUs"],
    ["pod-max-pids", "podPidsLimit"],
    ["event-qps", "eventRecordQPS"],
    ["registry-qps", "registryPullQPS"],
    ["image-gc-high-threshold", "imageGCHighThresholdPercent"],
    ["image-gc-low-threshold", "imageGCLowThresholdPercent"],
    ["minimum-image-ttl-duration", "imageMinimumGCAge"],
    ["contention-profiling", "enableContentionProfiling"],
    ["kube-api-content-type", "contentType"],
    ["logging-format", "logging"],
    ["manifest-url", "staticPodURL"],
    ["manifest-url-header", "staticPodURLHeader"],
]);

/** Why kubelet must not get a flag. One that has a field would override the field, without the drain that it may need. */
export function kubeletFlagProblem(name: string): string | undefined {
    if (name === "provider-id") return "differs for each node, and the cloud controller manager sets it; remove it";
    const field = FIELDS_OF_FLAGS.get(name) ?? similarKubeletField(name);
    if (field === undefined) return ownedProblem(OWNED_KUBELET_FLAGS, name);
    return `is a field of KubeletConfiguration; set ${field} in kubelet.extraConfig or pools[].kubelet`;
}

/** Lists of names. A component does not start with a space in one of them. */
const NAME_LISTS = /^((enable|disable)-admission-plugins|authorization-mode|controllers|(tls-)?cipher-suites)$/;

type Flags = Record<string, string | number | boolean>;

function withTrimmedLists(flags: Flags): Flags {
    const trimmed = (list: string): string =>
        list
            .split(",")
            .map((item) => item.trim())
            .join(",");
    return Object.fromEntries(
        Object.entries(flags).map(([name, value]) => [
            name,
            typeof value === "string" && NAME_LISTS.test(name) ? trimmed(value) : value,
        ]),
    );
}

/** Values that would turn off what the cluster relies on. */
function valueProblem(name: string, value: string): string | undefined {
    const items = value.split(",");
    if (name === "authorization-mode" && !["Node", "RBAC"].every((mode) => items.includes(mode)))
        return "must include Node and RBAC";
    if (name === "disable-admission-plugins" && items.some((item) => ["NodeRestriction", "PodSecurity"].includes(item)))
        return "must not include NodeRestriction or PodSecurity; to allow all pods, set security.podSecurity: privileged";
    const allowed = Object.hasOwn(LISTENERS, name) ? LISTENERS[name] : undefined;
    if (allowed === undefined || allowed.includes(value)) return undefined;
    return `must accept health checks on 127.0.0.1; write ${allowed.join(" or ")}`;
}

function ownedProblem(owned: ManagedSettings, name: string): string | undefined {
    const [, advice] = Object.entries(owned).find(([pattern]) => new RegExp(`^(${pattern})$`).test(name)) ?? [];
    return advice === undefined ? undefined : `is managed by quorate; ${advice}`;
}

function flagProblem(component: Extensible, name: string, value: unknown): string | undefined {
    if (!/^[a-z][a-z0-9-]*$/.test(name))
        return "is not a flag name; write it in lower case and without the leading dashes, as in `max-requests-inflight: 800`";
    return ownedProblem(OWNED_FLAGS[component], name) ?? valueProblem(name, String(value));
}

const flagValueSchema = z.union(
    [
        z.string().regex(/^[^\p{Cc}\p{Cs}]*$/u, {
            error: "contains a line break or control character, or is not valid Unicode",
        }),
        z.number(),
        z.boolean(),
    ],
    { error: "write one line of text, a number or a boolean; write a list as one text in quotes, with commas" },
);

/** No message repeats the content. */
function fileProblem(name: string, value: unknown): string | undefined {
    const content = String(value);
    if (!/^\w[\w.-]{0,99}$/.test(name)) return "is not a file name; write it without a directory, as in `policy.yaml`";
    if (Buffer.byteLength(content) > MAX_FILE_KIB * 1024) return `is larger than ${MAX_FILE_KIB} KiB`;
    return content.includes("\0") ? "contains a NUL character; remove it" : undefined;
}

/** The content of files, by name. */
export const filesSchema = z
    .record(z.string(), z.string({ error: "is not text; write the file's content as a block after `|`" }))
    .superRefine(eachEntry(fileProblem));

function privateKeyProblem(component: Extensible, name: string, content: unknown): string | undefined {
    if (!/PRIVATE KEY-|client-key-data/.test(String(content))) return undefined;
    return (
        "holds a private key, which the stack file would show; remove it, and run: " +
        `pulumi config set --stack STACK --secret --path '${SECRET_FILES}.${component}["${name}"]' < FILE`
    );
}

/** The keys `extraArgs`, `featureGates` and `files` of a component. */
export function extraSettingsFields(component: Extensible) {
    const later = component === "etcd" ? "upgrade" : "yes";
    return {
        extraArgs: z
            .record(z.string(), flagValueSchema)
            .overwrite(withTrimmedLists)
            .superRefine(eachEntry((name, value) => flagProblem(component, name, value)))
            .optional()
            .meta({
                description: "Additional flags, by name without the dashes. Flags that quorate manages are refused.",
                later,
            }),
        featureGates: z
            .record(z.string(), z.boolean())
            .superRefine(
                eachEntry((name) => (/^[A-Z]\w*$/.test(name) ? undefined : "is not the name of a feature gate")),
            )
            .optional()
            .meta({ description: "Feature gates, as `Name: true`.", later }),
        files: filesSchema
            .superRefine(eachEntry((name, content) => privateKeyProblem(component, name, content)))
            .optional()
            .meta({
                description:
                    `The content of files by name, up to ${MAX_FILE_KIB} KiB each. The component reads them as ` +
                    `\`${EXTRA_FILES}/NAME\`. Put a file with credentials in \`${SECRET_FILES}\` instead.`,
                later,
            }),
    };
}

/** Fields of a KubeletConfiguration. */
export const kubeletFieldsSchema = z
    .record(z.string(), z.unknown())
    .overwrite(typedKubeletFields)
    .superRefine(
        eachEntry((name) =>
            /^[a-z][A-Za-z0-9]*$/.test(name)
                ? ownedProblem(OWNED_KUBELET_FIELDS, name)
                : "is not in camelCase, like the fields of KubeletConfiguration; write for example `maxPods: 200`",
        ),
    );

type ExtraSettings = z.output<z.ZodObject<ReturnType<typeof extraSettingsFields>>>;
type ComponentSections = Readonly<Partial<Record<Extensible, ExtraSettings | undefined>>>;

/** Reports flags that refer to a file that is missing from their component's `files`. */
export function extraFilesExist(config: ComponentSections): ConfigProblem[] {
    return EXTENSIBLE.flatMap((component) => {
        const { extraArgs = {}, files = {} } = config[component] ?? {};
        return Object.entries(extraArgs).flatMap(([flag, value]) => {
            const [, name] = new RegExp(`^${EXTRA_FILES}/([\\w.-]+)$`).exec(String(value)) ?? [];
            if (name === undefined || Object.hasOwn(files, name)) return [];
            return [
                problem(`${component}.extraArgs.${flag}`, `names a missing file; add ${name} to ${component}.files`),
            ];
        });
    });
}

/** Flag values that are probably wrong. They are passed on as written, because quorate does not know the flags' types. */
export function flagWarnings(config: ComponentSections): ConfigProblem[] {
    return EXTENSIBLE.flatMap((component) =>
        Object.entries(config[component]?.extraArgs ?? {}).flatMap(([flag, value]) => {
            const message = valueWarning(String(value));
            return message === undefined ? [] : [problem(`${component}.extraArgs.${flag}`, message)];
        }),
    );
}

function valueWarning(value: string): string | undefined {
    if (value.includes("@") && withoutCredentials(value) !== value)
        return `appears to contain a password, which previews and the component's pod show; use a file in ${SECRET_FILES}`;
    if (/, | ,/.test(value)) return "has a space next to a comma, which most flags read as part of an item; remove it";
    if (isGoDuration(value) || !parses(() => Duration.parse(value))) return undefined;
    return `is not a duration that the component can read; write ${Duration.parse(value)}`;
}
