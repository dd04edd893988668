import { UNKNOWN } from "../../../../policies/graph/value";
import { apiReadiness } from "../../../../policies/rules/apiReadiness";
import { nodePatience } from "../../../../policies/rules/nodePatience";
import { oddEtcd } from "../../../../policies/rules/oddEtcd";
import { shutdownOutlastsChecks } from "../../../../policies/rules/shutdownOutlastsChecks";
import { twoLoadBalancers } from "../../../../policies/rules/twoLoadBalancers";
import { assertFindings, command, file, haproxy, kubeadm } from "../sample";

const members = (count: number) => Array.from({ length: count }, (_, index) => `cp${index + 1}`);
const bootstrapCommand = (name: string, count: number) =>
    command(name, { create: kubeadm({ members: members(count) }) });

describe("odd-etcd", () => {
    it("finds an even number of members once per cluster, however many hosts get the list", () => {
        assertFindings(
            oddEtcd,
            [bootstrapCommand("cp1", 4), bootstrapCommand("cp2", 4)],
            [
                /cp1: bootstraps etcd with 4 members \(cp1, cp2, cp3, cp4\), an even number.*no more failures than 3; write 3 or 5/,
            ],
        );
        assertFindings(oddEtcd, [bootstrapCommand("cp1", 2)], [/write 3$/]);
    });

    it("finds too few and too many members", () => {
        assertFindings(oddEtcd, [bootstrapCommand("cp1", 1)], [/with 1 member .*expected an odd number from 3 to 7/]);
        assertFindings(oddEtcd, [bootstrapCommand("cp1", 9)], [/with 9 members .*from 3 to 7/]);
        assertFindings(oddEtcd, [bootstrapCommand("cp1", 1)], [], { minimum: 1 });
    });

    it("reads flags, variables and standard input", () => {
        const list = "cp1=http://10.0.0.1:2380,cp2=http://10.0.0.2:2380";
        for (const text of [`etcd --initial-cluster ${list}`, `ETCD_INITIAL_CLUSTER="${list}"`, `x=${list}`]) {
            assertFindings(oddEtcd, [command("cp1", { stdin: text })], [/with 2 members/]);
        }
    });

    it("accepts 3, 5 and 7, other addresses, and members that join one by one", () => {
        const fine = [
            ...[3, 5, 7].map((count) => kubeadm({ members: members(count) })),
            "etcdctl member add cp4 --peer-urls=https://10.0.0.4:2380",
            "ETCD_LISTEN_PEER_URLS=https://10.0.0.4:2380",
            "https_proxy=http://proxy:3128 other=https://10.0.0.4:23800",
            `${kubeadm({ members: members(4) })}      - name: initial-cluster-state\n        value: existing`,
        ];
        assertFindings(
            oddEtcd,
            [...fine, UNKNOWN].map((create, index) => command(`cp${index}`, { create })),
            [],
        );
    });
});

describe("two-load-balancers", () => {
    it("finds a single host, whatever the number of steps on it", () => {
        const twice = [command("lb1", { create: haproxy() }), command("lb1", { stdin: haproxy() })];
        assertFindings(twoLoadBalancers, twice, [/lb1: puts the API servers behind HAProxy on 1 host; expected 2/]);
    });

    it("accepts two hosts, as many as configured, and a stack without load balancers", () => {
        const two = [file("lb1", haproxy()), command("lb2", { create: haproxy() })];
        assertFindings(twoLoadBalancers, two, []);
        assertFindings(twoLoadBalancers, two, [/on 2 hosts; expected 3/], { minimum: 3 });
        assertFindings(twoLoadBalancers, [command("w1", { create: "true" })], []);
    });

    it("does not count a node-local load balancer", () => {
        const local = `frontend k8s-api\n    bind 127.0.0.1:7443\n    default_backend k8s-api\n${haproxy()}`;
        const one = file("lb1", haproxy());
        assertFindings(twoLoadBalancers, [file("w1", local), one, file("w2", local)], [/lb1: .* on 1 host;/]);
        assertFindings(twoLoadBalancers, [file("w1", local)], []);
        const both = local.replace("default_", "bind 192.0.2.31:6443\n    default_");
        assertFindings(twoLoadBalancers, [file("w1", both), one], []);
    });

    it("waits for texts that are not known yet", () => {
        assertFindings(twoLoadBalancers, [file("lb1", haproxy()), command("lb2", { create: UNKNOWN })], []);
    });

    it("leaves backends of other services alone", () => {
        assertFindings(twoLoadBalancers, [file("lb1", "backend web\n    server a 192.0.2.1:80 check\n")], []);
    });
});

describe("api-readiness-check", () => {
    const stackWithCheck = (options: Parameters<typeof haproxy>[0]) => [file("lb1", haproxy(options))];

    it("finds other paths, plain connections, and no check at all", () => {
        assertFindings(apiReadiness, stackWithCheck({ path: "/healthz" }), [
            /k8s-api checks \/healthz, which still passes/,
        ]);
        assertFindings(apiReadiness, stackWithCheck({ path: "" }), [/checks with a TCP connection only/]);
        assertFindings(apiReadiness, stackWithCheck({ check: "inter 1s" }), [/does not check cp1, cp2/]);
    });

    it("accepts /readyz, in the old and the new way of writing it", () => {
        assertFindings(apiReadiness, stackWithCheck({ path: "/readyz?verbose" }), []);
        const sent = "option httpchk\n    http-check send meth GET uri /readyz";
        assertFindings(apiReadiness, [file("lb1", haproxy().replace("option httpchk GET /readyz", sent))], []);
    });
});

describe("shutdown-outlasts-checks", () => {
    const stack = (delay: string, check?: string) => [
        file("lb1", haproxy(check === undefined ? {} : { check })),
        command("cp1", { create: kubeadm({ delay }) }),
    ];

    it("finds a delay that is as long as the checks take, or none", () => {
        assertFindings(shutdownOutlastsChecks, stack("4s"), [
            /cp1: shutdown-delay-duration is 4s; HAProxy backend k8s-api needs 4s to detect.*Write more than 4s/,
        ]);
        assertFindings(shutdownOutlastsChecks, stack(""), [/shutdown-delay-duration is 0s/]);
    });

    it("counts HAProxy's own interval and number of failures where they are left out", () => {
        assertFindings(shutdownOutlastsChecks, stack("9s", "check"), [/needs 9s/]);
        assertFindings(shutdownOutlastsChecks, stack("10s", "check"), []);
    });

    it("accepts a longer delay, and requires the configured margin", () => {
        assertFindings(shutdownOutlastsChecks, stack("5s"), []);
        assertFindings(shutdownOutlastsChecks, stack("5s"), [/Write more than 6s/], { marginSeconds: 2 });
    });

    it("reads flags of a manifest", () => {
        const manifest = "- kube-apiserver\n- --shutdown-delay-duration=3s\n- --etcd-servers=https://127.0.0.1:2379";
        assertFindings(
            shutdownOutlastsChecks,
            [file("lb1", haproxy()), command("cp1", { create: manifest })],
            [/shutdown-delay-duration is 3s/],
        );
    });

    it("ignores a host where kubeadm only creates certificates", () => {
        const member = `kubeadm init phase certs etcd-server --config - <<END\n${kubeadm({ delay: "" })}END`;
        assertFindings(shutdownOutlastsChecks, [file("lb1", haproxy()), command("e1", { create: member })], []);
    });

    it("distinguishes a script that reads the manifest from one that writes it", () => {
        const path = "/etc/kubernetes/manifests/kube-apiserver.yaml";
        const stackRunning = (create) => [file("lb1", haproxy()), command("cp1", { create })];
        assertFindings(shutdownOutlastsChecks, stackRunning(`cat ${path} | grep -- --etcd-servers`), []);
        assertFindings(
            shutdownOutlastsChecks,
            stackRunning(`cat >${path} <<END\n- kube-apiserver\n- --etcd-servers=https://127.0.0.1:2379\nEND`),
            [/shutdown-delay-duration is 0s/],
        );
    });

    it("reports nothing without a load balancer, or for intervals that cannot be parsed", () => {
        assertFindings(shutdownOutlastsChecks, stack("1s").slice(1), []);
        assertFindings(shutdownOutlastsChecks, stack("1s", "check inter $INTERVAL fall 2"), []);
    });
});

describe("node-patience", () => {
    const manager = (grace: string) =>
        command("cp1", { create: `kube-controller-manager --node-monitor-grace-period=${grace}` });
    const kubelet = (silence: number, answer: number) =>
        command("w1", {
            stdin: `Environment=HTTP2_READ_IDLE_TIMEOUT_SECONDS=${silence} HTTP2_PING_TIMEOUT_SECONDS="${answer}"`,
        });

    it("finds a node that is declared dead while its kubelet may still hold a dead connection", () => {
        assertFindings(
            nodePatience,
            [manager("45s")],
            [/cp1: node-monitor-grace-period is 45s; kubelets keep a dead connection for 45s\. Write more than 45s/],
        );
        assertFindings(nodePatience, [manager("20s"), kubelet(15, 5)], [/is 20s; .* for 20s/]);
        assertFindings(nodePatience, [manager("20s"), kubelet(8, 4), kubelet(30, 15)], [/for 45s/]);
    });

    it("accepts a longer grace period, faster kubelets, and a cluster that sets neither", () => {
        assertFindings(nodePatience, [manager("46s")], []);
        assertFindings(nodePatience, [manager("20s"), kubelet(8, 4)], []);
        assertFindings(nodePatience, [command("cp1", { create: "kube-controller-manager" })], []);
    });
});
