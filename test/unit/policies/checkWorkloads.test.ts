import assert from "node:assert/strict";
import { checkWorkloads } from "../../../policies/checkWorkloads";
import { app, budget, object, service, workload } from "./sampleObjects";

const rulesOf = (objects, options = {}) =>
    checkWorkloads(objects, options)
        .findings.map(({ rule }) => rule)
        .sort();
const findingOf = (rule, objects) => checkWorkloads(objects).findings.find((each) => each.rule === rule);
const BARE = { ...app, readinessProbe: undefined, lifecycle: undefined };
const UNPREPARED = ["pre-stop", "readiness-probe"];
const withContainers = (...containers) => workload({ pod: { containers } });

describe("workload rules on traffic", () => {
    it("pass a prepared application", () => {
        assert.deepEqual(checkWorkloads([workload(), service(), budget()]), {
            findings: [],
            exempted: [],
            notChecked: [],
            scratch: [],
        });
    });

    const named = (name) => ({ ...BARE, ports: [{ name, containerPort: 8080 }] });
    for (const [what, objects, expected] of [
        ["a port that no container declares", [withContainers({ ...BARE, ports: [] }), service()], UNPREPARED],
        [
            "a named target port",
            [withContainers(named("web")), service({ ports: [{ targetPort: "web" }] })],
            UNPREPARED,
        ],
        ["a headless Service for replicas", [withContainers(BARE), service({ clusterIP: "None" })], UNPREPARED],
        [
            "an undeclared port next to a prepared container",
            [withContainers({ ...app, ports: [] }, { ...BARE, name: "log", ports: [] }), service()],
            [],
        ],
        [
            "a container whose port no Service reaches",
            [withContainers(app, { ...BARE, name: "admin", ports: [{ containerPort: 9 }] }), service()],
            [],
        ],
        ["a port without a Service", [withContainers(BARE)], []],
        ["a health port", [withContainers(named("healthz")), service()], []],
        ["a metrics port", [withContainers(BARE), service({ ports: [{ name: "http-metrics", port: 8080 }] })], []],
        ["a Service for metrics", [withContainers(BARE), service({}, "web-metrics")], []],
        ["a Service that ignores readiness", [withContainers(BARE), service({ publishNotReadyAddresses: true })], []],
        [
            "a server with its own delay",
            [withContainers({ ...app, lifecycle: undefined, args: ["--shutdown-delay=9s"] }), service()],
            [],
        ],
        [
            "a delay of zero",
            [withContainers({ ...app, lifecycle: undefined, args: ["--shutdown-delay=0s"] }), service()],
            ["pre-stop"],
        ],
    ])
        it(`find ${expected.join(" and ") || "nothing"} for ${what}`, () =>
            assert.deepEqual(rulesOf([...objects, budget()]), expected));

    it("find nothing for a Service that selects one pod of a StatefulSet", () => {
        const member = (pod) => service({ selector: { app: "web", "statefulset.kubernetes.io/pod-name": pod } });
        const set = [
            workload({ kind: "StatefulSet", pod: { containers: [BARE], topologySpreadConstraints: [] } }),
            budget(),
        ];
        assert.deepEqual(rulesOf([...set, member("web-0")]), []);
        assert.deepEqual(rulesOf([...set, member("other-0")]), ["selector-matches"]);
    });

    it("ask for no preStop delay where the only pod stops before its replacement starts", () => {
        const pod = { containers: [{ ...app, lifecycle: undefined }] };
        assert.deepEqual(rulesOf([workload({ kind: "StatefulSet", spec: { replicas: 1 }, pod }), service()]), [
            "replicas",
        ]);
        assert.deepEqual(rulesOf([workload({ spec: { replicas: 1 }, pod }), service()]), ["pre-stop", "replicas"]);
    });

    it("do not check a port whose Service may be in another file", () => {
        const { notChecked } = checkWorkloads([withContainers(BARE), budget()]);
        assert.deepEqual(
            notChecked
                .map(({ rule }) => rule)
                .filter((rule) => UNPREPARED.includes(rule))
                .sort(),
            UNPREPARED,
        );
    });

    for (const [command, expected] of [
        [["true"], "found"],
        [["/bin/sh", "-c", "echo bye; exit 0"], "found"],
        [["nginx", "-s", "quit"], "found"],
        [["sh", "-c", "sleep 3 && sleep 3"], "passed"],
        [["bash", "-ec", "sleep 10; /drain"], "passed"],
        [["sh", "-c", "while busy; do sleep 1; done"], "not checked"],
        [["/drain"], "not checked"],
    ])
        it(`take the preStop command ${command.join(" ")} as ${expected}`, () => {
            const container = { ...app, lifecycle: { preStop: { exec: { command } } } };
            const { findings, notChecked } = checkWorkloads([withContainers(container), service(), budget()]);
            assert.deepEqual(
                [findings.length, notChecked.length],
                [expected === "found", expected === "not checked"].map(Number),
            );
        });

    for (const kind of ["HTTPRoute", "GRPCRoute"])
        it(`find one replica behind a ${kind}, also of another namespace`, () => {
            const route = (to, namespace) =>
                object("gateway.networking.k8s.io/v1", kind, "site", { rules: [{ backendRefs: [to] }] }, namespace);
            const single = [workload({ spec: { replicas: 1 } }), service()];
            assert.deepEqual(rulesOf([...single, route({ name: "web" })]), ["ingress-replicas"]);
            assert.deepEqual(rulesOf([...single, route({ name: "web", namespace: "shop" }, "edge")]), [
                "ingress-replicas",
            ]);
            assert.deepEqual(rulesOf([...single, route({ name: "web" }, "edge")]), ["replicas"]);
        });

    it("find a rollout that stops all replicas", () => {
        for (const strategy of [{ type: "Recreate" }, { rollingUpdate: { maxUnavailable: "100%" } }]) {
            assert.deepEqual(rulesOf([workload({ spec: { strategy } }), service(), budget()]), ["rolling-update"]);
            assert.deepEqual(rulesOf([workload({ spec: { strategy } }), budget()]), []);
        }
    });
});

describe("workload rules on placement", () => {
    const spread = (changes, replicas = 6) => {
        const constraint = {
            maxSkew: 1,
            topologyKey: "kubernetes.io/hostname",
            labelSelector: { matchLabels: { app: "web" } },
            whenUnsatisfiable: "DoNotSchedule",
            ...changes,
        };
        return [
            workload({ spec: { replicas }, pod: { topologySpreadConstraints: [constraint] } }),
            service(),
            budget(),
        ];
    };

    it("find a strict spread that counts the drained node", () => {
        assert.equal(findingOf("spread-allows-drain", spread({})).effect, "blocks-drain");
        for (const fine of [spread({ nodeTaintsPolicy: "Honor" }), spread({ maxSkew: 3 }), spread({}, 2)])
            assert.deepEqual(rulesOf(fine), []);
    });

    it("do not claim that it blocks a drain without a PDB, or with one that lets the node's pods go", () => {
        for (const objects of [spread({}).slice(0, 2), spread({}, 3)])
            assert.equal(findingOf("spread-allows-drain", objects).effect, "degraded");
    });

    it("name the same one of two overlapping PDBs in any order", () => {
        const objects = [workload(), budget({}, "a"), budget({}, "b")];
        for (const all of [objects, objects.toReversed()])
            assert.equal(findingOf("budget-overlap", all).workload, "PodDisruptionBudget/b");
    });

    it("find a spread that selects other pods, or none", () => {
        for (const labelSelector of [undefined, { matchLabels: { app: "other" } }])
            assert.deepEqual(rulesOf(spread({ labelSelector })), ["spread-over-nodes"]);
    });

    it("find a missing PDB next to an unrelated custom resource", () => {
        const certificate = object("cert-manager.io/v1", "Certificate", "x", {}, "other");
        assert.deepEqual(rulesOf([workload(), service(), certificate]), ["budget-present"]);
    });

    it("count the pods of an operator as not checked", () => {
        const { notChecked } = checkWorkloads([object("example.com/v1", "Database", "db", { instances: 1 })]);
        assert.deepEqual(
            notChecked.map(({ workload }) => workload),
            ["Database/db"],
        );
    });
});

describe("workload rules on local data", () => {
    const mounting = (name, paths, more = {}) => {
        const volumeMounts = [
            ...paths.map((mountPath) => ({ name: "files", mountPath })),
            { name: "db", mountPath: "/db" },
        ];
        return workload({
            name,
            pod: { containers: [{ ...app, volumeMounts }], volumes: [{ name: "files", emptyDir: {} }] },
            ...more,
        });
    };
    const losses = (...objects) =>
        checkWorkloads(objects).findings.flatMap(({ rule, heading, detail }) =>
            rule === "local-data" ? `${heading}: ${detail}` : [],
        );

    it("report each volume that may hold data, and list the others with the reason", () => {
        const objects = [mounting("a", ["/home/app"]), mounting("b", ["/tmp"])];
        assert.deepEqual(losses(...objects), ["Loses local data, if it has any: emptyDir files at /home/app"]);
        assert.deepEqual(
            checkWorkloads(objects).scratch.map(({ workload, volume, why }) => [workload, volume, why]),
            [["Deployment/b", "emptyDir files at /tmp", "it is a temporary directory"]],
        );
    });

    it("report a volume beside a StatefulSet's claim, and leave the files of one without a claim to a run", () => {
        const spec = { volumeClaimTemplates: [{ metadata: { name: "db" } }] };
        assert.equal(losses(mounting("a", ["/commitlog"], { kind: "StatefulSet", spec })).length, 1);
        const skips = (spec) =>
            checkWorkloads([mounting("a", ["/tmp"], { kind: "StatefulSet", spec })]).notChecked.map(({ rule }) => rule);
        assert.deepEqual([skips(spec), skips({})], [[], ["local-data"]]);
        assert.match(
            checkWorkloads([mounting("a", ["/tmp"], { kind: "StatefulSet" })]).notChecked[0].why,
            /files at \/tmp$/,
        );
    });

    it("promise no surge for a single replica that writes to a hostPath", () => {
        const handled = (source) => {
            const containers = [{ ...app, volumeMounts: [{ name: "home", mountPath: "/var/jenkins_home" }] }];
            const single = workload({
                spec: { replicas: 1 },
                pod: { containers, volumes: [{ name: "home", ...source }] },
            });
            return checkWorkloads([single, service()]).findings.find(({ rule }) => rule === "replicas").handled;
        };
        assert.equal(handled({ configMap: {} }), "starts the replacement first");
        assert.equal(handled({ hostPath: { path: "/srv/jenkins" } }), undefined);
    });

    it("find a pod without a controller, but not a chart's test", () => {
        const pod = object("v1", "Pod", "tool", { containers: [app] });
        assert.deepEqual(rulesOf([pod]), ["pods-lost"]);
        assert.deepEqual(rulesOf([{ ...pod, metadata: { name: "x", annotations: { "helm.sh/hook": "test" } } }]), []);
    });
});

describe("the advice of workload rules", () => {
    const claim = { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] };
    for (const [what, shape] of [
        ["a StatefulSet", { kind: "StatefulSet", spec: { replicas: 1 } }],
        ["a Deployment with a PVC", { spec: { replicas: 1 }, pod: claim }],
        ["a Deployment that is recreated", { spec: { replicas: 1, strategy: { type: "Recreate" } } }],
    ])
        it(`adds no replica to ${what}`, () => {
            const { findings } = checkWorkloads([
                workload(shape),
                service(),
                budget({ maxUnavailable: undefined, minAvailable: 1 }),
            ]);
            assert.deepEqual(
                findings.map(({ fix, handled }) => [fix, handled]),
                [
                    ["write maxUnavailable: 1 instead, which accepts an outage while the only pod moves", undefined],
                    ["do not just add replicas: set up replication, or plan an outage", undefined],
                ],
            );
        });

    it("says that a run moves the only pod of a stateless Deployment, if a Service reaches it", () => {
        const single = workload({ spec: { replicas: 1 } });
        assert.equal(findingOf("replicas", [single, service()]).handled, "starts the replacement first");
        assert.equal(findingOf("replicas", [single]).handled, undefined);
    });

    it("lengthens a grace period that the advised preStop delay would use up", () => {
        const objects = (container, terminationGracePeriodSeconds) => [
            workload({ pod: { containers: [container], terminationGracePeriodSeconds } }),
            service(),
            budget(),
        ];
        const { fix } = findingOf("pre-stop", objects({ ...app, lifecycle: undefined }, 5));
        const [seconds, grace] = fix.match(/\d+/g).map(Number);
        assert.deepEqual(rulesOf(objects({ ...app, lifecycle: { preStop: { sleep: { seconds } } } }, grace)), []);
    });
});

describe("an exemption", () => {
    const IGNORE = { "quorate.dev/doctor-ignore": "image-tag, pre-stop" };
    const pod = { containers: [{ ...app, lifecycle: undefined }] };
    const verdict = (shape, configuration = {}) => {
        const others = [workload({ name: "cart", pod }), service({ selector: { app: "cart" } }, "cart")];
        const { findings, exempted } = checkWorkloads([workload({ pod, ...shape }), service(), ...others], {
            configuration,
        });
        return [findings, exempted].map((all) =>
            all.flatMap((each) => (each.rule === "pre-stop" ? each.workload : [])),
        );
    };

    for (const [where, shape, configuration] of [
        ["on the object", { annotations: IGNORE }],
        ["on its pod template", { podAnnotations: IGNORE }],
        ["by name", {}, { "pre-stop": { exempt: ["shop/web"] } }],
        ["by pattern", {}, { "pre-stop": { exempt: ["*/w*"] } }],
    ])
        it(`${where} exempts only that object`, () =>
            assert.deepEqual(verdict(shape, configuration), [["Deployment/cart"], ["Deployment/web"]]));

    it("exempts from no other rule, and in no other namespace", () => {
        const configuration = { "image-tag": { exempt: ["shop/web"] }, "pre-stop": { exempt: ["test/web"] } };
        assert.deepEqual(verdict({}, configuration)[1], []);
    });
});

describe("workload rules on a template that rendered badly", () => {
    const variants = (value, wrong) =>
        typeof value !== "object" || value === null
            ? [wrong]
            : [
                  wrong,
                  ...Object.entries(value).flatMap(([key, inner]) =>
                      variants(inner, wrong).map((part) =>
                          Array.isArray(value) ? value.with(Number(key), part) : { ...value, [key]: part },
                      ),
                  ),
              ];

    for (const wrong of [null, "text", 7, [null]])
        it(`do not fail on ${JSON.stringify(wrong)} in any place`, () => {
            const containers = [{ ...app, volumeMounts: [{ name: "data", mountPath: "/data" }] }];
            const objects = [
                workload({ pod: { containers, volumes: [{ name: "data", emptyDir: {} }] } }),
                service(),
                budget(),
            ];
            for (const [index, each] of objects.entries())
                for (const variant of variants(each, wrong).slice(1))
                    assert.doesNotThrow(() => checkWorkloads(objects.with(index, variant)), JSON.stringify(variant));
        });
});
