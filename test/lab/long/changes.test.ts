import assert from "node:assert/strict";
import { profiles } from "../../../lab/profiles";
import { labNetwork } from "../../../lab/topology";
import { kubeletConfig } from "../cluster/cis";
import { fillerReady, fillWorkers, keepFull, listed } from "../cluster/fullWorkers";
import { healthy } from "../cluster/healthy";
import { kubectlOk } from "../cluster/pods";
import { olderCluster, PROCESSES, releaseOf, stage } from "../cluster/upgraded";
import { ClusterLab, orSkip, untilPrinted } from "../clusterLab";
import { applied } from "../preparedCluster";
import { API, APPLICATION, countedInRun, countedText, RATE, ROUTE, underLoad, whileProbing } from "../probing";

const LOAD = [...APPLICATION.slice(0, -1), String(RATE.light), ...API];
const WORKERS = ["w1", "w2", "w3"];
const CONTROL_PLANES = ["cp1", "cp2", "cp3"];
const MANIFESTS = "/etc/kubernetes/manifests";
const KUBECTL = "kubectl --kubeconfig /etc/kubernetes/admin.conf -n kube-system";
const QUOTA = 4 * 2 ** 30;

/** One key of each class that `pulumi up` applies, and kubelet fields that it must only stage. */
const withNewSettings = (cluster) => ({
    ...cluster,
    apiServer: { extraArgs: { "event-ttl": "2h" } },
    controllerManager: { extraArgs: { "terminated-pod-gc-threshold": 777 } },
    failureDetection: { evictAfter: "240s" },
    security: { ...cluster.security, podPidsLimit: 8192 },
    kubelet: { ...cluster.kubelet, extraConfig: { ...cluster.kubelet.extraConfig, containerLogMaxFiles: 7 } },
    endpoint: { ...cluster.endpoint, connectTimeout: "2s", certificateNames: ["api.lab.test"] },
    registries: [{ host: "registry.lab.test", mirrors: ["https://mirror.lab.test"] }],
    dns: {
        replicas: 3,
        hosts: [{ ip: labNetwork.virtualAddress, hostnames: ["static.lab.test"] }],
        forwardZones: [{ zone: "corp.test", nameservers: ["10.89.0.1"] }],
    },
    containerd: {
        dropIns: { logs: "[plugins.'io.containerd.cri.v1.runtime']\nmax_container_log_line_size = 32768\n" },
    },
    pools: [
        {
            name: "default",
            labels: { disk: "fast" },
            containerd: { runtimes: { second: {} } },
            kubelet: { systemReserved: { cpu: "400m", memory: "256Mi" }, cpuManagerPolicy: "static" },
        },
    ],
});

/** A host, a command there, and what it prints once those keys are applied. */
const EFFECTS: readonly (readonly [string, string, RegExp])[] = [
    ["cp3", "pgrep -af '^kube-apiserver '", /--event-ttl=2h/],
    ["cp3", "pgrep -af '^kube-apiserver '", /--default-unreachable-toleration-seconds=240/],
    ["cp3", "pgrep -af '^kube-controller-manager '", /--terminated-pod-gc-threshold=777/],
    ["cp3", "openssl s_client -connect 127.0.0.1:6443 </dev/null | openssl x509 -noout -text", /DNS:api.lab.test/],
    ["lb2", "cat /etc/haproxy/haproxy.cfg", /timeout connect 2s/],
    ["w2", "cat /etc/containerd/certs.d/registry.lab.test/hosts.toml", /mirror.lab.test/],
    ["w2", "containerd config dump", /runtimes\.second\]/],
    ["cp2", "containerd config dump", /max_container_log_line_size = 32768/],
    ["cp1", `${KUBECTL} get node w2 --show-labels`, /disk=fast/],
    ["cp1", `${KUBECTL} get deployment/coredns -o 'jsonpath={.status.readyReplicas}'`, /^3$/],
    ["cp1", `${KUBECTL} get configmap/coredns -o yaml`, /forward corp.test 10.89.0.1/],
];

/** `read` prints what was edited, and `trace` matches that or a copy of it. A copy may be on any of `hosts`. */
function file(host: string, path: string, make = `echo '# by-hand ${path}' >>${path}`) {
    return { name: `${host}:${path}`, hosts: [host], make, read: `cat ${path}`, trace: new RegExp(`by-hand ${path}`) };
}

function object(name: string, make: string, trace: RegExp) {
    return { name, hosts: CONTROL_PLANES, make, read: `${KUBECTL} get ${name} -o yaml`, trace };
}

const API_SERVER = `${MANIFESTS}/kube-apiserver.yaml`;
const EDITS = [
    object(
        "configmap/coredns",
        `${KUBECTL} get configmap/coredns -o yaml | sed 's/^    \\.:53 {$/    by-hand.test:53 {\\n        forward . 10.89.0.1\\n    }\\n&/' | ${KUBECTL} replace -f -`,
        /by-hand.test:53/,
    ),
    object("deployment/coredns", `${KUBECTL} scale deployment/coredns --replicas=4`, /^ {2}replicas: 4$/m),
    object("daemonset/flannel", `${KUBECTL} set resources daemonset/flannel --requests=memory=57Mi`, /memory: 57Mi/),
    file("w1", "/etc/containerd/config.toml"),
    file("w1", "/etc/sysctl.d/90-quorate.conf"),
    file("w2", "/var/lib/kubelet/config.yaml"),
    file("w3", "/etc/kubernetes/quorate/kubelet/settings.conf"),
    file("lb1", "/etc/haproxy/haproxy.cfg"),
    file("lb2", "/etc/keepalived/keepalived.conf"),
    file("cp2", `${MANIFESTS}/etcd.yaml`),
    file("cp3", API_SERVER, `sed -i '/- kube-apiserver$/a\\    - --v=1 # by-hand ${API_SERVER}' ${API_SERVER}`),
];

/** The configuration that running processes read, and the installed binaries. */
const LIVE_FILES = `
find /etc/containerd /etc/cni /etc/haproxy /etc/keepalived /etc/sysctl.d /etc/systemd/system ${MANIFESTS} \\
    /etc/kubernetes/quorate/kubelet/*.conf /var/lib/kubelet/config.yaml -type f -exec sha256sum {} + 2>/dev/null | sort
find /usr/local/bin /opt/cni/bin -type f -printf '%p %i %T@\\n' 2>/dev/null | sort`;

/** The tests share one cluster and run in this order. */
describe("changes of a cluster whose workers are full", function () {
    this.timeout(30 * 60_000);
    this.bail(true);
    const lab = new ClusterLab();

    before(async function () {
        await orSkip(this);
        await olderCluster(lab);
        await fillWorkers(lab, WORKERS);
    });
    after(async () => lab.stop());

    /** Every pod with its identity and restarts, except the control plane's, which a new flag replaces. */
    const pods = async (): Promise<string[]> =>
        (await listed(lab, "pods", "-A"))
            .filter(({ metadata }) => !/^kube-(apiserver|controller-manager|scheduler)-/.test(metadata.name))
            .filter(({ metadata }) => metadata.deletionTimestamp === undefined)
            .map(({ metadata, status }) => {
                const restarts = status.containerStatuses?.map(({ restartCount }) => restartCount);
                return `${metadata.name} ${metadata.uid} ${status.phase} ${restarts}`;
            });
    const drainFields = async (node: string) => {
        const { systemReserved, cpuManagerPolicy } = await kubeletConfig(lab, node);
        return [systemReserved.cpu, cpuManagerPolicy];
    };
    const isThere = async ({ hosts, read, trace }) => trace.test(await lab.on(hosts[0], read));

    async function assertEffects(): Promise<void> {
        for (const [host, command, effect] of EFFECTS) assert.match(await lab.on(host, command), effect);
        for (const node of ["cp2", "w3"]) {
            const { containerLogMaxFiles, podPidsLimit } = await kubeletConfig(lab, node);
            assert.deepEqual([containerLogMaxFiles, podPidsLimit], [7, 8192], node);
        }
        const connect = ["/agnhost", "connect", "--timeout=5s", "static.lab.test.:80"];
        await kubectlOk(lab, "exec", "deployment/filler", "--", ...connect);
    }

    it("applies a key of each class in one pulumi up that fails no request and kills no pod", async () => {
        const before = await pods();
        lab.configure(withNewSettings);
        await whileProbing(lab, "new settings", async () => void (await applied(lab)), LOAD);
        const after = await pods();
        assert.deepEqual(
            before.filter((pod) => !after.includes(pod)),
            [],
            after.join("\n"),
        );
        await assertEffects();
    });

    it("has only staged the kubelet fields that can affect running pods", async () => {
        for (const node of WORKERS) assert.deepEqual(await drainFields(node), ["100m", "none"], node);
        assert.match((await lab.quorate("status")).stdout, /cpuManagerPolicy[^]*quorate\s+upgrade/);
    });

    it(`stages a release next to ${EDITS.length} edits by hand, and changes no process, live file or add-on`, async () => {
        for (const { hosts, make } of EDITS) await lab.on(hosts[0], make);
        const checkEditedApiServer = () =>
            lab.login("root", "cp3", "pgrep -f '^kube-apiserver --v=1' && curl -sk https://127.0.0.1:6443/readyz");
        await untilPrinted("the edited API server to be ready", 120_000, checkEditedApiServer, /ok$/);
        for (const name of ["deployment/coredns", "daemonset/flannel"])
            await kubectlOk(lab, "-n", "kube-system", "rollout", "status", name, "--timeout=240s");
        await healthy(lab);

        const state = async () => ({
            hosts: await Promise.all(
                profiles.default.hosts.map(async (host) => [
                    host,
                    ...(await lab.on(host, PROCESSES + LIVE_FILES)).split("\n"),
                ]),
            ),
            addOns: (await listed(lab, "-n", "kube-system", "deployments,daemonsets")).map(({ spec }) => spec),
            settings: (await listed(lab, "-n", "kube-system", "configmaps", "coredns", "flannel", "kube-proxy")).map(
                ({ data }) => data,
            ),
        });
        const before = await state();
        lab.configure((cluster) => ({ ...cluster, etcd: { ...cluster.etcd, quotaBackendBytes: QUOTA } }));
        await stage(lab, "current");
        assert.deepEqual(await state(), before);
        for (const edit of EDITS) assert.ok(await isThere(edit), `${edit.name} has lost its edit`);
    });

    let printed = "";

    it("applies the release and the staged fields in drains, and fails no request", async () => {
        await keepFull(lab, "w1");
        const { status, stdout, stderr } = await lab.quorate(
            "upgrade",
            "--no-snapshot",
            ...ROUTE,
            ...underLoad(RATE.light),
        );
        printed = stdout + stderr;
        assert.equal(status, 0, printed);
        console.log(`      ${countedText(lab)}`);
        assert.equal(countedInRun(lab).failed, 0);
        for (const host of [...CONTROL_PLANES, ...WORKERS]) assert.equal(await releaseOf(lab, host), "current");
        for (const node of WORKERS) assert.deepEqual(await drainFields(node), ["400m", "static"], node);
        assert.match(await lab.on("cp2", "pgrep -af '^etcd '"), new RegExp(`quota-backend-bytes=${QUOTA}`));
        // A pod that a restarted kubelet rejects stays as Failed; an evicted one is deleted.
        await fillerReady(lab);
        const killed = (await pods()).filter((pod) => /^(filler|web)-/.test(pod) && !pod.endsWith(" Running 0"));
        assert.deepEqual(killed, []);
        await healthy(lab);
    });

    it("has kept each edit, or has saved it and named the copy", async () => {
        const copies = new Set(printed.match(/\/var\/lib\/quorate\/edits\/[\w./-]*\w/g));
        const lost: string[] = [];
        for (const edit of EDITS) {
            if (await isThere(edit)) continue;
            const read = `cat /dev/null ${[...copies].join(" ")} 2>/dev/null || true`;
            const saved = await Promise.all(edit.hosts.map((host) => lab.on(host, read)));
            if (!saved.some((text) => edit.trace.test(text))) lost.push(edit.name);
        }
        assert.deepEqual(lost, [], printed);
    });
});
