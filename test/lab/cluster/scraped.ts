import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { parse, parseAllDocuments } from "yaml";
import { untilSucceeds } from "../../../lab/wait";
import { ADD_ONS, withAddOn } from "../../unit/docs/addOnsPage";
import { fenced } from "../../unit/docs/manualText";
import { type ClusterLab, COLD_BUILD_MS } from "../clusterLab";
import { applied } from "../preparedCluster";
import { API, APPLICATION, RATE, underLoad, whileProbing } from "../probing";
import { ensurePrometheusImage, prometheusImage } from "../prometheusImage";
import { succeeds } from "./hardened";
import { applyObjects, kubectlOk } from "./pods";
import { upgrade } from "./upgraded";

const LOAD = [...APPLICATION.slice(0, -1), String(RATE.light), ...API];
const NAMESPACE = "monitoring";
const NAME = "prometheus";

/** Each job of the guide: the roles of its hosts, and a series that only that component has. */
const JOBS = {
    etcd: { roles: ["control-plane"], series: "etcd_server_has_leader == 1" },
    "kube-controller-manager": {
        roles: ["control-plane"],
        series: 'leader_election_master_status{name="kube-controller-manager"}',
    },
    "kube-scheduler": { roles: ["control-plane"], series: 'leader_election_master_status{name="kube-scheduler"}' },
    "kube-proxy": {
        roles: ["control-plane", "worker"],
        series: "kubeproxy_sync_proxy_rules_duration_seconds_count > 0",
    },
    haproxy: { roles: ["load-balancer"], series: 'haproxy_server_status{proxy="k8s-api",state="UP"} == 1' },
};

/** Follows the section "Prometheus" of the guide to add-ons. Leaves the guide's keys set, and no pod. */
export function prometheusCases(lab: ClusterLab): void {
    let archive: string;
    before(async function () {
        this.timeout(COLD_BUILD_MS);
        archive = await ensurePrometheusImage();
    });

    it("applies the guide's keys, and fails no request", async () => {
        lab.configure((cluster) => withAddOn(cluster, "prometheus"));
        await whileProbing(lab, "metrics ports", async () => void (await applied(lab)), LOAD);
    });

    it("activates etcd's flag in an upgrade, and fails no request", async () => {
        await upgrade(lab, "--no-snapshot", ...underLoad(RATE.light));
    });

    it("scrapes every host's etcd, controller manager, scheduler, kube-proxy and HAProxy", async () => {
        try {
            await startPrometheus(lab, archive);
            await untilSucceeds("every target to be up and have its metric", 120_000, () => assertScraped(lab));
        } finally {
            const objects = [`namespace/${NAMESPACE}`, `clusterrole/${NAME}`, `clusterrolebinding/${NAME}`];
            await kubectlOk(lab, "delete", ...objects, "--ignore-not-found", "--timeout=120s");
        }
    });
}

function hostsOf(lab: ClusterLab, ...roles: readonly string[]): { name: string; address: string; role: string }[] {
    const { hosts } = parse(readFileSync(lab.stackFile(lab.stack), "utf8")).config["quorate:cluster"];
    return hosts.filter(({ role }) => roles.includes(role));
}

async function startPrometheus(lab: ClusterLab, archive: string): Promise<void> {
    const nodeName = hostsOf(lab, "worker")[0]!.name;
    await lab.importImage(nodeName, archive);

    const balancers = hostsOf(lab, "load-balancer");
    const configuration = fenced(ADD_ONS, "prometheus configuration").replaceAll(
        /192\.0\.2\.\d+/g,
        () => balancers.shift()!.address,
    );
    const metadata = { namespace: NAMESPACE, name: NAME };
    const container = {
        name: NAME,
        image: prometheusImage.reference,
        args: ["--config.file=/configuration/prometheus.yml", "--storage.tsdb.path=/tmp/data"],
        volumeMounts: [{ name: "configuration", mountPath: "/configuration" }],
        readinessProbe: { httpGet: { path: "/-/ready", port: 9090 }, periodSeconds: 1, timeoutSeconds: 5 },
    };
    const volumes = [{ name: "configuration", configMap: { name: NAME } }];
    const spec = { nodeName, serviceAccountName: NAME, containers: [container], volumes };
    await applyObjects(lab, [
        { apiVersion: "v1", kind: "Namespace", metadata: { name: NAMESPACE } },
        { apiVersion: "v1", kind: "ServiceAccount", metadata },
        ...parseAllDocuments(fenced(ADD_ONS, "prometheus rbac")).map((document) => document.toJS()),
        { apiVersion: "v1", kind: "ConfigMap", metadata, data: { "prometheus.yml": configuration } },
        { apiVersion: "v1", kind: "Pod", metadata, spec },
    ]);
    const pod = ["--namespace", NAMESPACE, `pod/${NAME}`];
    await kubectlOk(lab, "wait", "--for=condition=Ready", ...pod, "--timeout=120s").catch(async (cause: unknown) => {
        const output = await Promise.all(["describe", "logs"].map((verb) => lab.kubectl(verb, ...pod)));
        throw new Error(output.map(({ stdout }) => stdout).join("\n"), { cause });
    });
}

async function assertScraped(lab: ClusterLab): Promise<void> {
    const { activeTargets } = await prometheusApi(lab, "targets?state=active");
    const failing = activeTargets.filter(({ health }) => health !== "up");
    assert.deepEqual(
        failing.map(({ scrapeUrl, health, lastError }) => `${scrapeUrl} is ${health}: ${lastError}`),
        [],
    );
    for (const [job, { roles, series }] of Object.entries(JOBS)) {
        const query = encodeURIComponent(`count by (job, instance) (${series})`);
        const { result } = await prometheusApi(lab, `query?query=${query}`);
        // A discovered node's instance is its name, and a static target's is its address.
        const found = result.map(({ metric }) => `${metric.job} ${metric.instance.replace(/:\d+$/, "")}`);
        const expected = hostsOf(lab, ...roles).map((host) => `${job} ${job === "haproxy" ? host.address : host.name}`);
        assert.deepEqual(found.sort(), expected.sort());
    }
}

async function prometheusApi(lab: ClusterLab, request: string) {
    const url = `/api/v1/namespaces/${NAMESPACE}/pods/${NAME}:9090/proxy/api/v1/${request}`;
    return JSON.parse(await succeeds(lab.kubectl("get", "--raw", url))).data;
}
