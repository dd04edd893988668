import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import * as http from "node:http";
import * as https from "node:https";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { pipeline } from "node:stream";
import { ensureArtifact } from "../../lab/artifacts/artifact";
import { clusterArtifacts } from "../../lab/artifacts/catalogue";
import { Progress } from "../../lab/progress";
import { openPodControl } from "../../maintenance/adapters/kubernetes/podControl";
import { systemClock } from "../../maintenance/base/clock";
import { until } from "../../maintenance/base/until";
import { run } from "../../maintenance/cli/main";
import { Duration } from "../../model/duration";
import { KubeApiServer } from "../contract/maintenance/kubeApiServer";
import { etcdTools } from "../contract/steps/etcdTools";
import { fakeIo } from "../fakes/fakeIo";
import { testCa } from "../fakes/testCertificates";
import { fenced } from "../unit/docs/manualText";
import { planter, plantShop, PROBED } from "./plantedWorkloads";

/** What Kubernetes' role `view` covers of the resources that doctor reads. */
const VIEW = [
    ...["pods", "services", "persistentvolumeclaims", "resourcequotas", "namespaces", "replicationcontrollers"],
    ...["deployments", "replicasets", "statefulsets", "jobs", "endpointslices", "poddisruptionbudgets", "configmaps"],
];
const PLANTED = [
    "blocks-drain shop/Deployment/checkout",
    "loses-data shop/StatefulSet/prometheus",
    "loses-work shop/Job/import",
    "down shop/StatefulSet/db",
    "down shop/Deployment/admin",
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
        const kubernetes = clusterArtifacts.find(({ name }) => name === "kubernetes");
        const apiServer = path.join(await ensureArtifact(kubernetes, new Progress()), "kube-apiserver");
        const rules = [{ level: "Metadata", userGroups: ["system:serviceaccounts"] }];
        server = await KubeApiServer.start({ etcd: (await etcdTools()).get("etcd"), apiServer }, [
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
        for (const pod of (await control.evictable(["w1", "w2"])).filter(({ namespace }) => namespace === "budgets"))
            if ((await control.evict(pod, { dryRun: true })).kind === "blocked") refused.push(pod.name);
        const blocking = (await report(["-n", "budgets"])).impact.filter(({ effect }) => effect === "blocks-drain");
        assert.deepEqual(blocking.flatMap(({ pods }) => pods.map(({ name }) => name)).sort(), refused.sort());
        assert.deepEqual(refused, ["lenient-1", "pending-1", "short-0", "short-1", "twice-0", "twice-1", "used-up-1"]);
    });

    it("finds a quota, a lack of capacity, a fragile probe and kube-proxy without a CPU request, on one screen", async () => {
        await plant.namespace("more");
        const big = { resources: { requests: { cpu: "3" } } };
        await plant.workload("Deployment", "more/big", ["w1", "w2", "w3"], { container: big });
        const quotas = "/api/v1/namespaces/more/resourcequotas";
        const fragile = { name: "kube-proxy", livenessProbe: { ...PROBED.readinessProbe, failureThreshold: 1 } };
        await plant.workload("DaemonSet", "kube-system/kube-proxy", ["w1"], { container: fragile });
        await plant.create(quotas, { metadata: { name: "low" }, spec: { hard: { pods: "1" } } });
        await plant.patch(`${quotas}/low/status`, { status: { hard: { pods: "1" }, used: { pods: "3" } } });
        const checks = (await report()).impact.map(({ check, workload }) => `${check} ${workload}`);
        for (const expected of [
            "pods-can-move Deployment/big",
            "capacity Node/w1",
            "early-sigterm Deployment/web",
            "no-cpu-request DaemonSet/kube-proxy",
        ])
            assert.ok(checks.includes(expected), `${expected} in ${checks}`);
        const { out } = await doctor();
        assert.ok(out.split("\n").length <= 24, out);
        assert.match(
            out,
            /Blocks a drain.*Loses local data.*Loses running.*Down .*No readiness.*lists all \d+ findings/s,
        );
    });

    it("finds a DaemonSet whose Service cannot fail over", async () => {
        await plant.namespace("agents");
        await plant.endpoints(await plant.workload("DaemonSet", "agents/alone", ["w3"]));
        await plant.endpoints(await plant.workload("DaemonSet", "agents/spread", ["w2", "w3"]));
        assert.deepEqual(names(await report(["-n", "agents"])), ["fails-requests agents/DaemonSet/alone"]);
    });

    it("gives no advice about quorate's own drain on k3s", async () => {
        await plant.patch("/api/v1/nodes/w1/status", { status: { nodeInfo: { kubeletVersion: "v1.36.3+k3s1" } } });
        const { out } = await doctor(["-n", "shop"]);
        assert.match(
            out,
            /preStop hook.*\n +Deployment shop\/web on w1, w2: can get SIGTERM.*does not reboot k3s nodes/s,
        );
        assert.doesNotMatch(out, /--surge|discover/);
        assert.match((await doctor(["-n", "agents"])).out, /DaemonSet agents\/spread on w2, w3: a drain leaves it/);
    });

    it("has sent nothing but get and list, according to the audit log", () => {
        const events = readFileSync(pathOf("audit.log"), "utf8")
            .trim()
            .split("\n")
            .map((line) => JSON.parse(line));
        assert.deepEqual([...new Set(events.map(({ verb }) => verb))].sort(), ["get", "list"]);
        assert.ok(!events.some(({ objectRef }) => objectRef?.resource === "secrets"));
    });
});
