import assert from "node:assert/strict";
import { workloadObjects } from "../../../components/workload/workloadObjects";
import { imageReference } from "../../../lab/artifacts/imageCatalogue";
import { applicationHost } from "../../../lab/cluster/workloadsConfig";
import { labCaPath, TLS_SECRET } from "../../../lab/cluster/tls";
import { labNetwork } from "../../../lab/topology";
import { until } from "../../../lab/wait";
import { parseWorkload } from "../../unit/components/workload/parsed";
import { memberNames } from "../cluster/changed";
import { kubeletConfig } from "../cluster/cis";
import { succeeds } from "../cluster/hardened";
import { applyObjects } from "../cluster/pods";
import { healthy } from "../cluster/healthy";
import { replaceHost } from "../cluster/inventory";
import { bootIds, assertNoDrift, assertNoLeftovers } from "../cluster/traces";
import { suiteCluster, untilPrinted } from "../clusterLab";
import { startIssuer } from "../oidcIssuer";
import { applied } from "../preparedCluster";
import { API, APPLICATION, RATE, ROUTE, underLoad, whileProbing } from "../probing";

const VIP = labNetwork.virtualAddress;
const LOAD = [...APPLICATION.slice(0, -1), String(RATE.light), ...API];
const CONTROL_PLANES = ["cp1", "cp2", "cp3"];
const MANIFEST = "/etc/kubernetes/manifests/kube-controller-manager.yaml";
const RECYCLER = "pv-recycler-pod-template-filepath-nfs";
const SCHEDULER = `apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
clientConnection: { kubeconfig: /etc/kubernetes/scheduler.conf }
percentageOfNodesToScore: 77
`;

/** The tests share one cluster and run in this order, which follows docs/guide/settings.md. */
describe("a cluster with extra settings", function () {
    this.timeout(20 * 60_000);
    const lab = suiteCluster();
    let issuer;
    after(() => issuer?.stop());

    const commandOf = (host, program) => lab.on(host, `pgrep -af '^${program} '`);
    const curl = (...args) => lab.program("curl", "--silent", "--show-error", "--max-time", "10", ...args);
    /** A `pulumi up` that must fail, under load; the configuration is then reverted. */
    async function refused(name, edit): Promise<string> {
        let before, output;
        lab.configure((cluster) => edit((before = cluster)));
        try {
            await whileProbing(
                lab,
                name,
                async () => void (output = await lab.pulumi("up", "--yes", "--skip-preview")),
                LOAD,
            );
        } finally {
            lab.configure(() => before);
        }
        assert.notEqual(output.status, 0);
        return output.stdout + output.stderr;
    }

    it("gets flags, files, OIDC and kubelet fields one host at a time, and fails no request", async () => {
        issuer = await startIssuer(lab);
        const oidc = {
            issuer: issuer.url,
            audiences: ["kubectl"],
            ca: issuer.ca,
            groupsClaim: "groups",
            groupsPrefix: "",
        };
        lab.configure((cluster) => ({
            ...cluster,
            apiServer: { oidc: [oidc], extraArgs: { "enable-admission-plugins": "DenyServiceExternalIPs" } },
            controllerManager: { extraArgs: { "horizontal-pod-autoscaler-downscale-stabilization": "15s" } },
            scheduler: {
                extraArgs: { config: "/etc/kubernetes/extra/scheduler.yaml" },
                files: { "scheduler.yaml": SCHEDULER },
            },
            pools: [{ name: "default", kubelet: { eventBurst: 77 } }],
        }));
        await whileProbing(lab, "new settings", async () => void (await applied(lab)), LOAD);
        const log = await lab.on("lb1", "journalctl --unit haproxy --output cat");
        for (const host of CONTROL_PLANES) assert.match(log, new RegExp(`k8s-api/${host} enters drain state`));
        await healthy(lab);
        assert.match(await commandOf("cp3", "kube-apiserver"), /plugins=NodeRestriction,DenyServiceExternalIPs\b/);
        assert.match(
            await lab.on("cp3", "cat /proc/$(pgrep -f '^kube-scheduler ')/root/etc/kubernetes/extra/*"),
            /: 77/,
        );
        assert.deepEqual(
            [(await kubeletConfig(lab, "w2")).eventBurst, (await kubeletConfig(lab, "cp2")).eventBurst],
            [77, 100],
        );
    });

    it("authenticates the issuer's token, but not another audience or a system group", async () => {
        const review = JSON.stringify({ apiVersion: "authentication.k8s.io/v1", kind: "SelfSubjectReview" });
        const whoAmI = (claims) =>
            curl(
                ...[
                    "--insecure",
                    "--json",
                    review,
                    "--oauth2-bearer",
                    issuer.token({ sub: "operator", aud: "kubectl", ...claims }),
                ],
                `https://${VIP}:6443/apis/authentication.k8s.io/v1/selfsubjectreviews`,
            );
        const { stdout } = await untilPrinted(
            "the token to be accepted",
            60_000,
            () => whoAmI({ groups: ["ops"] }),
            /userInfo/,
        );
        const { username, groups } = JSON.parse(stdout).status.userInfo;
        assert.deepEqual([username, groups], ["oidc:operator", ["ops", "system:authenticated"]]);
        for (const claims of [{ aud: "other" }, { groups: ["system:masters"] }])
            assert.equal(JSON.parse(await succeeds(whoAmI(claims))).code, 401);
    });

    it("rolls back a flag that stops the first API server, and fails no request", async () => {
        const otherHostsProcesses = () => Promise.all(["cp2", "cp3"].map((host) => commandOf(host, "kube-apiserver")));
        const before = await otherHostsProcesses();
        const output = await refused("wrong flag", (cluster) => ({
            ...cluster,
            apiServer: { extraArgs: { "no-such-flag": 1 } },
        }));
        assert.match(
            output,
            /cp1: kube-apiserver did not become healthy .* rolled back[^]*unknown flag: --no-such-flag/,
        );
        assert.match(await commandOf("cp1", "kube-apiserver"), /DenyServiceExternalIPs/);
        assert.deepEqual(await otherHostsProcesses(), before);
    });

    it("rolls back a flag that stops the controller manager only as the leader", async () => {
        const controllerManager = { extraArgs: { [RECYCLER]: "/missing" } };
        const output = await refused("wrong leader flag", (cluster) => ({ ...cluster, controllerManager }));
        assert.match(output, /cp1: the new settings failed on the leader.* rolled back[^]*\/missing/);
        for (const host of CONTROL_PLANES) assert.doesNotMatch(await lab.on(host, `cat ${MANIFEST}`), /missing/);
        await applied(lab);
        await healthy(lab);
    });

    it("reports the crash loop when that flag is added by hand", async () => {
        const edit = (script) =>
            Promise.all(
                CONTROL_PLANES.map((host) =>
                    lab.on(
                        host,
                        `sed '${script}' ${MANIFEST} >/etc/kubernetes/edited && cat /etc/kubernetes/edited >${MANIFEST} && rm /etc/kubernetes/edited`,
                    ),
                ),
            );
        await edit(`s|^\\( *- \\)kube-controller-manager$|&\\n\\1--${RECYCLER}=/missing|`);
        try {
            await until({
                what: "status to report a crash loop",
                deadlineMs: 180_000,
                observe: () => lab.quorate("status"),
                satisfied: ({ status, stdout }) => status === 4 && stdout.includes("crash-looping"),
                describe: ({ stdout }) => stdout,
            });
        } finally {
            await edit(`/${RECYCLER}/d`);
        }
        await healthy(lab);
    });

    it("rolls back a field that stops the first kubelet, and fails no request", async () => {
        const pools = [{ name: "default", kubelet: { eventBurst: -1 } }];
        const output = await refused("wrong kubelet field", (cluster) => ({ ...cluster, pools }));
        assert.match(output, /w1: kubelet did not become healthy .* rolled back.*eventBurst/);
        await applied(lab);
        await healthy(lab);
        assert.equal((await kubeletConfig(lab, "w1")).eventBurst, 77);
    });

    it("gives containerd a runtime one node at a time, rolls back a wrong drop-in, and fails no request", async () => {
        const containerd = { runtimes: { second: {} }, defaultRuntime: "second" };
        lab.configure((cluster) => ({ ...cluster, containerd }));
        await whileProbing(lab, "new runtime", async () => void (await applied(lab)), LOAD);
        assert.match(await lab.on("cp3", "containerd config dump"), /default_runtime_name = 'second'/);
        const otherHostsProcesses = () => Promise.all(["w2", "cp1"].map((host) => lab.on(host, "pgrep -x containerd")));
        const before = await otherHostsProcesses();
        const wrong = "[plugins.'io.containerd.cri.v1.runtime'.cni]\nconf_dir = '/etc/cni/none'\n";
        const output = await refused("wrong drop-in", (cluster) => ({
            ...cluster,
            containerd: { ...containerd, dropIns: { wrong } },
        }));
        assert.match(output, /w1: containerd.service did not work .* rolled back.*not Ready/);
        assert.deepEqual(await otherHostsProcesses(), before);
        await applied(lab);
        await healthy(lab);
    });

    it("serves an Ingress with its Secret's certificate, and replaces a client's X-Forwarded-For", async () => {
        const useSecret = async (tlsSecret) => {
            lab.configureWorkloads((workloads) => ({
                ...workloads,
                applications: [{ ...workloads.applications![0], tlsSecret }],
            }));
            await succeeds(lab.pulumiWorkloads("up", "--yes", "--skip-preview"));
        };
        await useSecret(undefined);
        // The ingress controller listens on the port, but has no certificate for the name, so every handshake fails.
        const reboot = await lab.quorate("reboot", "--host", "cp1", "--no-probe", ...ROUTE);
        assert.equal(reboot.status, 0, reboot.stderr);
        assert.match(reboot.stderr, /warning: the check ingress-proof fails for cp1: https:.*:443 gets no response/);
        await useSecret(TLS_SECRET);
        const resolve = ["--cacert", labCaPath(), "--resolve", `${applicationHost}:443:${VIP}`];
        const secure = () => curl(...resolve, `https://${applicationHost}/header?key=X-Forwarded-Proto`);
        await untilPrinted("the application to respond over TLS", 60_000, secure, /^https$/);
        const headers = ["--header", `Host: ${applicationHost}`, "--header", "X-Forwarded-For: 192.0.2.1"];
        assert.equal(await succeeds(curl(...headers, `http://${VIP}/header?key=X-Forwarded-For`)), "10.89.0.1");
    });

    it("grows an autoscaled workload under CPU load, and shrinks it afterwards", async () => {
        const { serviceAccount, deployment, autoscaler } = workloadObjects(
            parseWorkload("busy", {
                namespace: "default",
                image: imageReference("agnhost"),
                args: ["netexec", "--http-port=8080"],
                ports: [{ name: "http", containerPort: 8080 }],
                probes: { readiness: { path: "/healthz" } },
                resources: { qos: "guaranteed", cpu: "100m", memory: "128Mi" },
                security: { user: 65534 },
                autoscaling: { min: 2, max: 3, cpuPercent: 30 },
            }),
        );
        const objects = [
            { apiVersion: "v1", kind: "ServiceAccount", ...serviceAccount },
            { apiVersion: "apps/v1", kind: "Deployment", ...deployment },
            { apiVersion: "autoscaling/v2", kind: "HorizontalPodAutoscaler", ...autoscaler },
        ];
        await applyObjects(lab, objects);
        const ready = () => lab.kubectl("get", "deployment", "busy", "-o", "jsonpath={.status.readyReplicas}");
        await untilPrinted("two replicas", 120_000, ready, /^2$/);
        const stress = lab.startProgram(
            "kubectl",
            "exec",
            "deployment/busy",
            "--",
            "/agnhost",
            "stress",
            "--cpus",
            "1",
        );
        try {
            await untilPrinted("three replicas", 240_000, ready, /^3$/);
        } finally {
            stress.kill();
            await Promise.all(["w1", "w2", "w3"].map((host) => lab.on(host, "pkill -f '^/agnhost stress' || true")));
        }
        await untilPrinted("two replicas again", 240_000, ready, /^2$/);
        await succeeds(lab.kubectl("delete", "deployment,hpa,serviceaccount", "busy"));
        await healthy(lab);
    });

    it("keeps its settings when a control plane and a worker reboot, and fails no request", async () => {
        const hosts = ["cp1", "w1"];
        const before = await bootIds(lab, hosts);
        await succeeds(lab.quorate("reboot", ...hosts, ...ROUTE, ...underLoad(RATE.light)));
        const after = await bootIds(lab, hosts);
        for (const host of hosts) assert.notEqual(after.get(host), before.get(host), host);
        assert.match(await commandOf("cp1", "kube-apiserver"), /DenyServiceExternalIPs/);
        assert.equal((await kubeletConfig(lab, "w1")).eventBurst, 77);
        await assertNoLeftovers(lab);
        await assertNoDrift(lab);
    });

    it("deletes metrics-server, but not an APIService that now points at another Service", async () => {
        const patch = JSON.stringify({ spec: { service: { namespace: "monitoring", name: "adapter" } } });
        await succeeds(lab.kubectl("patch", "apiservice", "v1beta1.metrics.k8s.io", "--type=merge", "--patch", patch));
        lab.configure((cluster) => ({ ...cluster, metricsServer: false }));
        await applied(lab);
        const ours = [
            "apiservices,deployments,services,clusterroles,clusterrolebindings",
            "--namespace=kube-system",
            "--selector=quorate.dev/addon=metrics-server",
        ];
        assert.equal(
            await succeeds(lab.kubectl("get", ...ours, "-o", "jsonpath={.items[*].metadata.name}")),
            "v1beta1.metrics.k8s.io system:aggregated-metrics-reader",
        );
        await succeeds(lab.kubectl("delete", ...ours));
    });

    it("adds a control plane in the same pulumi up that changes the API server's files", async () => {
        await succeeds(lab.lab("power", "cp4", "on"));
        replaceHost(lab, "cp3", "cp4");
        lab.configure(({ apiServer: _, ...cluster }) => cluster);
        await applied(lab);
        assert.deepEqual(await memberNames(lab), ["cp1", "cp2", "cp4"]);
        await succeeds(lab.kubectl("--namespace", "kube-system", "logs", "--tail=1", "kube-apiserver-cp4"));
    });
});
