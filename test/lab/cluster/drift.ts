import assert from "node:assert/strict";
import { type ClusterLab, untilPrinted } from "../clusterLab";
import { applied } from "../preparedCluster";
import { countedText, RATE, underLoad } from "../probing";
import { succeeds } from "./hardened";
import { healthy } from "./healthy";
import { assertNoDrift } from "./traces";

const KUBECTL = "kubectl --kubeconfig /etc/kubernetes/admin.conf";
const MANIFESTS = "/etc/kubernetes/manifests";

/** Drift cases: the host, a manual change, and the expected output of `quorate diff`. */
const CHANGES: readonly (readonly [string, string, RegExp])[] = [
    ["lb1", "echo '# tuned' >>/etc/haproxy/haproxy.cfg", /^lb1 file \/etc\/haproxy\/haproxy.cfg was edited -# tuned/],
    ["lb1", "apt-mark unhold haproxy", /^lb1 package haproxy is not held/],
    ["lb2", "systemctl stop keepalived", /^lb2 unit keepalived.service is inactive/],
    ["lb2", "sysctl net.ipv4.ip_local_port_range='20000 30000'", /^lb2 sysctl \S+port_range is 20000 30000/],
    ["w1", "echo '# tuned' >>/etc/containerd/config.toml", /^w1 file \/etc\/containerd\/config.toml was edited/],
    ["w1", "rm /etc/apt/apt.conf.d/*quorate*", /^w1 file \/etc\/apt\/\S+ is missing/],
    ["w2", "chmod 0666 /etc/sysctl.d/*quorate*", /^w2 file \/etc\/sysctl.d\/\S+ has mode 666/],
    ["w2", "dpkg --remove ethtool", /^w2 package ethtool is not installed/],
    ["w3", "systemctl disable kubelet", /^w3 unit kubelet.service is disabled/],
    [
        "cp2",
        `sed -i '/- kube-scheduler$/a\\    - --v=3' ${MANIFESTS}/kube-scheduler.yaml`,
        /^cp2 manifest \S+scheduler.yaml was edited -.*--v=3/,
    ],
    [
        "cp3",
        `sed -i '/- kube-apiserver$/a\\    - --v=1' ${MANIFESTS}/kube-apiserver.yaml`,
        /^cp3 manifest \S+apiserver.yaml was edited -.*--v=1/,
    ],
    ["cp1", `${KUBECTL} -n kube-system delete service kube-dns`, / object Service kube-system\/kube-dns is missing/],
    [
        "cp1",
        `${KUBECTL} -n kube-system scale deployment coredns --replicas=3`,
        / object Deployment kube-system\/coredns was edited -.*replicas: 3/,
    ],
    ["cp1", `${KUBECTL} label node w1 disk-`, / object Node w1 was edited .*\+ +disk: fast/],
    ["cp1", `${KUBECTL} taint node w2 spare-`, / taint w2 lacks the taint spare=yes:PreferNoSchedule/],
];

/**
 * Manual edits that stop the API: a description, the hosts, the edit, and a command that fails once the edit has
 * taken effect.
 */
const OUTAGES = [
    [
        "both HAProxy configurations",
        ["lb1", "lb2"],
        "echo 'no-such-keyword' >>/etc/haproxy/haproxy.cfg && systemctl stop haproxy",
        "systemctl is-active haproxy",
    ],
    [
        "every API server's manifest",
        ["cp1", "cp2", "cp3"],
        `sed -i '/- kube-apiserver$/a\\    - --no-such-flag' ${MANIFESTS}/kube-apiserver.yaml`,
        "curl -sk --max-time 2 https://127.0.0.1:6443/readyz",
    ],
] as const;

/** For a default cluster with application pods on w2. Leaves it healthy, with a label and a soft taint on the workers. */
export function driftCases(lab: ClusterLab): void {
    it("is empty on a new cluster, and after a change of its configuration", async () => {
        await assertNoDrift(lab);
        const taints = [{ key: "spare", value: "yes", effect: "PreferNoSchedule" }];
        lab.configure((cluster) => ({ ...cluster, pools: [{ name: "default", labels: { disk: "fast" }, taints }] }));
        await applied(lab);
        await assertNoDrift(lab);
    });

    it(`shows each of ${CHANGES.length} changes made by hand, and nothing else`, async () => {
        for (const [host, command] of CHANGES) await lab.on(host, command);
        // The approver restarts with its API server.
        const ready = "curl -sk https://127.0.0.1:6443/readyz && systemctl is-active quorate-approver";
        const checkEditedApiServer = () => lab.login("root", "cp3", `pgrep -f '^kube-apiserver --v=1' && ${ready}`);
        await untilPrinted("the edited API server to be ready", 120_000, checkEditedApiServer, /^okactive$/m);
        const { status, stdout, stderr } = await lab.quorate("diff", "-o", "json");
        assert.equal(status, 3, stderr);
        const lines = JSON.parse(stdout).drift.map((d) => [d.host, d.kind, d.name, d.summary, ...d.changes].join(" "));
        for (const [, , shown] of CHANGES)
            assert.ok(
                lines.some((line) => shown.test(line)),
                `${shown}:\n${lines.join("\n")}`,
            );
        assert.equal(lines.length, CHANGES.length, lines.join("\n"));
        assert.match((await lab.quorate("status")).stdout, /PROBLEM DNS: no control plane can resolve/);
    });

    it("is shown and repaired on the named hosts alone", async () => {
        const drift = async (...hosts) => JSON.parse((await lab.quorate("diff", ...hosts, "-o", "json")).stdout).drift;
        const before = await drift();
        const [ofW3, rest] = [true, false].map((isW3) => before.filter(({ host }) => (host === "w3") === isW3));
        assert.deepEqual(await drift("w3", "cp1"), ofW3);
        await succeeds(lab.quorate("reconcile", "w3", "cp1", "--no-probe"));
        assert.deepEqual(await drift(), rest);
    });

    it("is repaired by quorate reconcile without a failed request", async () => {
        const { status, stdout, stderr } = await lab.quorate("reconcile", ...underLoad(RATE.light));
        assert.equal(status, 0, stderr + stdout);
        assert.deepEqual(
            [...new Set((stdout + stderr).match(/take \w+ out of API rotation/g))],
            ["take cp3 out of API rotation"],
        );
        console.log(`      ${countedText(lab)}`);
        await assertNoDrift(lab);
        await healthy(lab);
        assert.doesNotMatch(await lab.on("cp3", "pgrep -af '^kube-apiserver '"), /--v=1/);
    });

    for (const [what, hosts, edit, observe] of OUTAGES)
        it(`is repaired over SSH after an edit of ${what} has stopped the API`, async () => {
            await Promise.all(hosts.map((host) => lab.on(host, edit)));
            for (const host of hosts) {
                const state = () => lab.login("root", host, `${observe} >/dev/null || echo down`);
                await untilPrinted(`${host} to stop serving`, 180_000, state, /down/);
            }
            const { status, stdout, stderr } = await lab.quorate("reconcile");
            assert.equal(status, 0, stderr + stdout);
            const copies = [...(stdout + stderr).matchAll(/warning: (\w+): a reverted edit is saved as/g)];
            assert.deepEqual([...new Set(copies.map(([, host]) => host))], hosts);
            await healthy(lab);
            await assertNoDrift(lab);
        });

    it("returns a server to its load balancer, as quorate status advises", async () => {
        await lab.on("lb2", "sed -i '/server cp2 /d' /etc/haproxy/haproxy.cfg && systemctl reload haproxy");
        assert.match((await lab.quorate("status")).stdout, /has no server k8s-api\/cp2[^]*quorate\s+reconcile/);
        await succeeds(lab.quorate("reconcile", "--no-probe"));
        await healthy(lab);
    });

    it("restores a deleted Node's labels, taints and pod network, as quorate status advises", async () => {
        await lab.on("cp1", `${KUBECTL} delete node w2`);
        assert.match((await lab.quorate("status")).stdout, /no such node[^]*restart\s+kubelet[^]*quorate\s+reconcile/);
        await lab.on("w2", "systemctl restart kubelet");
        await untilPrinted("w2 to register", 60_000, () => lab.kubectl("get", "node", "w2"), / Ready /);
        assert.match((await lab.quorate("status")).stdout, /w2: its pod network is broken[^]*quorate\s+reconcile/);
        const [{ subject, next }] = JSON.parse((await lab.quorate("doctor", "-o", "json")).stdout).findings;
        assert.match(`${subject}: ${next}`, /^node w2: run `quorate reconcile --outputs \S+ --identity \S+`$/);
        await succeeds(lab.quorate("reconcile", "--no-probe"));
        await healthy(lab);
        await untilPrinted("doctor to find nothing", 120_000, () => lab.quorate("doctor"), /./);
        const pods = `${KUBECTL} get pods -l app.kubernetes.io/name=web --field-selector spec.nodeName=w2 -o 'jsonpath={range .items[*]}{.status.podIP}:{..containerPort}/hostname {end}'`;
        const fromOtherNode = () => lab.login("root", "cp1", `curl -sS --fail-early --max-time 2 $(${pods})`);
        await untilPrinted("the pods on w2 to respond", 60_000, fromOtherNode, /^web-/);
        await assertNoDrift(lab);
    });

    it("restores the deleted Node of an ingress host", async () => {
        await lab.on("cp1", `${KUBECTL} delete node cp2`);
        await lab.on("cp2", "systemctl restart kubelet");
        await untilPrinted("cp2 to register", 60_000, () => lab.kubectl("get", "node", "cp2"), / Ready /);
        const servers = () => lab.login("root", "lb1", "echo 'show stat' | socat - /run/haproxy/admin.sock");
        await untilPrinted("its ingress to stop", 120_000, servers, /^ingress-http,cp2,.*,DOWN,/m);
        await succeeds(lab.quorate("reconcile", "--no-probe"));
        await healthy(lab);
        await assertNoDrift(lab);
        await untilPrinted("doctor to find nothing", 120_000, () => lab.quorate("doctor"), /./);
    });

    it("fails pulumi up while HAProxy cannot bind a new port, and succeeds once it can", async () => {
        await lab.on("lb1", "systemd-run --unit squatter socat TCP-LISTEN:8099,fork /dev/null");
        const ingress = (c) => [...c.endpoint.ingress, { name: "taken", port: 8099 }];
        lab.configure((c) => ({ ...c, endpoint: { ...c.endpoint, ingress: ingress(c) } }));
        const { status, stdout, stderr } = await lab.pulumi("up", "--yes", "--skip-preview");
        assert.notEqual(status, 0);
        assert.match(stdout + stderr, /lb1: .*HAProxy did not load its new configuration.*8099/);
        assert.doesNotMatch(await lab.on("lb1", "cat /etc/haproxy/haproxy.cfg"), /8099/);
        await lab.on("lb1", "systemctl stop squatter");
        await applied(lab);
        assert.match(await lab.on("lb1", "ss -Hltnp sport = 8099"), /haproxy/);
        lab.configure((c) => ({ ...c, endpoint: { ...c.endpoint, ingress: c.endpoint.ingress.slice(0, -1) } }));
        await applied(lab);
        await healthy(lab);
    });
}
