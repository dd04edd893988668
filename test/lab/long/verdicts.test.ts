import assert from "node:assert/strict";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { WEB_NODE_PORT } from "../../../lab/kubeadm/application";
import { ordinaryObjects } from "../../../lab/cluster/ordinaryApplication";
import { labNetwork } from "../../../lab/topology";
import { applyObjects, kubectlOk } from "../cluster/pods";
import { describeProfile, suiteCluster, untilPrinted } from "../clusterLab";
import { closeGaps } from "../existing/hosts";
import { Operator } from "../existing/operator";
import { ensureTraefikImage, IN_IMAGE, traefikObjects } from "../existing/traefik";

const [W1, W2] = ["w1.lab.test", "w2.lab.test"];
const NAMESPACES = ["internal", "private", "empty", "scaled", "rolled", "deleted", "limited", "billing"];

/** Nobody knows the password: the hash is of no text. */
const MIDDLEWARES = `http: { middlewares: { login: { basicAuth: { users: ["admin:{SHA}AAAAAAAAAAAAAAAAAAAAAAAAAAA="] } } } }`;

describeProfile("kubeadm", 20 * 60_000, () => {
    let image: string;
    before(async () => (image = await ensureTraefikImage()));
    const lab = suiteCluster("--profile", "kubeadm");
    const accessLog = createSocket("udp4");
    const requested = new Set<string>();
    let operator: Operator;

    /** Mounts a file at /config/NAME in a Deployment. @returns the ConfigMap */
    function withFile(deployment, name: string, text: string) {
        const { metadata, spec } = deployment;
        spec.template.spec.volumes = [{ name: "config", configMap: { name: metadata.name } }];
        spec.template.spec.containers[0].volumeMounts = [{ name: "config", mountPath: "/config" }];
        return { apiVersion: "v1", kind: "ConfigMap", metadata, data: { [name]: text } };
    }

    /** Debian's nginx in a namespace of its own, with its pods on one node. It logs each request's path to this test. */
    async function install(
        name: string,
        node: string,
        { replicas = 1, rules = "", change = (_objects) => undefined } = {},
    ) {
        const container = { ...IN_IMAGE, args: ["/usr/sbin/nginx", "-e", "stderr", "-c", "/config/nginx.conf"] };
        const objects = ordinaryObjects({ namespace: name, name, host: `${name}.lab.test` }, { replicas, container });
        const config = `daemon off; pid /tmp/nginx.pid; events {} http {
            ${["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((each) => `${each}_temp_path /tmp/${each};`).join(" ")}
            log_format path "${name} $request_uri";
            access_log syslog:server=${labNetwork.gateway}:${accessLog.address().port} path;
            limit_req_zone $server_port zone=all:1m rate=1r/m; limit_req_status 429;
            server { listen [::]:8080 ipv6only=off; location = /healthz { return 200; } location / { ${rules} default_type text/plain; root /config; try_files /nginx.conf =500; } }
        }`;
        objects.push(withFile(objects[1], "nginx.conf", config));
        change(objects);
        const other = node === W1 ? W2 : W1;
        await kubectlOk(lab, "cordon", other);
        await applyObjects(lab, objects);
        await kubectlOk(lab, "-n", name, "rollout", "status", `deployment/${name}`, "--timeout=180s");
        await kubectlOk(lab, "uncordon", other);
    }

    before(async () => {
        accessLog.on("message", (line) => requested.add(String(line).split(": ").at(-1)));
        await once(accessLog.bind(0, labNetwork.gateway), "listening");
        for (const host of ["w1", "w2"]) await lab.importImage(host, image);
        operator = new Operator(lab);
        await closeGaps(operator);
    });
    after(async () => {
        accessLog.close();
        operator?.remove();
        await kubectlOk(lab, "delete", "namespace", ...NAMESPACES, "--ignore-not-found");
    });

    it("measures a cluster with only NodePorts through its load balancers", async () => {
        const { stderr } = await operator.succeeds("reboot", "--dry-run");
        assert.match(stderr, new RegExp(`measures Deployment default/web at http://${labNetwork.virtualAddress}`));
        assert.doesNotMatch(stderr, /default\/web .*directly at the nodes/);
    });

    describe("behind Traefik", () => {
        // Traefik takes the NodePort to which HAProxy sends every unknown host name, and `web` answers its health checks.
        before(async () => {
            const [, , service, ingress] = ordinaryObjects({ namespace: "default", name: "web", host: "" });
            service.spec.ports[0].targetPort = 8080;
            const traefik = traefikObjects("default", WEB_NODE_PORT, ["--providers.file.directory=/config"]);
            const deployment = traefik.find(({ kind }) => kind === "Deployment");
            await kubectlOk(lab, "delete", "service/web");
            await applyObjects(lab, [service, ingress, withFile(deployment, "login.yaml", MIDDLEWARES), ...traefik]);
            await kubectlOk(lab, "rollout", "status", "deployment/traefik", "--timeout=180s");
        });

        it("stops before the next host, and names a TCP Service and one behind a login that have lost their pods", async () => {
            const login = { "traefik.ingress.kubernetes.io/router.middlewares": "login@file" };
            // These Services select a label that a person has set, and that no replacement has.
            const byHand = (objects) => (objects[2].spec.selector = { active: "yes" });
            await install("internal", W1, {
                replicas: 2,
                change: (objects) => byHand(objects) && objects.splice(3, 1),
            });
            await install("private", W1, {
                replicas: 2,
                change: (objects) =>
                    byHand(objects) && (objects[3].metadata = { ...objects[3].metadata, annotations: login }),
            });
            for (const name of ["internal", "private"])
                await kubectlOk(lab, "-n", name, "label", "pods", "--all", "active=yes");
            await operator.awaitHealthy();
            const { status, stdout, stderr } = await operator.quorate("reboot");
            console.log(stdout + stderr.split("\n").slice(-8).join("\n"));
            assert.equal(status, 4, stderr);
            assert.match(stderr, /not rebooted: w2/);
            assert.match(stdout, /not measured: .*private\/private \(HTTP 401/);
            for (const name of ["internal", "private"])
                assert.match(stdout, new RegExp(`${name}/${name} is still down after .*caused by the run on w1`));
            await operator.succeeds("abort", "--no-probe");
            await kubectlOk(lab, "delete", "namespace", "internal", "private");
        });

        it("reboots every host in spite of what others do, and requests only / and the readiness probe's path", async () => {
            await install("empty", W1, { replicas: 0 });
            await install("scaled", W1);
            await install("deleted", W2);
            await install("rolled", W2, { change: (objects) => (objects[1].spec.strategy = { type: "Recreate" }) });
            await install("limited", W2, { rules: "limit_req zone=all burst=40 nodelay;" });
            await install("billing", W2, {
                change: (objects) => (objects[3].spec.rules[0].http.paths[0].path = "/jobs/send-invoices"),
            });
            await operator.awaitHealthy();
            await operator.succeeds("reboot", "--dry-run");
            const run = operator.quorate("reboot");
            const cordoned = () => lab.kubectl("get", "nodes", "--field-selector=spec.unschedulable=true", "-o=name");
            await Promise.race([run, untilPrinted("the first cordon", 300_000, cordoned, /w1/)]);
            await kubectlOk(lab, "-n", "scaled", "scale", "deployment/scaled", "--replicas=0");
            await kubectlOk(lab, "-n", "rolled", "rollout", "restart", "deployment/rolled");
            await kubectlOk(lab, "delete", "namespace", "deleted", "--wait=false");
            const { status, stdout, stderr } = await run;
            console.log(stderr + stdout);
            assert.equal(status, 0);
            assert.match(stdout, /limited.* until its rate limit/);
            for (const name of ["scaled", "rolled"])
                assert.match(stdout, new RegExp(`${name}/${name} .*not caused by a run`));
            assert.doesNotMatch(stdout, /empty\/empty (was|is still) down/);
            assert.ok(requested.has("rolled /") && requested.has("billing /healthz"), [...requested].join());
            assert.deepEqual(
                [...requested].filter((line) => !/ \/(healthz)?$/.test(line)),
                [],
            );
        });
    });
});
