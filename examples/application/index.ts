// A web application with a migration, a Secret, a worker and Redis, behind TLS. See docs/guide/workloads.md.
import * as kubernetes from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { HaStatefulWorkload, HaWorkload } from "quorate/components";

const config = new pulumi.Config();
const cluster = new pulumi.StackReference(config.require("cluster"));
const provider = new kubernetes.Provider("cluster", {
    kubeconfig: cluster.requireOutput("kubeconfig"),
    clusterIdentifier: cluster.requireOutput("inventory").apply(({ foundingId }) => foundingId),
});
const on = { provider };

const namespace = new kubernetes.core.v1.Namespace("shop", { metadata: { name: "shop" } }, on).metadata.name;
const resources = { qos: "burstable", requests: { cpu: "50m", memory: "64Mi" }, limits: { memory: "256Mi" } } as const;

function secret(name: string, stringData: Record<string, pulumi.Input<string>>, type = "Opaque") {
    return new kubernetes.core.v1.Secret(name, { metadata: { namespace }, type, stringData }, on).metadata.name;
}

const password = config.requireSecret("redisPassword");
const credentials = secret("credentials", { REDIS_PASSWORD: password });
const certificate = { "tls.crt": config.require("tlsCertificate"), "tls.key": config.requireSecret("tlsKey") };

// redis-0 is the primary. While its node reboots, redis-1 serves reads and writes wait; there is no failover. The pod's
// own DNS name would not resolve meanwhile, and a Redis replica serves nothing during a slow lookup.
const PRIMARY = "redis-primary";
new kubernetes.core.v1.Service(
    PRIMARY,
    {
        metadata: { name: PRIMARY, namespace },
        spec: { selector: { "statefulset.kubernetes.io/pod-name": "redis-0" }, ports: [{ port: 6379 }] },
    },
    on,
);

const quoted = pulumi.jsonStringify(password);
const settings = pulumi.interpolate`dir /data\nappendonly yes\nrequirepass ${quoted}\nmasterauth ${quoted}\n`;
const redisSettings = secret("redis-settings", {
    "redis-0.conf": settings,
    "redis-1.conf": pulumi.interpolate`${settings}replicaof ${PRIMARY} 6379\n`,
});

const redis = new HaStatefulWorkload(
    "redis",
    {
        namespace,
        image: config.get("redisImage") ?? "docker.io/library/redis:8.0",
        command: ["redis-server", "/etc/redis/$(POD).conf"],
        env: {
            POD: { field: "metadata.name" },
            REDISCLI_AUTH: { secret: { name: credentials, key: "REDIS_PASSWORD" } },
        },
        replicas: 2,
        ports: [{ name: "redis", containerPort: 6379 }],
        probes: { readiness: { exec: { command: ["redis-cli", "-e", "ping"] }, period: "5s", timeout: "5s" } },
        resources,
        security: { user: 999 },
        volumes: [{ name: "data", mountPath: "/data", size: "1Gi" }],
        container: { volumeMounts: [{ name: "settings", mountPath: "/etc/redis" }] },
        pod: { volumes: [{ name: "settings", secret: { secretName: redisSettings } }] },
    },
    on,
);

const image = config.require("image");
const container = {
    envFrom: [{ secretRef: { name: credentials } }],
    env: [
        { name: "REDIS_PRIMARY", value: PRIMARY },
        { name: "REDIS_READ", value: redis.serviceName },
    ],
};
const application = { namespace, image, resources, security: { user: 65534 }, container };

const web = new HaWorkload(
    "web",
    {
        ...application,
        args: ["web"],
        ports: [{ name: "http", containerPort: 8080 }],
        probes: { readiness: { path: "/up", timeout: "5s" } },
        pod: { initContainers: [{ name: "migrate", image, args: ["migrate"], ...container }] },
        ingress: { host: config.require("host"), tlsSecret: secret("tls", certificate, "kubernetes.io/tls") },
    },
    on,
);

// A worker has no ports. It starts once the web pods have migrated the data.
new HaWorkload("worker", { ...application, args: ["worker"], replicas: 2 }, { provider, dependsOn: web.ready });
