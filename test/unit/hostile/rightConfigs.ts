import type { ClusterConfigInput } from "../../../model/clusterConfig";
import type { WorkloadsConfigInput } from "../../../model/workloadsConfig";
import releases from "../../../steps/artifacts/releases.json";
import { RECIPIENTS } from "../../fakes/ageKeys";
import { testCa } from "../../fakes/testCertificates";
import { HOST_KEY, sampleInput } from "../model/sampleConfig";

type Artifacts = ClusterConfigInput["artifacts"];

const SHA256 = "0".repeat(64);
const ARTIFACTS: readonly Artifacts[] = [
    {
        source: "bundle",
        directory: "/opt/quorate/bundle",
        sha256sums: SHA256,
        images: [{ name: "web", reference: "registry.example.org/web:1.4.2" }],
    },
    { source: "mirror", url: "https://mirror.example.org", imageRegistry: "registry.example.org", digests: {} },
    {
        source: "release",
        checksums: { "https://dl.k8s.io/release/v1.36.3/bin/linux/amd64/kubeadm": releases.kubeadm["1.36.3"].amd64 },
        digests: { "registry.k8s.io/pause:3.10.2": `sha256:${SHA256}` },
    },
];

type Stores = NonNullable<NonNullable<ClusterConfigInput["snapshots"]>["stores"]>;

/** One snapshot store of each kind. The store at index N belongs to cluster N. */
const STORES: readonly Stores[] = [
    [
        {
            kind: "s3",
            name: "depot",
            endpoint: "https://s3.example.org",
            bucket: "snapshots",
            accessKeyId: "AKIAIOSFODNN7EXAMPLE",
            ca: testCa().pem,
        },
    ],
    [
        {
            kind: "sftp",
            name: "depot",
            host: "nas.example.org",
            user: "backup",
            hostKey: HOST_KEY,
            directory: "/srv/etcd",
        },
    ],
];

const EXTRAS = { extraArgs: { "log-level": "info" }, featureGates: { Gate: true }, files: { "a.txt": "text" } };

const CONTAINERD = { runtimes: { kata: { sandboxer: "shim" } }, dropIns: { own: "[debug]" } };
/**
 * Set in a different cluster than the runtimes: the same name in both keys would add a check of the runtime's binaries.
 */
const DEFAULT_RUNTIME = { containerd: { defaultRuntime: "kata" } };

const NODE_SETTINGS = {
    packages: ["open-iscsi"],
    kernelModules: ["dm_crypt"],
    sysctls: { "vm.max_map_count": "262144" },
    kubeletExtraArgs: { "runtime-cgroups": "/runtime.slice" },
};

/** One configuration for each source of artifacts. */
const clusters: readonly ClusterConfigInput[] = ARTIFACTS.map((artifacts, index) => {
    const { hosts, ...sample } = sampleInput();
    const [worker, ...others] = [...hosts].reverse();
    return {
        ...sample,
        hosts: [
            {
                ...worker!,
                zone: "rack-a",
                pool: "gpu",
                sshAddress: "w3.mgmt.example",
                sshUser: "ubuntu",
                instanceId: "vm-7",
                power: { agent: "/usr/sbin/fence_ipmilan", optionsFile: "/etc/quorate/ipmi", options: { ip: "bmc-7" } },
            },
            ...others,
        ],
        disposable: ["shop/cache"],
        network: { ...sample.network, additionalHosts: ["192.168.7.0/24"] },
        // Not in the cluster that tests the DNS domain, because these names must differ from the domain.
        ...(index === 1 && {
            dns: {
                forwardZones: [{ zone: "corp.example", nameservers: ["192.168.7.2:5353"] }],
                hosts: [{ ip: "192.168.7.9", hostnames: ["nas.corp.example"] }],
            },
        }),
        registries: [
            { host: "docker.io", mirrors: ["https://cache.example.org"], ca: testCa().pem, username: "puller" },
        ],
        healthChecks: [
            {
                name: "db",
                apiVersion: "apps/v1",
                kind: "StatefulSet",
                namespace: "shop",
                objectName: "db",
                allowEmpty: true,
                selector: { app: "db" },
                expression: 'status.phase == "Ready"',
                updateField: "status.lastChecked",
                timeout: "10m",
            },
        ],
        pools: [
            {
                name: "gpu",
                labels: { "example.org/purpose": "gpu" },
                taints: [{ key: "example.org/gpu", value: "l4", effect: "NoSchedule" }],
                kubelet: { cpuManagerPolicy: "static" },
                ...(index === 0 && { containerd: CONTAINERD }),
                ...(index === 2 && DEFAULT_RUNTIME),
                ...NODE_SETTINGS,
            },
        ],
        controlPlanes: NODE_SETTINGS,
        power: { agent: "/usr/sbin/fence_redfish", optionsFile: "/etc/quorate/redfish" },
        ssh: { user: "deploy", proxy: { host: "bastion.example.org", user: "jump", hostKey: HOST_KEY } },
        endpoint: {
            ...sample.endpoint,
            // In this cluster, because the value must differ from the host names and the DNS domain, which other
            // clusters test.
            ...(index === 1 && { name: "api.example.org" }),
            ingress: [{ name: "web", port: 80, protocol: "http", checkPath: "/up" }],
            // Not in the cluster that tests host names, because a renamed host would be refused for missing from this
            // list.
            ...(index === 1 && { ingressHosts: [worker!.name] }),
            certificateNames: ["k8s.example.org"],
        },
        proxy: { http: "http://proxy.example.org:3128", https: "http://proxy.example.org", none: [".plant.example"] },
        snapshots: { recipients: [RECIPIENTS[0]], stores: STORES[index] ?? [], alarmAge: "3h" },
        failureDetection: {
            preset: "default",
            nodeGracePeriod: "1m",
            evictAfter: "5m",
            nodeLeaseDuration: "40s",
            nodeStatusInterval: "10s",
            connectionTimeout: "45s",
        },
        apiServer: {
            ...EXTRAS,
            apiAudiences: ["vault"],
            // In separate clusters, because the same URL in both keys would render as one flag.
            ...(index === 0 && { serviceAccountIssuer: "https://issuer.example.org" }),
            ...(index === 2 && { acceptedIssuers: ["https://previous.example.org"] }),
            oidc: [
                {
                    issuer: "https://login.example.org",
                    audiences: ["kubectl"],
                    ca: testCa().pem,
                    groupsClaim: "groups",
                    requiredClaims: { hd: "example.org" },
                    // Not in the cluster that tests OIDC claims, because an expression replaces its claim.
                    ...(index === 1 && {
                        usernameExpression: "claims.sub",
                        groupsExpression: "claims.groups",
                        claimValidationRules: [{ expression: "claims.level > 1", message: "too low" }],
                    }),
                },
            ],
        },
        ...(index === 2 && { kubeProxy: { extraConfig: { metricsBindAddress: "0.0.0.0:10249" } } }),
        controllerManager: EXTRAS,
        scheduler: EXTRAS,
        etcd: EXTRAS,
        // Not in the cluster that tests a pool's fields, because the same name in both would render as one field.
        ...(index === 1 && { kubelet: { extraConfig: { topologyManagerPolicy: "none" } }, containerd: CONTAINERD }),
        ...(index === 2 && DEFAULT_RUNTIME),
        security: {
            preset: "hardened",
            keyGeneration: 1,
            podSecurity: "restricted",
            privilegedNamespaces: ["storage"],
            firewall: "force",
            allowFrom: ["192.0.2.0/24", "2001:db8::7"],
        },
        leaderElection: { leaseDuration: "15s", renewDeadline: "10s", retryPeriod: "2s" },
        artifacts,
    };
});

/** Valid clusters that together set every key without a default. The last has an external load balancer. */
export const validClusters: readonly ClusterConfigInput[] = [
    ...clusters,
    ...clusters.slice(0, 1).map((cluster) => ({
        ...cluster,
        hosts: cluster.hosts.filter(({ role }) => role !== "load-balancer"),
        endpoint: { ...cluster.endpoint, kind: "external" as const, balancerHook: "/usr/local/bin/own-balancer" },
    })),
    ...[
        { url: "https://monitoring.example.org", bearerTokenFile: "/etc/token", caFile: "/etc/ca.crt" },
        { url: "https://monitoring.example.org", basicAuthFile: "/etc/login" },
        { service: "monitoring/server:9090" },
    ]
        .flatMap((server): object[] => [
            { prometheus: { ...server, query: "up == 0" } },
            { alertmanager: { ...server, matchers: ['severity="critical"'] } },
        ])
        .concat({ pods: { namespace: "batch", selector: { app: "report" } } })
        .map((gate) => ({ ...clusters[0]!, healthChecks: [{ name: "gate", ...gate }] })),
];

/** A valid workloads configuration that sets every key. */
export const validWorkloads: WorkloadsConfigInput = {
    cluster: "prod",
    ingress: {
        controller: "skipper",
        image: "registry.example.org/skipper:v0.26.0",
        proxyProtocolFrom: ["10.89.0.8/29"],
    },
    applications: [
        {
            name: "web",
            image: "registry.example.org/web:1.4.2",
            args: ["--listen"],
            port: 8080,
            readinessPath: "/ready",
            resources: { requests: { cpu: "100m", memory: "64Mi" }, limits: { memory: "128Mi" } },
            host: "web.example.org",
            tlsSecret: "web-tls",
        },
    ],
    backups: {
        store: "offsite",
        secrets: "leftOut",
        volumes: false,
        image: "registry.example.org/velero:v1.18.3",
        pluginImage: "registry.example.org/velero-plugin-for-aws:v1.14.3",
    },
};
