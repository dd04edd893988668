import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import path from "node:path";
import { imageReference } from "../../../lab/artifacts/imageCatalogue";
import { applicationHost } from "../../../lab/cluster/workloadsConfig";
import { labCaPath } from "../../../lab/cluster/tls";
import { findHost, labNetwork } from "../../../lab/topology";
import { until } from "../../../lab/wait";
import { ingressTargets } from "../../../maintenance/adapters/proofs/ingressCheck";
import { parseInventory } from "../../../model/inventory";
import { ingressScript } from "../../../steps/proofs/ingressScripts";
import { shellQuote } from "../../../steps/shellQuote";
import { type ClusterLab, untilPrinted } from "../clusterLab";
import { applied } from "../preparedCluster";
import { BackgroundProcess } from "./backgroundProcess";
import { succeeds } from "./hardened";
import { applyObjects } from "./pods";

const VIP = labNetwork.virtualAddress;
/** This machine, in the lab's network. */
const CLIENT = "10.89.0.1";
const DEFAULT_ISSUER = "https://kubernetes.default.svc.cluster.local";
const ISSUER = "https://oidc.lab.test/prod";
const AUDIENCE = "https://api.lab.test";
const [NAMESPACE, PRIVILEGED] = ["keys", "keys-privileged"];
const IMAGE = imageReference("agnhost");

/**
 * Requests tokens with the token in a file, and uses each at once. Every request has its own connection, so the load balancer sends
 * them to different API servers. It prints each issuer, and each failure.
 */
const TOKEN_CLIENT = `
const first = require("node:fs").readFileSync(process.argv[1], "utf8");
const send = (token, method, path, body) => new Promise((resolve, reject) => {
    const headers = { authorization: "Bearer " + token, "content-type": "application/json" };
    const options = { method, headers, agent: false, rejectUnauthorized: false, signal: AbortSignal.timeout(15000) };
    require("node:https").request("https://${VIP}:6443" + path, options, (response) =>
        require("node:stream/consumers").text(response)
            .then((text) => response.statusCode < 300 ? resolve(JSON.parse(text)) : reject(new Error(text)), reject),
    ).on("error", reject).end(body);
});
async function round() {
    const { status } = await send(first, "POST", "/api/v1/namespaces/${NAMESPACE}/serviceaccounts/robot/token", '{"spec":{}}');
    for (let count = 0; count < 3; count++) await send(status.token, "GET", "/api");
    return "used " + JSON.parse(Buffer.from(status.token.split(".")[1], "base64url")).iss;
}
setInterval(() => round().then(console.log, (error) => console.log("failed " + error.message)), 500);
`;

const claimsOf = (token) => JSON.parse(Buffer.from(token.split(".")[1], "base64url").toString());
const object = (apiVersion, kind, name, fields = {}) => ({
    apiVersion,
    kind,
    metadata: { name, namespace: NAMESPACE },
    ...fields,
});
const withKeys =
    ({ apiServer = {}, security = {}, https = {} }) =>
    (cluster) => ({
        ...cluster,
        apiServer: { ...cluster.apiServer, ...apiServer },
        security: { ...cluster.security, ...security },
        endpoint: {
            ...cluster.endpoint,
            ingress: cluster.endpoint.ingress.map((each) => (each.port === 443 ? { ...each, ...https } : each)),
        },
    });

/**
 * `security.privilegedNamespaces`, the service account issuer and the PROXY protocol, on a default lab. The cases depend on each
 * other, and leave the keys set.
 */
export function productionKeyCases(lab: ClusterLab): void {
    const kubectl = (...args) => succeeds(lab.kubectl("--namespace", NAMESPACE, ...args));
    const newToken = async () => (await kubectl("create", "token", "robot", "--duration=2h")).trim();
    const curl = (...args) => lab.program("curl", "--silent", "--show-error", "--max-time", "10", ...args);

    async function refusedPreview(keys): Promise<string> {
        let before;
        lab.configure((cluster) => withKeys(keys)((before = cluster)));
        const { status, stdout, stderr } = await lab.pulumi("preview").finally(() => lab.configure(() => before));
        assert.notEqual(status, 0);
        return stdout + stderr;
    }

    it("refuses a wrong namespace, issuer, audience and proxyProtocol in the preview", async () => {
        const output = await refusedPreview({
            security: { privilegedNamespaces: ["rook-*"] },
            apiServer: { serviceAccountIssuer: "oidc.lab.test", acceptedIssuers: ["http://a"], apiAudiences: ["a,b"] },
            https: { proxyProtocol: "v3" },
        });
        const keys = ["privilegedNamespaces[0]", "serviceAccountIssuer", "acceptedIssuers[0]", "apiAudiences[0]"];
        for (const name of [...keys, "proxyProtocol"]) assert.ok(output.includes(`.${name}: `), `${name} in ${output}`);
    });

    it("refuses an issuer that the API servers do not accept yet", async () => {
        const output = await refusedPreview({ apiServer: { serviceAccountIssuer: ISSUER } });
        assert.match(output, /apiServer\.serviceAccountIssuer: .*apiServer\.acceptedIssuers/);
    });

    it("has Skipper accept the PROXY protocol", async () => {
        const proxyProtocolFrom = ["lb1", "lb2"].map((name) => `${findHost(name).address}/32`);
        lab.configureWorkloads(({ ingress, ...workloads }) => ({
            ...workloads,
            ingress: { ...ingress, proxyProtocolFrom },
        }));
        await succeeds(lab.pulumiWorkloads("up", "--yes", "--skip-preview"));
    });

    it("gets the keys and another issuer, and fails no request with an old or a new token", async () => {
        await kubectl("create", "namespace", NAMESPACE);
        await kubectl("create", "serviceaccount", "robot");
        await kubectl("create", "role", "tokens", "--verb=create", "--resource=serviceaccounts/token");
        await kubectl("create", "rolebinding", "tokens", "--role=tokens", `--serviceaccount=${NAMESPACE}:robot`);
        const file = path.join(lab.state, "robot.token");
        writeFileSync(file, await newToken(), { mode: 0o600 });
        const client = new BackgroundProcess(lab.startProgram("node", "-e", TOKEN_CLIENT, file));
        try {
            await client.untilOutput(new RegExp(`used ${DEFAULT_ISSUER}`));
            lab.configure(
                withKeys({
                    security: { privilegedNamespaces: [PRIVILEGED] },
                    apiServer: { acceptedIssuers: [ISSUER], apiAudiences: [AUDIENCE] },
                    https: { proxyProtocol: true },
                }),
            );
            await applied(lab);
            lab.configure(withKeys({ apiServer: { serviceAccountIssuer: ISSUER, acceptedIssuers: [] } }));
            await applied(lab);
            await client.untilOutput(new RegExp(`^used ${ISSUER}$`, "m"));
        } finally {
            client.signal("SIGTERM");
        }
        assert.deepEqual(client.output.match(/^failed .*/gm) ?? [], []);
        console.log(`      ${client.output.match(/^used /gm).length} tokens were requested and used`);
    }).timeout(20 * 60_000);

    it("issues tokens with the issuer and the audience", async () => {
        const { iss, aud } = claimsOf(await newToken());
        assert.deepEqual([iss, aud], [ISSUER, [DEFAULT_ISSUER, AUDIENCE]]);
    });

    it("shows an HTTPS backend the client's address", async () => {
        const resolve = ["--cacert", labCaPath(), "--resolve", `${applicationHost}:443:${VIP}`];
        const sendRequest = () => curl(...resolve, `https://${applicationHost}/header?key=X-Forwarded-For`);
        assert.equal(
            (await untilPrinted("the application to respond over TLS", 60_000, sendRequest, /\d/)).stdout,
            CLIENT,
        );
    });

    it("passes quorate's ingress check on the port with the PROXY protocol", async () => {
        const { inventory } = JSON.parse(await succeeds(lab.pulumi("stack", "output", "--json")));
        const { name } = inventory.hosts.find(({ ingress }) => ingress);
        const route = { hostHeader: applicationHost, path: "/" };
        const targets = ingressTargets(parseInventory(inventory), name, [route], true);
        const script = ingressScript(targets.filter(({ proxyProtocol }) => proxyProtocol));
        assert.equal(await lab.on("lb1", `bash -c ${shellQuote(script)}`), `proven https://${applicationHost}/`);
    });

    it("admits a privileged pod only in the listed namespace", async () => {
        const start = (namespace) =>
            lab.kubectl(
                "--namespace",
                namespace,
                "run",
                "driver",
                "--image",
                IMAGE,
                "--privileged",
                "--dry-run=server",
            );
        await kubectl("create", "namespace", PRIVILEGED);
        await untilPrinted("the pod to be admitted", 30_000, () => start(PRIVILEGED), /created/);
        assert.match((await start(NAMESPACE)).stderr, /violates PodSecurity "baseline:latest"/);
    });

    // Neither program runs on the lab: their events are planted on pods that really wait, the first with the API's real error.
    it("has doctor name the key for local-path's helper pod and for Multus's token", async () => {
        const pod = (name, volume) =>
            object("v1", "Pod", name, {
                spec: {
                    terminationGracePeriodSeconds: 1,
                    containers: [{ name, image: IMAGE, volumeMounts: [{ name: "data", mountPath: "/data" }] }],
                    volumes: [{ name: "data", ...volume }],
                },
            });
        async function event(kind, name, reason, message) {
            const uid = await kubectl("get", kind, name, "-o", "jsonpath={.metadata.uid}");
            const involvedObject = { kind, name, uid, namespace: NAMESPACE };
            return object("v1", "Event", name, { type: "Warning", reason, message, involvedObject });
        }
        const claim = {
            accessModes: ["ReadWriteOnce"],
            storageClassName: "",
            resources: { requests: { storage: "1Ti" } },
        };
        try {
            const helper = pod("helper-pod", { hostPath: { path: "/opt" } });
            const rejection = await applyObjects(lab, [helper]).catch((error: Error) => error.message);
            await applyObjects(lab, [
                object("v1", "PersistentVolumeClaim", "data", { spec: claim }),
                pod("db", { persistentVolumeClaim: { claimName: "data" } }),
                pod("web", { configMap: { name: "none" } }),
            ]);
            const multus = `plugin type="multus" failed (add): Multus: [${NAMESPACE}/web]: error waiting for pod: Unauthorized`;
            const events = [
                await event("PersistentVolumeClaim", "data", "ProvisioningFailed", rejection),
                await event("Pod", "web", "FailedCreatePodSandBox", multus),
            ];
            await applyObjects(lab, events);
            const expected = [
                /^pod keys\/db provisioner-refused .*security\.privilegedNamespaces/m,
                /^pod keys\/web multus-token .*security\.extendTokenExpiration/m,
            ];
            await until({
                what: "quorate doctor to name both keys",
                deadlineMs: 60_000,
                intervalMs: 1000,
                async observe() {
                    const { findings } = JSON.parse((await lab.quorate("doctor", "-o", "json")).stdout);
                    return findings.map(({ subject, rule, next }) => `${subject} ${rule} ${next}`).join("\n");
                },
                satisfied: (text) => expected.every((pattern) => pattern.test(text)),
                describe: (text) => text,
            });
        } finally {
            await succeeds(
                lab.program(
                    "kubectl",
                    "delete",
                    "namespace",
                    NAMESPACE,
                    PRIVILEGED,
                    "--ignore-not-found",
                    "--timeout=2m",
                ),
            );
        }
    });
}
