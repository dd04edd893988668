import assert from "node:assert/strict";
import { statefulObjects } from "../../../../components/workload/statefulObjects";
import { workloadObjects } from "../../../../components/workload/workloadObjects";
import { parseStatefulWorkload, parseWorkload } from "./parsed";
import { APPLICATIONS, sidecar } from "./sampleApplications";
import { type Changeable, problemsOf, type Refusal, refuses, statefulArgs, workloadArgs } from "./sampleArgs";

const PAUSE = { preStop: { sleep: { seconds: 8 } } };
const RESTRICTED = { allowPrivilegeEscalation: false, readOnlyRootFilesystem: false, capabilities: { drop: ["ALL"] } };
const HOOK = { preStop: { exec: { command: ["quit"] } } };

/** An application's objects as they are sent, and its pod. */
function render(name: string, changes: object = {}): Changeable {
    const args = { ...APPLICATIONS[name], ...changes };
    const made = args.volumes
        ? statefulObjects(parseStatefulWorkload(name, args))
        : workloadObjects(parseWorkload(name, args));
    const objects = JSON.parse(JSON.stringify(made));
    const pod = (objects.deployment ?? objects.statefulSet).spec.template.spec;
    return { ...objects, pod, main: pod.containers[0] };
}

describe("a workload with Kubernetes' own fields", () => {
    it("passes on the rest of the container and of the pod", () => {
        const { pod, main } = render("rails");
        const given = APPLICATIONS.rails;
        assert.deepEqual([main.envFrom, main.volumeMounts], [given.container.envFrom, given.container.volumeMounts]);
        assert.deepEqual([pod.volumes, pod.imagePullSecrets], [given.pod.volumes, given.pod.imagePullSecrets]);
    });

    it("gives an init container the application's resources, restricted rights and no hook", () => {
        const { pod, main } = render("rails");
        assert.deepEqual(pod.initContainers, [
            {
                ...APPLICATIONS.rails.pod.initContainers[0],
                resources: main.resources,
                securityContext: { ...RESTRICTED, readOnlyRootFilesystem: true },
            },
        ]);
    });

    it("selects a pool, and adds a GPU to the CPU and memory", () => {
        const { pod, main } = render("gpu");
        assert.deepEqual({ nodeSelector: pod.nodeSelector, tolerations: pod.tolerations }, APPLICATIONS.gpu.pod);
        assert.deepEqual(main.resources.limits, { cpu: "100m", memory: "128Mi", "nvidia.com/gpu": "1" });
    });

    it("keeps its spread, security and variables next to the given ones", () => {
        const term = { weight: 1, podAffinityTerm: { topologyKey: "rack" } };
        const preferred = "preferredDuringSchedulingIgnoredDuringExecution";
        const { pod, main } = render("gpu", {
            env: { A: "1" },
            container: { env: [{ name: "B", value: "$(A)" }], securityContext: { runAsGroup: 7 } },
            pod: {
                affinity: { nodeAffinity: {}, podAntiAffinity: { [preferred]: [term] } },
                securityContext: { runAsGroup: 7, seccompProfile: undefined },
                enableServiceLinks: undefined,
            },
        });
        const plain = render("gpu").pod;
        assert.deepEqual(pod.affinity, {
            nodeAffinity: {},
            podAntiAffinity: { [preferred]: [...plain.affinity.podAntiAffinity[preferred], term] },
        });
        assert.deepEqual(pod.securityContext, { ...plain.securityContext, runAsGroup: 7 });
        assert.equal(pod.enableServiceLinks, false);
        assert.deepEqual(main.securityContext, { ...RESTRICTED, runAsGroup: 7 });
        assert.deepEqual(
            main.env.map(({ name }) => name),
            ["A", "B"],
        );
    });

    it("mounts the claims and the other volumes", () => {
        assert.deepEqual(
            render("redis").main.volumeMounts.map(({ name }) => name),
            ["data", "settings"],
        );
    });

    it("creates no ServiceAccount if it uses another", () => {
        const { pod, serviceAccount } = render("proxied");
        assert.deepEqual([pod.serviceAccountName, serviceAccount], ["app", undefined]);
    });

    it("probes with a command, with headers, over TCP, and with gRPC by the port's number", () => {
        assert.deepEqual(render("redis").main.readinessProbe.exec, { command: ["redis-cli", "ping"] });
        assert.deepEqual(render("redis").main.livenessProbe.tcpSocket, { port: "redis" });
        const { httpGet } = APPLICATIONS.rails.probes.readiness;
        assert.deepEqual(render("rails").main.readinessProbe.httpGet, { ...httpGet, port: "http" });
        assert.deepEqual(render("dns").main.readinessProbe.tcpSocket, { port: "dns-tcp" });
        const { readinessProbe, startupProbe } = render("grpc").main;
        assert.deepEqual(
            [readinessProbe.grpc, startupProbe.grpc],
            [{ port: 50051 }, { port: 50051, service: "alive" }],
        );
    });
});

describe("a workload's sidecars", () => {
    it("all keep running while the pod is removed from its Service", () => {
        const { containers, initContainers } = render("proxied").pod;
        assert.deepEqual(
            [...containers, ...initContainers].map(({ lifecycle }) => lifecycle),
            [PAUSE, PAUSE, PAUSE],
        );
    });

    it("keep a hook of their own if they do not serve", () => {
        const { pod } = render("gpu", { pod: { containers: [sidecar("logs", { lifecycle: HOOK })] } });
        assert.deepEqual(pod.containers[1].lifecycle, HOOK);
    });

    it("serve a port that they declare, and are then probed", () => {
        const { pod, main } = render("proxied", { probes: { readiness: { path: "/up" } } });
        assert.deepEqual([main.ports, main.readinessProbe.httpGet.port], [undefined, 4180]);
        assert.deepEqual(pod.containers[1].readinessProbe.tcpSocket, { port: "http" });
    });

    it("get only the rights that they ask for", () => {
        const rights = (securityContext) =>
            render("gpu", { pod: { containers: [sidecar("net", { securityContext })] } }).pod.containers[1]
                .securityContext;
        assert.deepEqual(rights({ capabilities: { add: ["CHOWN"] } }).capabilities, { drop: ["ALL"], add: ["CHOWN"] });
        assert.equal(rights({ privileged: true }).allowPrivilegeEscalation, true);
        assert.equal(rights({ runAsUser: 0, runAsNonRoot: false }).allowPrivilegeEscalation, false);
    });
});

describe("a worker", () => {
    it("has a PDB and a spread, but no Service, probe or delay", () => {
        const { service, budget, pod, main } = render("worker");
        assert.deepEqual(
            [service, budget.spec.maxUnavailable, pod.topologySpreadConstraints.length],
            [undefined, 1, 1],
        );
        assert.deepEqual(Object.keys(main), ["name", "image", "resources", "securityContext"]);
    });

    it("may have a hook of its own", () => {
        assert.deepEqual(render("worker", { container: { lifecycle: HOOK } }).main.lifecycle, HOOK);
    });

    it("may be stateful, and be probed on a port that no Service exposes", () => {
        const { service, peers, main } = render("indexer");
        assert.deepEqual([service, peers.spec.ports], [undefined, undefined]);
        assert.deepEqual(main.livenessProbe.httpGet, { path: "/alive", port: "metrics" });
    });
});

const withSidecar = (more) => (a) => (a.pod = { containers: [sidecar("proxy", more)] });
const owned = (path: string, argument: string): Refusal => [
    `${path}, and names ${argument}`,
    (a) =>
        Object.assign(
            a,
            path.split(".").reduceRight((inner, key) => ({ [key]: inner }), 1),
        ),
    path,
    new RegExp(`is set by the component.*; use the argument ${argument}(,|$)`),
];

const REFUSALS: readonly Refusal[] = [
    owned("container.image", "image"),
    owned("container.readinessProbe", "probes.readiness"),
    owned("container.lifecycle.preStop.sleep", "drain.preStop"),
    owned("container.resources.limits.memory", "resources"),
    owned("container.securityContext.runAsUser", "security.user"),
    owned("pod.terminationGracePeriodSeconds", "drain.grace"),
    owned("pod.nodeName", "pod.nodeSelector"),
    owned("pod.securityContext.fsGroup", "security.group"),
    [
        "a delay in a sidecar that serves",
        withSidecar({ ports: [{ name: "http", containerPort: 8080 }], lifecycle: PAUSE }),
        "pod.containers[0].lifecycle.preStop.sleep",
        /use the argument drain.preStop/,
    ],
    [
        "a sidecar's port with another number than in ports",
        withSidecar({ ports: [{ name: "http", containerPort: 80 }] }),
        "pod.containers[0].ports[0].containerPort",
        /80 is not the 8080/,
    ],
    ["a sidecar without resources", withSidecar({ resources: undefined }), "pod.containers[0].resources", /is missing/],
    ["a sidecar with a mutable tag", withSidecar({ image: "a:latest" }), "pod.containers[0].image", /mutable tag/],
    [
        "a sidecar with the application's name",
        withSidecar({ name: "shop" }),
        "pod.containers[0].name",
        /another container/,
    ],
    [
        "a sidecar that could not start as root",
        withSidecar({ securityContext: { runAsUser: 0 } }),
        "pod.containers[0].securityContext.runAsUser",
        /add runAsNonRoot: false/,
    ],
    [
        "a mount without a volume",
        withSidecar({ volumeMounts: [{ name: "tmp", mountPath: "/tmp" }] }),
        "pod.containers[0].volumeMounts[0].name",
        /add it to pod.volumes/,
    ],
    [
        "a port that is declared twice",
        (a) => (a.container = { ports: a.ports }),
        "container.ports[0].name",
        /http is in ports/,
    ],
    [
        "a variable that is set twice",
        (a) => Object.assign(a, { env: { A: "1" }, container: { env: [{ name: "A" }] } }),
        "container.env[0].name",
        /A is in env/,
    ],
    ["a probe of two kinds", (a) => (a.probes.readiness.grpc = {}), "probes.readiness", /has path and grpc; keep one/],
    [
        "an HTTP probe without any port",
        (a) => delete a.ports,
        "probes.readiness.port",
        /is missing; write its number, or add/,
    ],
    ["a misspelled field", (a) => (a.pod = { nodeSelectors: {} }), "pod", /did you mean "nodeSelector"/],
    [
        "a probe's command outside exec",
        (a) => (a.probes.readiness.command = []),
        "probes.readiness",
        /use exec.command/,
    ],
];

describe("a workload refuses", () => {
    refuses(workloadArgs, (args) => parseWorkload("shop", args), [
        ...REFUSALS,
        [
            "an Ingress to a worker",
            (a) => Object.assign(a, { ports: undefined, probes: undefined, ingress: { host: "shop.example" } }),
            "ports",
            /is missing; write the port that the Ingress routes to/,
        ],
    ]);

    it("a Kubernetes field at the top level, and says where it belongs", () => {
        for (const [key, advice] of Object.entries({
            initContainers: "pod.initContainers",
            volumes: "pod.volumes",
            imagePullSecrets: "pod.imagePullSecrets",
            nodeSelector: "pod.nodeSelector",
            tolerations: "pod.tolerations",
            serviceAccountName: "pod.serviceAccountName",
            sidecars: "pod.containers",
            envFrom: "container.envFrom",
            terminationGracePeriodSeconds: "drain.grace",
            httpRoute: "the output serviceName",
        })) {
            const [{ message }] = problemsOf(() => parseWorkload("shop", { ...workloadArgs(), [key]: [] }));
            assert.match(message, new RegExp(` ${advice}\\??\\)`));
        }
    });
});

describe("a stateful workload refuses", () => {
    refuses(statefulArgs, (args) => parseStatefulWorkload("shop", args), [
        ...REFUSALS,
        [
            "a volume with the name of a claim",
            (a) => (a.pod = { volumes: [{ name: "data", emptyDir: {} }] }),
            "pod.volumes[0].name",
            /data is in volumes/,
        ],
    ]);
});
