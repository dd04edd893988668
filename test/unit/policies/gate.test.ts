import assert from "node:assert/strict";
import { manifestReport } from "../../../maintenance/doctor/manifestReport";
import { passes } from "../../../maintenance/doctor/workloadVerdict";
import { checkWorkloads } from "../../../policies/checkWorkloads";
import { parseRuleConfiguration } from "../../../policies/rules/configuration";
import { packFindings } from "./packFindings";
import { app, budget, object, service, workload } from "./sampleObjects";

const BY_QUORATE = { drains: { by: "quorate" } };

const single = (pod = {}, more = {}) => workload({ spec: { replicas: 1 }, pod, ...more });
const withApp = (fields) => ({ containers: [{ ...app, ...fields }] });
const mounting = (mountPath, source, readOnly = false) => ({
    ...withApp({ volumeMounts: [{ name: "files", mountPath, readOnly }] }),
    volumes: [{ name: "files", ...source }],
});
const noHook = withApp({ lifecycle: undefined });
const noProbe = withApp({ readinessProbe: undefined });
const served = (pod) => [workload({ pod }), service(), budget()];
const headless = (name) => service({ clusterIP: "None", ports: [{ name, port: 8080 }] });
const portless = service({ clusterIP: "None", ports: [] });
const ingress = object("networking.k8s.io/v1", "Ingress", "web", { defaultBackend: { service: { name: "web" } } });
const ownZone = { topologyKey: "topology.kubernetes.io/zone", labelSelector: { matchLabels: { app: "web" } } };
const onePerZone = { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [ownZone] } } };
const claim = { persistentVolumeClaim: { claimName: "files" } };

/** The rules that fail the gate, which must be the same for the pack and for `doctor -f`. */
async function failing(objects, json = {}) {
    const names = (findings) => [...new Set(findings.map(({ rule }) => rule))].sort().join();
    const report = manifestReport(["-"], objects, { configuration: parseRuleConfiguration(json) });
    const ofDoctor = names([...report.impact, ...report.risks].filter(({ gating }) => gating));
    const ofPack = (await packFindings(objects, json)).filter(({ level }) => level === "mandatory");
    assert.equal(names(ofPack), ofDoctor);
    assert.equal(passes(report), ofDoctor === "");
    return ofDoctor;
}

describe("the gate of the pack and of doctor -f", () => {
    for (const [what, objects, withKubectl, withQuorate = withKubectl] of [
        ["a safe application", served({}), ""],
        ["files in an emptyDir", served(mounting("/var/www/html", { emptyDir: {} })), "local-data"],
        ["a pod without a controller", [object("v1", "Pod", "bare", { containers: [app] })], "pods-lost"],
        ["no preStop hook", served(noHook), "pre-stop", ""],
        [
            "no preStop hook, and a liveness probe that rules out the SIGTERM delay",
            served(withApp({ lifecycle: undefined, livenessProbe: { tcpSocket: { port: 1 }, failureThreshold: 1 } })),
            "pre-stop",
        ],
        ["no spread", served({ topologySpreadConstraints: [] }), "spread-over-nodes", ""],
        ["no readiness probe", served(noProbe), "readiness-probe"],
        ["a startup probe alone", served(withApp({ readinessProbe: undefined, startupProbe: app.readinessProbe })), ""],
        ["one replica", [single(), service()], "replicas", ""],
        ["one replica behind an Ingress", [single(), service(), ingress], "ingress-replicas", ""],
        ["one replica of a StatefulSet", [single({}, { kind: "StatefulSet" }), service()], "replicas"],
        ["one replica with a PVC", [single(mounting("/data", claim)), service()], "replicas"],
        [
            "one replica with a read-only PVC",
            [
                single(mounting("/data", { persistentVolumeClaim: { claimName: "files", readOnly: true } }, true)),
                service(),
            ],
            "replicas",
        ],
        [
            "one replica on a named node",
            [single({ nodeSelector: { "kubernetes.io/hostname": "w1" } }), service()],
            "replicas",
        ],
        ["one replica in each zone", [single(onePerZone), service()], "replicas"],
        ["one replica behind a headless Service", [single(mounting("/data", claim)), headless("sql")], "replicas"],
        ["one replica on a host port", [single({ hostNetwork: true }, { kind: "StatefulSet" })], "replicas"],
        ["one replica without clients", [single()], ""],
        [
            "a scheduler whose Service only names it",
            [single(withApp({ ports: [] }), { kind: "StatefulSet" }), portless],
            "",
        ],
        ["a server behind a Service without ports", [single({}, { kind: "StatefulSet" }), portless], "replicas"],
        ["one replica that is only scraped", [single(), service({ ports: [{ name: "metrics", port: 8080 }] })], ""],
        ["a headless port for logs", [single(noProbe, { kind: "StatefulSet" }), headless("worker-logs")], ""],
        [
            "a PDB for one replica",
            [single(), budget({ maxUnavailable: null, minAvailable: 1 })],
            "budget-allows-eviction",
            "",
        ],
        [
            "a PDB for one replica of a StatefulSet",
            [single({}, { kind: "StatefulSet" }), budget({ maxUnavailable: null, minAvailable: 1 })],
            "budget-allows-eviction",
        ],
        [
            "a PDB that wants more than the one replica",
            [single(), budget({ maxUnavailable: null, minAvailable: 2 })],
            "budget-allows-eviction",
        ],
        ["a PDB for all replicas", [workload(), service(), budget({ maxUnavailable: 0 })], "budget-allows-eviction"],
    ])
        it(`with ${what} fails for ${withKubectl || "nothing"}, and for ${withQuorate || "nothing"} if quorate drains`, async () => {
            assert.deepEqual([await failing(objects), await failing(objects, BY_QUORATE)], [withKubectl, withQuorate]);
        });

    it("still reports what quorate handles, with its rule", async () => {
        const [{ policy, level, message }, ...others] = await packFindings(served(noHook), BY_QUORATE);
        assert.deepEqual([policy, level, others], ["advice", "advisory", []]);
        assert.match(
            message,
            /shop\/web, container \w+: listens but has no preStop; .*Handled by quorate: .* \(pre-stop\)$/,
        );
    });

    it("follows the configured levels", async () => {
        assert.equal(
            await failing([workload(), service()], { ...BY_QUORATE, "budget-present": "mandatory" }),
            "budget-present",
        );
        assert.equal(await failing(served(noHook), { ...BY_QUORATE, advice: "mandatory" }), "pre-stop");
        assert.equal(await failing(served(noHook), { ...BY_QUORATE, advice: "disabled" }), "");
        assert.equal(
            await failing(served(noHook), { ...BY_QUORATE, all: "disabled", "pre-stop": "mandatory" }),
            "pre-stop",
        );
        assert.equal(await failing(served(noProbe), { "readiness-probe": "advisory" }), "");
    });

    it("tells the pack's users how to accept a loss", async () => {
        const [{ message }] = await packFindings(served(mounting("/data", { emptyDir: {} })));
        assert.match(message, /`disposable`.*exempt/);
    });

    it("refuses a misspelled setting", () => {
        assert.throws(() => parseRuleConfiguration({ drains: { by: "qourate" } }), /drains\.by/);
    });
});

describe("the advice of the workload rules", () => {
    const fixes = (...objects) =>
        checkWorkloads(objects).findings.flatMap(({ rule, fix }) => (rule === "replicas" ? fix : []));

    it("is more replicas for a Deployment whose only volume is an emptyDir, unless that holds data", () => {
        const [fix] = fixes(single(mounting("/docker-entrypoint.d", { emptyDir: {} })), service());
        assert.match(fix, /^write 2 or more replicas, if .* keeps no data in an emptyDir$/);
        assert.match(fixes(single(mounting("/data", { hostPath: { path: "/srv" } })), service())[0], /^do not just/);
    });

    it("does not say that a Service selects no pod if the application may set the missing label", () => {
        const check = (selector) => checkWorkloads([...served({}), service({ selector }, "active")]);
        const { findings, notChecked } = check({ app: "web", "vault-active": "true" });
        assert.deepEqual([findings, notChecked.map(({ rule }) => rule)], [[], ["selector-matches"]]);
        for (const selector of [{ app: "wbe", "vault-active": "true" }, { ap: "web" }])
            assert.deepEqual(
                check(selector).findings.map(({ rule }) => rule),
                ["selector-matches"],
            );
    });
});
