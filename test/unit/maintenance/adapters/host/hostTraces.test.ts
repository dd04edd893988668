import assert from "node:assert/strict";
import { openHostTeardown } from "../../../../../maintenance/adapters/host/hostTeardown";
import { DetachedHost } from "../../../../fakes/detachedHost";
import { LeaveCluster } from "../../../../fakes/leaveCluster";
import { bashHost } from "../../../steps/bashHost";
import { bashRemote } from "../bashRemote";

const MARK = "/var/lib/quorate/owner";
const CLUSTER = { name: "sample", foundingId: "0f1e" };
const RESET = "/usr/local/lib/quorate/reset";

describe("quorate leave on a host", () => {
    const host = bashHost();
    const remote = bashRemote(host);
    const w3 = new LeaveCluster().host("w3");
    const teardown = () => openHostTeardown(new DetachedHost(remote));

    it("finds nothing on a clean host", async () => {
        assert.deepEqual(await teardown().storedState(w3), {
            mark: undefined,
            caHash: "",
            servers: [],
            joinedAs: [],
            isFormed: false,
            found: [],
        });
    });

    it("finds the marker, the CA's hash in kubeadm's notation, and the installed parts", async () => {
        host().write(MARK, "cluster=sample\nhost=w3\nfounding=0f\n");
        host().write("/etc/kubernetes/kubelet.conf", "");
        host().write("/etc/kubernetes/pki/x", "");
        const at = host().at("/etc/kubernetes/pki/ca.crt");
        host().run(
            `openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=kubernetes -keyout /dev/null -out ${at} 2>/dev/null`,
        );
        const { mark, caHash, found } = await teardown().storedState(w3);
        assert.deepEqual(mark, { cluster: "sample", host: "w3", founding: "0f" });
        assert.match(caHash, /^sha256:[0-9a-f]{64}$/);
        assert.deepEqual(found, ["/etc/kubernetes/kubelet.conf"]);
    });

    it("finds a load balancer's backend servers", async () => {
        host().write(
            "/etc/haproxy/quorate/haproxy.cfg",
            "backend k8s-api\n    server cp1 10.89.0.21:6443\nbackend ingress\n    server cp1 10.89.0.21:80\n",
        );
        const { servers, found } = await teardown().storedState(w3);
        assert.deepEqual([servers, found], [["10.89.0.21"], ["/etc/haproxy/quorate/haproxy.cfg"]]);
    });

    const joined: readonly (readonly [files: readonly string[], as: readonly string[]])[] = [
        [["quorate/member"], ["control-plane"]],
        [["quorate/formed"], ["control-plane"]],
        [["quorate/join.yaml", "kubelet.conf"], ["worker"]],
        [["quorate/join.yaml"], []],
        [["kubelet.conf", "pki/ca.key"], []],
    ];
    for (const [files, as] of joined) {
        it(`finds the roles that quorate gave it, by ${files.join(" and ")}: ${as.join(", ") || "not at all"}`, async () => {
            for (const name of files) host().write(`/etc/kubernetes/${name}`, "");
            assert.deepEqual((await teardown().storedState(w3)).joinedAs, as);
        });
    }

    it("finds a bootstrapped cluster once its administrators have their permissions", async () => {
        host().write("/etc/kubernetes/quorate/member", "");
        assert.equal((await teardown().storedState(w3)).isFormed, false);
        host().write("/etc/kubernetes/quorate/formed", "");
        assert.equal((await teardown().storedState(w3)).isFormed, true);
    });

    const OLD_RESET = `#!/bin/bash\nrm -rf /etc/kubernetes\n`;
    const oldReset = () => host().write(RESET, OLD_RESET.replace("/etc", host().at("/etc")), 0o755);

    it("does not run an older reset, which ignores markers, without evidence that the host is quorate's", async () => {
        oldReset();
        host().write("/etc/kubernetes/kubelet.conf", "");
        for (const cluster of [CLUSTER, undefined])
            await assert.rejects(
                teardown().reset(w3, cluster),
                /\/usr\/local\/lib\/quorate\/reset .* that checks no ownership marker, and the host has none/,
            );
        assert.ok(host().exists("/etc/kubernetes/kubelet.conf"));
    });

    it("does not run such a reset for a cluster that uses markers, even on a former member", async () => {
        oldReset();
        host().write("/etc/kubernetes/quorate/member", "");
        await assert.rejects(teardown().reset(w3, CLUSTER), /that checks no ownership marker/);
        assert.ok(host().exists("/etc/kubernetes/quorate/member"));
    });

    for (const path of ["/etc/kubernetes/quorate/member", "/etc/haproxy/quorate/haproxy.cfg"]) {
        it(`runs an earlier version's reset for a request of that version, by ${path}`, async () => {
            host().write("/etc/kubernetes/x", "");
            host().write(path, "");
            oldReset();
            await teardown().reset(w3, undefined);
            assert.equal(host().exists("/etc/kubernetes"), false);
        });
    }

    it("runs the host's own reset script for the requesting cluster", async () => {
        host().write(MARK, "cluster=sample\n");
        host().write(RESET, `#!/bin/bash\necho "$*" >${host().at("/run/asked")}\n`, 0o755);
        await teardown().reset(w3, CLUSTER);
        assert.equal(host().read("/run/asked"), "sample 0f1e\n");
        host().write(RESET, "#!/bin/bash\necho 'w3: not clean, this is left: /var/lib/etcd' >&2\nexit 1\n", 0o755);
        await assert.rejects(teardown().reset(w3, CLUSTER), /not clean, this is left: \/var\/lib\/etcd/);
    });

    it("removes only the marker if nothing else was installed, or a reset stopped just before that", async () => {
        host().write(MARK, "cluster=sample\n");
        await teardown().reset(w3, CLUSTER);
        assert.equal(host().exists("/var/lib/quorate"), false);
    });

    it("fails, naming what is left, if the reset script is gone", async () => {
        host().write(MARK, "cluster=sample\n");
        host().write("/etc/kubernetes/pki/ca.key", "key");
        host().write("/var/lib/etcd/member/db", "data");
        await assert.rejects(
            teardown().reset(w3, CLUSTER),
            /there is no \/usr\/local\/lib\/quorate\/reset, so these remain: \/etc\/kubernetes\/pki\/ca\.key \/var\/lib\/etcd\/member; reinstall/,
        );
        assert.ok(host().exists(MARK));
    });
});
