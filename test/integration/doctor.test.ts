import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import * as http from "node:http";
import * as https from "node:https";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { pipeline } from "node:stream";
import { openPodControl } from "../../maintenance/adapters/kubernetes/podControl";
import { systemClock } from "../../maintenance/base/clock";
import { until } from "../../maintenance/base/until";
import { run } from "../../maintenance/cli/main";
import { cpuRequestWarnings, rebootImpact, rebootImpactText } from "../../maintenance/doctor/rebootImpact";
import { noColours } from "../../maintenance/report/paint";
import { Duration } from "../../model/duration";
import { fakeIo } from "../fakes/fakeIo";
import { sampleInventory } from "../fakes/sampleCluster";
import { testCa } from "../fakes/testCertificates";
import { fenced } from "../unit/docs/manualText";
import { HOOKED, planter, plantShop, PROBED } from "./plantedWorkloads";
import { startApiServer } from "./startApiServer";
import { evictable } from "../../maintenance/drain/evictablePods";
import { freshReads } from "../../maintenance/adapters/kubernetes/client/freshReads";

/** What Kubernetes' role `view` covers of the resources that doctor reads. */
const VIEW = [
    ...["pods", "services", "persistentvolumeclaims", "resourcequotas", "namespaces", "replicationcontrollers"],
    ...["deployments", "replicasets", "statefulsets", "jobs", "endpointslices", "poddisruptionbudgets", "configmaps"],
    ...["daemonsets", "cronjobs", "horizontalpodautoscalers", "ingresses", "networkpolicies", "serviceaccounts"],
];
const PLANTED = [
    "blocks-drain shop/PodDisruptionBudget/checkout",
    "loses-data shop/StatefulSet/prometheus",
    "loses-work shop/Job/import",
    "down shop/StatefulSet/db",
    "down shop/Deployment/admin",
    "fails-requests shop/Deployment/web",
    "fails-requests shop/Deployment/web",
];

describe("quorate doctor with only a kubeconfig, on a real API server", function () {
    this.timeout(10 * 60_000);
    let server, directory, plant, cluster, token;
    const proxies = [];
    const pathOf = (name) => path.join(directory, name);
    const write = (name, content, mode = 0o600) => {
        mkdirSync(path.dirname(pathOf(name)), { recursive: true });
        writeFileSync(pathOf(name), typeof content === "string" ? content : JSON.stringify(content), { mode });
        return pathOf(name);
    };
    const config = (user, context = {}, settings = cluster) => ({
        clusters: [{ name: "c", cluster: settings }],
        users: [{ name: "u", user }],
        contexts: [{ name: "prod", context: { cluster: "c", user: "u", ...context } }],
        "current-context": "prod",
    });

    async function doctor(args = [], environment = {}) {
        const { io, printed } = fakeIo({ environment: { HOME: directory, ...environment } });
        return { code: await run(["doctor", ...args], io), ...printed() };
    }
    async function report(args = [], environment = {}) {
        const { code, out, err } = await doctor([...args, "-o", "json"], environment);
        assert.equal(err, "");
        return { code, ...JSON.parse(out) };
    }
    const names = ({ impact }) => impact.map(({ effect, namespace, workload }) => `${effect} ${namespace}/${workload}`);
    const eventually = (observe, satisfied) =>
        until({
            what: "the API server",
            deadline: Duration.seconds(60),
            clock: systemClock,
            observe,
            satisfied,
            describe: JSON.stringify,
        });

    /** The options for a new user, once RBAC knows the binding. */
    async function asReader(name, resources, namespace) {
        const user = { token: await plant.reader(name, resources, namespace) };
        const args = ["--kubeconfig", write(name, config(user, { namespace }))];
        await eventually(
            () => report(args),
            ({ workloads }) => workloads > 0,
        );
        return args;
    }

    before(async () => {
        directory = mkdtempSync(path.join(tmpdir(), "quorate-doctor-"));
        const rules = [{ level: "Metadata", userGroups: ["system:serviceaccounts"] }];
        server = await startApiServer([
            "--service-account-issuer=https://kubernetes.default.svc",
            `--audit-policy-file=${write("policy", { apiVersion: "audit.k8s.io/v1", kind: "Policy", rules })}`,
            `--audit-log-path=${pathOf("audit.log")}`,
        ]);
        cluster = JSON.parse(readFileSync(server.kubeconfig, "utf8")).clusters[0].cluster;
        plant = planter(server.api);
        await plantShop(plant);
        const [, file] = await asReader("reader", ["*"]);
        token = JSON.parse(readFileSync(file, "utf8")).users[0].user.token;
        write(".kube/config", config({ token }));
    });
    after(async () => {
        for (const proxy of proxies) proxy.close().closeAllConnections();
        await server?.stop();
        rmSync(directory, { recursive: true, force: true });
    });

    it("finds each planted workload through ~/.kube/config, and prints what the manual shows", async () => {
        const found = await report();
        assert.deepEqual([found.code, found.complete, names(found)], [4, true, PLANTED]);
        const { out } = await doctor();
        assert.equal(out, fenced("docs/operations/doctor.md", "workloads"));
        for (const line of fenced("README.md", "doctor").split("\n").slice(1, -2))
            assert.ok(out.includes(`${line}\n`), line);
    });

    it("exits with 0 for a namespace without a risk", async () => {
        const { code, out } = await doctor(["-n", "fine"]);
        assert.equal(code, 0);
        assert.match(out, /^Context prod, namespace fine: 3 nodes, 1 workload\. No risk found.*other namespaces/s);
    });

    it("merges the files of $KUBECONFIG, and runs a credential plugin next to its own file", async () => {
        write("login/plugin", `#!/bin/sh\necho '${JSON.stringify({ status: { token } })}'\n`, 0o700);
        const { users, ...rest } = config({ exec: { command: "./plugin" } });
        const first = { contexts: [{ name: "other", context: { cluster: "none" } }], "current-context": "other" };
        const files = [
            write("first", first),
            pathOf("missing"),
            write("second", rest),
            write("login/users", { users }),
        ];
        assert.deepEqual(names(await report(["--context", "prod"], { KUBECONFIG: files.join(":") })), PLANTED);
    });

    it("reads a tokenFile", async () => {
        write("token", `${token}\n`);
        assert.deepEqual(
            names(await report(["--kubeconfig", write("filed", config({ tokenFile: "token" }))])),
            PLANTED,
        );
    });

    it("works through a proxy with a path prefix, whose CA is the system's, also behind HTTPS_PROXY", async () => {
        const prefix = "/k8s/clusters/c-m-1";
        const ca = Buffer.from(cluster["certificate-authority-data"], "base64");
        const forward = ({ url, method, headers: { host, ...headers } }, response) => {
            if (!url.startsWith(prefix)) return response.writeHead(404).end();
            const options = { ca, method, headers: { ...headers, authorization: `Bearer ${token}` } };
            const relay = (answer) => answer.pipe(response.writeHead(answer.statusCode, answer.headers));
            https.request(cluster.server + url.slice(prefix.length), options, relay).end();
        };
        const authority = testCa();
        const identity = authority.issue("127.0.0.1,DNS:api.invalid", new Date(Date.now() + 86_400_000));
        proxies.push(https.createServer(identity, forward), http.createServer(forward));
        await Promise.all(proxies.map((proxy) => once(proxy.listen(0, "127.0.0.1"), "listening")));
        const [secure, plain] = proxies.map((proxy) => `127.0.0.1:${proxy.address().port}${prefix}`);
        const proxyOptions = (settings) => ["--kubeconfig", write("proxied", config({ token: "proxy" }, {}, settings))];
        const trusted = { SSL_CERT_FILE: write("system.pem", authority.pem) };
        assert.deepEqual(names(await report(proxyOptions({ server: `https://${secure}/` }), trusted)), PLANTED);
        proxies[1].on("connect", (_, client) => {
            const target = connect(proxies[0].address().port, "127.0.0.1");
            client.write("HTTP/1.1 200 OK\r\n\r\n");
            pipeline(client, target, client, () => undefined);
        });
        const proxied = { ...trusted, HTTPS_PROXY: `127.0.0.1:${proxies[1].address().port}` };
        assert.deepEqual(
            names(await report(proxyOptions({ server: `https://api.invalid${prefix}` }), proxied)),
            PLANTED,
        );
        const untrusted = await doctor(proxyOptions({ server: `https://${secure}` }));
        assert.deepEqual([untrusted.code, untrusted.out], [1, ""]);
        assert.match(untrusted.err, /certificate/);
        const insecure = { server: `https://${secure}`, "insecure-skip-tls-verify": true };
        for (const settings of [insecure, { server: `http://${plain}` }])
            assert.deepEqual(names(await report(proxyOptions(settings))), PLANTED);
    });

    it("fails for rejected credentials, and prints no report", async () => {
        const { code, out, err } = await doctor(["--kubeconfig", write("wrong", config({ token: "wrong" }))]);
        assert.deepEqual([code, out], [1, ""]);
        assert.match(err, /401: Unauthorized/);
    });

    it("does not assume that every pod is bound to its node if it may not list nodes", async () => {
        const found = await report(await asReader("viewer", VIEW));
        assert.deepEqual(names(found).sort(), PLANTED.toSorted());
        assert.deepEqual(
            found.impact.filter(({ check }) => check.startsWith("bound-")),
            [],
        );
        assert.deepEqual([found.nodes, found.notChecked[0].why], [undefined, "no permission to list nodes"]);
    });

    it("reports each missing permission as not checked, and never exits with 0 then", async () => {
        const { code, out } = await doctor([...(await asReader("pods", ["pods"])), "-n", "fine"]);
        assert.equal(code, 4);
        assert.match(out, /No finding, but the checks are incomplete/);
        for (const resource of [
            "nodes",
            "poddisruptionbudgets",
            "replicasets",
            "services",
            "resourcequotas",
            "endpointslices",
        ])
            assert.match(out, new RegExp(`Not checked:.*no permission to list ${resource}`, "s"));
    });

    it("checks the context's namespace for a user who may read no other", async () => {
        const args = await asReader("tenant", VIEW, "shop");
        const found = await report(args);
        assert.deepEqual([found.namespace, found.complete, names(found).sort()], ["shop", false, PLANTED.toSorted()]);
        const { code, out } = await doctor([...args, "-n", "fine"]);
        assert.equal(code, 4);
        assert.match(out, /no workload was checked.*any workload \(no permission to list pods\).*--namespace NAME/s);
    });

    it("refuses a namespace that does not exist", async () => {
        const { code, err } = await doctor([...(await asReader("typist", VIEW)), "-n", "shpo"]);
        assert.equal(code, 2);
        assert.match(err, /--namespace.*"shpo" does not exist/);
    });

    it("predicts exactly the evictions that the API server refuses", async () => {
        const unready = { conditions: [{ type: "Ready", status: "False" }] };
        await plant.namespace("budgets");
        for (const [name, statuses, spec, healthy] of [
            ["spare", [], { minAvailable: 1 }, 2],
            ["used-up", [unready], { minAvailable: 1 }, 1],
            ["short", [unready], { minAvailable: 2 }, 1],
            ["lenient", [unready], { minAvailable: 2, unhealthyPodEvictionPolicy: "AlwaysAllow" }, 1],
            ["pending", [{ ...unready, phase: "Pending" }], { minAvailable: 2 }, 1],
            ["twice", [], { minAvailable: 1 }, 2],
            ["no-selector", [], { minAvailable: 2, selector: undefined }, 0],
        ]) {
            await plant.workload("Deployment", `budgets/${name}`, ["w1", "w2"], { statuses });
            await plant.budget(`budgets/${name}`, spec, healthy);
        }
        await plant.budget("budgets/again", { minAvailable: 1, selector: { matchLabels: { app: "twice" } } }, 2);
        const control = openPodControl(server.api);
        const refused = [];
        for (const pod of (await evictable(freshReads(server.api), ["w1", "w2"])).filter(
            ({ namespace }) => namespace === "budgets",
        ))
            if ((await control.evict(pod, { dryRun: true })).kind === "blocked") refused.push(pod.name);
        const blocking = (await report(["-n", "budgets"])).impact.filter(({ effect }) => effect === "blocks-drain");
        assert.deepEqual(blocking.flatMap(({ pods }) => pods.map(({ name }) => name)).sort(), refused.sort());
        assert.deepEqual(refused, ["lenient-1", "pending-1", "short-0", "short-1", "twice-0", "twice-1", "used-up-1"]);
    });

    it("finds a quota, a lack of capacity, a fragile probe and kube-proxy without a CPU request", async () => {
        await plant.namespace("more");
        const big = { resources: { requests: { cpu: "3" } } };
        await plant.workload("Deployment", "more/big", ["w1", "w2", "w3"], { container: big });
        const quotas = "/api/v1/namespaces/more/resourcequotas";
        const fragile = {
            name: "kube-proxy",
            resources: {},
            livenessProbe: { ...PROBED.readinessProbe, failureThreshold: 1 },
        };
        await plant.workload("DaemonSet", "kube-system/kube-proxy", ["w1"], { container: fragile });
        await plant.create(quotas, { metadata: { name: "low" }, spec: { hard: { pods: "1" } } });
        await plant.patch(`${quotas}/low/status`, { status: { hard: { pods: "1" }, used: { pods: "3" } } });
        const { impact, risks } = await report();
        const checks = [...impact, ...risks].map(({ check, workload }) => `${check} ${workload}`);
        for (const expected of [
            "pods-can-move Deployment/big",
            "capacity Node/w1",
            "pre-stop Deployment/web",
            "no-cpu-request DaemonSet/kube-proxy",
        ])
            assert.ok(checks.includes(expected), `${expected} in ${checks}`);
        const { out } = await doctor();
        for (const { detail, fix, gating } of impact)
            assert.ok(!gating || (out.includes(detail) && out.includes(fix)), `${detail}; ${fix} in ${out}`);
    });

    it("finds a DaemonSet behind a Service, which a run handles only if the Service fails over", async () => {
        await plant.namespace("agents");
        await plant.endpoints(await plant.workload("DaemonSet", "agents/alone", ["w3"]));
        await plant.endpoints(await plant.workload("DaemonSet", "agents/spread", ["w2", "w3"]));
        const found = await report(["-n", "agents"]);
        assert.deepEqual(names(found), [
            "fails-requests agents/DaemonSet/alone",
            "fails-requests agents/DaemonSet/spread",
        ]);
        assert.deepEqual(
            found.impact.map(({ handled }) => handled),
            [undefined, "takes the pod out of its Services first"],
        );
    });

    it("finds replicas that share one node and have no PDB", async () => {
        await plant.namespace("crowd");
        await plant.endpoints(
            await plant.workload("Deployment", "crowd/web", ["w1", "w1", "w1"], { container: HOOKED }),
        );
        const found = await report(["-n", "crowd"]);
        assert.deepEqual([found.code, [...new Set(names(found))]], [4, ["down crowd/Deployment/web"]]);
        assert.match((await doctor(["-n", "crowd"])).out, /crowd\/web on w1: .*\n +Handled by quorate/);
    });

    it("finds a missing Secret, ConfigMap and ServiceAccount, or says that it may not look", async () => {
        await plant.namespace("refs");
        const envFrom = [{ secretRef: { name: "db" } }, { configMapRef: { name: "settings" } }];
        await plant.workload("Deployment", "refs/api", ["w1", "w2"], {
            container: { envFrom },
            spec: { serviceAccountName: "api" },
        });
        const { code, impact } = await report(["-n", "refs"]);
        assert.deepEqual(
            [code, impact.map(({ effect, detail }) => `${effect}: ${detail}`)],
            [4, ["not-replaced: missing Secret db, ConfigMap settings, ServiceAccount api"]],
        );
        await plant.create("/api/v1/namespaces/refs/configmaps", { metadata: { name: "settings" } });
        await plant.create("/api/v1/namespaces/refs/serviceaccounts", { metadata: { name: "api" } });
        const blind = [...(await asReader("no-secrets", [...VIEW, "nodes", "persistentvolumes"])), "-n", "refs"];
        const unchecked = await doctor(blind);
        assert.equal(unchecked.code, 4);
        assert.match(unchecked.out, /incomplete.*Not checked:.*refs\/api \(no permission to list secrets\)/s);
        const exempting = write("policies.json", { "unchecked-replacements": "disabled" });
        assert.equal((await doctor([...blind, "--policy-config", exempting])).code, 0);
        await plant.create("/api/v1/namespaces/refs/secrets", { metadata: { name: "db" }, stringData: { a: "b" } });
        assert.equal((await report(["-n", "refs"])).code, 0);
    });

    it("finds claims on a hostPath or a local volume, and does not advise a second replica of a database", async () => {
        await plant.namespace("claims");
        const onW1 = { matchExpressions: [{ key: "kubernetes.io/hostname", operator: "In", values: ["w1"] }] };
        for (const [name, source] of Object.entries({
            host: { hostPath: { path: "/srv/db" } },
            local: { local: { path: "/srv/db" }, nodeAffinity: { required: { nodeSelectorTerms: [onW1] } } },
            network: { nfs: { server: "nfs.invalid", path: "/db" } },
        }))
            await plant.workload("StatefulSet", `claims/${name}`, ["w1"], await plant.claim(`claims/${name}`, source));
        const { impact } = await report(["-n", "claims"]);
        assert.deepEqual(impact.map(({ check, workload }) => `${check} ${workload}`).sort(), [
            "bound-pods StatefulSet/local",
            "local-data StatefulSet/host",
            "single-pods StatefulSet/host",
            "single-pods StatefulSet/network",
        ]);
        for (const { fix } of impact) assert.doesNotMatch(fix, /^run (two|a) (ready )?replica|replicas: 2/);
    });

    it("honours an annotation, and the key disposable that a stack has stored in the cluster", async () => {
        await plant.namespace("lossy");
        const mounting = (mountPath) => ({
            container: { volumeMounts: [{ name: "files", mountPath }] },
            spec: { volumes: [{ name: "files", emptyDir: {} }] },
        });
        const annotations = { "quorate.dev/doctor-ignore": "local-data" };
        await plant.workload("Deployment", "lossy/scratch", ["w1", "w2"], mounting("/tmp"));
        await plant.workload("Deployment", "lossy/annotated", ["w1", "w2"], { ...mounting("/data"), annotations });
        await plant.workload("Deployment", "lossy/cache", ["w1", "w2"], mounting("/data"));
        assert.deepEqual(names(await report(["-n", "lossy"])), ["loses-data lossy/Deployment/cache"]);
        await plant.create("/api/v1/namespaces/kube-system/configmaps", {
            metadata: { name: "quorate-inventory" },
            data: { inventory: JSON.stringify({ ...sampleInventory(), disposable: ["lossy/cache"] }) },
        });
        const { code, impact, exempted } = await report(["-n", "lossy"]);
        assert.deepEqual([code, impact, exempted.length], [0, [], 2]);
    });

    it("reports for a cluster file what a run does not handle, with exemptions and in full", async () => {
        const hosts = ["w1", "w2", "w3"].map((name) => ({ name, role: "worker" }));
        const found = await rebootImpact({ ...sampleInventory(), hosts, disposable: ["shop/prom*"] }, server.api);
        const inShop = (impact) => names({ impact }).filter((name) => name.includes(" shop/"));
        assert.ok(inShop(found.impact).includes("blocks-drain shop/PodDisruptionBudget/checkout"));
        assert.ok(inShop(found.handled).includes("down shop/Deployment/admin"));
        assert.deepEqual(names({ impact: found.exempted }).sort(), [
            "loses-data lossy/Deployment/annotated",
            "loses-data shop/StatefulSet/prometheus",
        ]);
        const text = rebootImpactText(found, { paint: noColours, all: false });
        for (const { detail, fix } of found.impact) assert.ok(text.includes(detail) && text.includes(fix), text);
        assert.deepEqual(
            cpuRequestWarnings(found).map(({ subject, next }) => `${subject}: ${next}`),
            [
                "DaemonSet kube-system/kube-proxy: run `kubectl -n kube-system set resources daemonset/kube-proxy -c kube-proxy --requests=cpu=100m`",
            ],
        );
    });

    it("gives no advice about quorate's own drain on k3s", async () => {
        await plant.patch("/api/v1/nodes/w1/status", { status: { nodeInfo: { kubeletVersion: "v1.36.3+k3s1" } } });
        const { out } = await doctor(["-n", "shop"]);
        assert.match(out, /preStop.*\n +Deployment shop\/web on w1, w2: .*does not reboot k3s nodes/s);
        assert.doesNotMatch(out, /surge|discover|Handled by quorate/);
        const agents = (await doctor(["-n", "agents"])).out;
        assert.match(agents, /DaemonSet agents\/spread on w2, w3: a drain leaves it/);
        assert.doesNotMatch(agents, /run it as a Deployment/);
        assert.equal((await report(["-n", "crowd"])).code, 4);
    });

    it("has sent nothing but get and list, according to the audit log", () => {
        const events = readFileSync(pathOf("audit.log"), "utf8")
            .trim()
            .split("\n")
            .map((line) => JSON.parse(line));
        assert.deepEqual([...new Set(events.map(({ verb }) => verb))].sort(), ["get", "list"]);
        assert.ok(!events.some(({ objectRef, verb }) => objectRef?.resource === "secrets" && verb === "get"));
    });
});
