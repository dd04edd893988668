import assert from "node:assert/strict";
import { bashHost } from "../bashHost";
import { KILL_TIMEOUT_MS, assertSameStateAfterKills } from "../killedAtEachLine";
import { FOUNDING, MARK, accept, acceptText, makeAcceptable, assertRefused } from "./acceptableHost";

const OURS = `cluster=sample\nhost=w1\nfounding=${FOUNDING}\n`;
const OLD_BALANCER = "backend k8s-api\n    default-server check\n    server cp1 10.89.0.21:6443\n";
const certificate = (host: { run(text: string): { stdout: string } }, at: string) =>
    host.run(
        `openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=kubernetes -days 1 -keyout /dev/null -out ${at} 2>/dev/null
         openssl x509 -in ${at} -noout -pubkey | openssl pkey -pubin -outform DER | sha256sum | cut -d' ' -f1`,
    );

describe("a host that passes the preflight checks", () => {
    const host = bashHost();

    for (const name of ["w1", "cp2", "lb1"]) {
        it(`is accepted: ${name} gets the ownership marker, and nothing else`, () => {
            makeAcceptable(host());
            const before = new Set(host().tree().keys());
            const { code, stdout, stderr } = accept(host(), { name });
            assert.equal(code, 0, stderr);
            assert.equal(stdout, host().read(MARK));
            assert.equal(host().read(MARK), `cluster=sample\nhost=${name}\nfounding=${FOUNDING}\n`);
            assert.equal(host().mode(MARK), "0644");
            const added = [...host().tree().keys()].filter((path) => !before.has(path) && path !== "/calls");
            assert.deepEqual(added.sort(), ["/run/quorate.lock", "/var/lib/quorate", MARK]);
        });
    }

    it("may already have the operator's secret files for the API server", () => {
        makeAcceptable(host());
        host().write("/etc/kubernetes/pki/extra/webhook.key", "x");
        assert.equal(accept(host()).stdout, OURS);
    });

    it("is not checked again once it has the marker, whatever has changed", () => {
        makeAcceptable(host(), { uname: "echo 4.18.0", ss: "echo 'LISTEN 0 128 *:10250 *:*'" });
        host().write(MARK, OURS);
        host().write("/etc/kubernetes/kubelet.conf", "");
        const { code, stdout, stderr } = accept(host());
        assert.equal(code, 0, stderr);
        assert.equal(stdout, OURS);
    });

    it("is accepted by a rerun, wherever the step was killed @simulation", function () {
        this.timeout(KILL_TIMEOUT_MS);
        makeAcceptable(host());
        assertSameStateAfterKills(host(), acceptText(), { ignore: /^\/run/ });
    });
});

describe("a host that is already in use @slow", () => {
    const host = bashHost();

    it("is refused with all findings together, and stays byte for byte as it was", () => {
        makeAcceptable(host(), {
            ps: "echo containerd-shim; echo containerd-shim; echo dockerd",
            ss: `echo 'LISTEN 0 128 127.0.0.1:10248 0.0.0.0:* users:(("kubelet",pid=7,fd=3))'
                 echo 'LISTEN 0 128 *:10250 *:* users:(("kubelet",pid=7,fd=4))'
                 echo 'LISTEN 0 128 [::]:10250 [::]:* users:(("kubelet",pid=7,fd=5))'`,
        });
        host().write("/etc/kubernetes/kubelet.conf", "clusters:\n- cluster:\n    server: https://10.1.1.1:6443\n");
        host().write("/etc/kubernetes/manifests/etcd.yaml", "x");
        host().write("/etc/kubernetes/manifests/kube-apiserver.yaml", "x");
        host().write("/etc/kubernetes/pki/ca.key", "x");
        host().write("/etc/kubernetes/pki/ca.crt", "x");
        host().write("/var/lib/etcd/member/snap/db", "data");
        host().write("/etc/cni/net.d/10-flannel.conflist", "{}");
        assertRefused(host(), [
            /kubelet\.conf exists: the host is a node of a cluster at https:\/\/10\.1\.1\.1:6443/,
            /manifests contains etcd\.yaml kube-apiserver\.yaml/,
            /pki contains ca\.key ca\.crt/,
            /\/var\/lib\/etcd\/member exists: it is the data of another etcd/,
            /net\.d contains 10-flannel\.conflist/,
            /containerd-shim \(2\), dockerd \(1\)/,
            /port 10248 is in use by kubelet/,
            /port 10250 is in use by kubelet/,
        ]);
    });

    const single: readonly (readonly [what: string, path: string, finding: RegExp])[] = [
        ["a node", "/etc/kubernetes/kubelet.conf", /kubelet\.conf/],
        ["a static pod", "/etc/kubernetes/manifests/app.yaml", /app\.yaml/],
        ["a CA's key", "/etc/kubernetes/pki/ca.key", /ca\.key/],
        ["a CA", "/etc/kubernetes/pki/ca.crt", /ca\.crt/],
        ["data of etcd", "/var/lib/etcd/member/wal/0.wal", /\/var\/lib\/etcd\/member/],
        ["a pod network", "/etc/cni/net.d/87-podman.conf", /87-podman\.conf/],
    ];
    for (const [index, [what, path, finding]] of single.entries()) {
        const name = ["cp1", "lb1", "w1"][index % 3] ?? "";
        it(`is refused for ${what} alone, offered as ${name}`, () => {
            makeAcceptable(host()).write(path, "theirs");
            assertRefused(host(), [finding], { name });
        });
    }

    it("is refused with the data of etcd behind a link", () => {
        makeAcceptable(host()).write("/var/data/etcd/member/snap/db", "data");
        host().run(`ln -s ${host().at("/var/data/etcd")} ${host().at("/var/lib/etcd")}`);
        assertRefused(host(), [/\/var\/data\/etcd\/member exists/], { name: "cp1" });
    });

    it("is refused if a cluster directory is a link to other files", () => {
        makeAcceptable(host()).write("/var/data/photos/1.jpg", "x");
        host().run(`ln -s ${host().at("/var/data")} ${host().at("/var/lib/kubelet")}`);
        assertRefused(host(), [/\/var\/lib\/kubelet is a link to \/var\/data, which contains photos: the directory/]);
    });

    const emptied: readonly (readonly [what: string, path: string, finding: RegExp])[] = [
        ["etcd's folder", "/var/lib/etcd/backup/db", /\/var\/lib\/etcd contains backup: /],
        ["kubelet's folder", "/var/lib/kubelet/.theirs", /\/var\/lib\/kubelet contains \.theirs: /],
        [
            "a kubelet directory that is named like etcd's",
            "/var/lib/kubelet/member/x",
            /\/var\/lib\/kubelet contains member: /,
        ],
        [
            "the Kubernetes directory",
            "/etc/kubernetes/theirs/admin.conf",
            /\/etc\/kubernetes contains theirs\/admin\.conf: /,
        ],
        ["the PKI directory", "/etc/kubernetes/pki/sa.key", /\/etc\/kubernetes contains pki\/sa\.key: /],
        [
            "a hidden file among manifests",
            "/etc/kubernetes/manifests/.x",
            /\/etc\/kubernetes contains manifests\/\.x: /,
        ],
    ];
    for (const [index, [what, path, finding]] of emptied.entries()) {
        const name = ["cp1", "lb1", "w1"][index % 3] ?? "";
        it(`is refused for anything that a reset would delete in ${what}, offered as ${name}`, () => {
            makeAcceptable(host()).write(path, "theirs");
            assertRefused(host(), [finding], { name });
        });
    }

    it("is refused for links below /etc/kubernetes, even dangling ones", () => {
        makeAcceptable(host()).write("/etc/kubernetes/pki/x", "");
        host().run(
            "rm /etc/kubernetes/pki/x; ln -s nowhere /etc/kubernetes/pki/x; ln -s nowhere /etc/kubernetes/kubelet.conf",
        );
        assertRefused(host(), [/\/etc\/kubernetes contains pki\/x: /, /kubelet\.conf exists/]);
    });

    it("lists the first three of many files, and reports that there are more", () => {
        makeAcceptable(host());
        for (const name of ["a", "b", "c", "d"]) host().write(`/var/lib/kubelet/${name}`, "x");
        assertRefused(host(), [/\/var\/lib\/kubelet contains (\w ){3}and more: /]);
    });

    it("may have empty directories, lost+found, and images prepared for containerd", () => {
        makeAcceptable(host()).write("/var/lib/containerd/io.containerd.content.v1.content/blobs/x", "x");
        host().run("mkdir -p /var/lib/etcd/lost+found /var/lib/kubelet/lost+found /etc/kubernetes/manifests");
        const { code, stderr } = accept(host());
        assert.equal(code, 0, stderr);
    });

    it("may have quorate's pod network from an interrupted run", () => {
        makeAcceptable(host()).write("/etc/cni/net.d/10-quorate.conflist", "{}");
        assert.equal(accept(host()).code, 0);
    });

    const listeners: Readonly<Record<string, readonly number[]>> = {
        cp1: [6443, 2379, 2380, 2381, 10250, 10248, 10257, 10259, 10249, 10256, 80, 443],
        w1: [10250, 10248, 10249, 10256],
        lb1: [8404, 6443, 80, 443],
    };
    for (const [name, ports] of Object.entries(listeners)) {
        it(`is refused for every port that ${name} needs and another process has, ${ports.join(", ")}`, () => {
            const lines = ports.map((port) => `echo 'LISTEN 0 128 *:${port} *:* users:(("nginx",pid=7,fd=3))'`);
            makeAcceptable(host(), { ss: lines.join("\n") });
            const blockers = ports.map((port) => new RegExp(`port ${port} is in use by nginx`));
            assertRefused(host(), blockers, { name });
        });
    }

    it("is refused as a load balancer if an HAProxy listens on any port", () => {
        makeAcceptable(host(), {
            ss: `echo 'LISTEN 0 128 10.89.0.11:3306 0.0.0.0:* users:(("haproxy",pid=7,fd=3))'
                 echo 'LISTEN 0 128 [::]:3306 [::]:* users:(("haproxy",pid=7,fd=4))'
                 echo 'LISTEN 0 128 *:5432 *:* users:(("haproxy",pid=7,fd=5))'
                 echo 'LISTEN 0 128 *:22 *:* users:(("sshd",pid=8,fd=3))'`,
        });
        assertRefused(host(), [/HAProxy is already in use, on 3306 5432: its configuration would be replaced/], {
            name: "lb1",
        });
    });

    it("may have an HAProxy that runs and listens nowhere, as its package starts it", () => {
        makeAcceptable(host(), { ps: "echo haproxy; echo haproxy" });
        assert.equal(accept(host(), { name: "lb1" }).code, 0);
    });

    it("may have its owner's HAProxy if quorate installs none there", () => {
        makeAcceptable(host(), { ss: `echo 'LISTEN 0 128 *:3306 *:* users:(("haproxy",pid=7,fd=3))'` });
        assert.equal(accept(host(), { name: "w1" }).code, 0);
    });

    it("may listen on any other port", () => {
        makeAcceptable(host(), { ss: "echo 'LISTEN 0 128 *:110250 *:*'; echo 'LISTEN 0 128 0.0.0.0:22 0.0.0.0:*'" });
        assert.equal(accept(host()).code, 0);
    });
});

describe("the ownership marker of a host", () => {
    const host = bashHost();

    it("of another cluster is named", () => {
        makeAcceptable(host()).write(MARK, "cluster=prod\nhost=node7\nfounding=ffff\n");
        assertRefused(host(), [/belongs to cluster prod, as host node7/]);
    });

    it("of this cluster under another name is named, because the old host must be removed first", () => {
        makeAcceptable(host()).write(MARK, `cluster=sample\nhost=w2\nfounding=${FOUNDING}\n`);
        assertRefused(host(), [/in this cluster, as w2/]);
    });

    it("of another or earlier cluster of the same name is named, without first advising a reset", () => {
        makeAcceptable(host()).write(MARK, "cluster=sample\nhost=w1\nfounding=ffff\n");
        assertRefused(host(), [
            /another cluster named sample, or an earlier one .*only if that cluster is abandoned, run \/usr\/local\/lib\/quorate\/reset.*QUORATE_ADOPT=sample /,
        ]);
    });

    it("of this cluster is not enough for a host whose removal has passed its point of no return", () => {
        makeAcceptable(host()).write(MARK, `cluster=sample\nhost=w1\nfounding=${FOUNDING}\n`);
        host().write("/var/lib/quorate/removing", "");
        assertRefused(host(), [/its removal from the cluster was interrupted/]);
    });

    it("without a name is ignored", () => {
        makeAcceptable(host()).write(MARK, "");
        assertRefused(host(), [/owner names no cluster/]);
    });

    it("is written on a node that an earlier version created, when its CA is the recorded one", () => {
        makeAcceptable(host(), { ps: "echo kubelet" }).write("/etc/kubernetes/kubelet.conf", "");
        host().write("/etc/kubernetes/pki/x", "");
        const caHash = `sha256:${certificate(host(), host().at("/etc/kubernetes/pki/ca.crt")).stdout.trim()}`;
        const { code, stderr } = accept(host(), { recorded: { caHash, servers: [] } });
        assert.equal(code, 0, stderr);
        assert.equal(host().read(MARK), OURS);
    });

    it("is rewritten if the cluster ID differs but the node's CA is the recorded one", () => {
        makeAcceptable(host()).write(MARK, "cluster=sample\nhost=w1\nfounding=ffff\n");
        host().write("/etc/kubernetes/pki/x", "");
        const caHash = `sha256:${certificate(host(), host().at("/etc/kubernetes/pki/ca.crt")).stdout.trim()}`;
        assert.equal(accept(host(), { recorded: { caHash, servers: [] } }).code, 0);
        assert.equal(host().read(MARK), OURS);
    });

    it("is not written on a node with another CA than the recorded one", () => {
        makeAcceptable(host()).write("/etc/kubernetes/pki/x", "");
        certificate(host(), host().at("/etc/kubernetes/pki/ca.crt"));
        host().run("rm /etc/kubernetes/pki/x");
        assertRefused(host(), [/pki contains ca\.crt/], { recorded: { caHash: "sha256:0a", servers: [] } });
    });

    it("is written on a load balancer that an earlier version created, when it has the recorded servers", () => {
        makeAcceptable(host(), { ps: "echo keepalived", ss: "echo 'LISTEN 0 1 *:8404 *:*'" });
        host().write("/etc/haproxy/quorate/haproxy.cfg", OLD_BALANCER);
        const recorded = { caHash: "sha256:0a", servers: ["10.89.0.21:6443", "10.89.0.22:6443"] };
        assert.equal(accept(host(), { name: "lb1", recorded }).code, 0);
        assert.match(host().read(MARK), /^host=lb1$/m);
    });

    it("is not written on another cluster's load balancer", () => {
        makeAcceptable(host(), { ps: "echo keepalived", ss: "echo 'LISTEN 0 1 *:8404 *:*'" });
        host().write("/etc/haproxy/quorate/haproxy.cfg", OLD_BALANCER);
        const recorded = { caHash: "sha256:0a", servers: ["10.1.1.1:6443"] };
        assertRefused(host(), [/keepalived \(1\)/, /port 8404/], { name: "lb1", recorded });
    });
});
