import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { renderIdentity, renderPki } from "../../../../steps/controlPlane/controlPlaneScripts";
import { type BashHost, bashHost } from "../bashHost";
import { KILL_TIMEOUT_MS, assertSameStateAfterKills } from "../killedAtEachLine";
import { config, cp1, fakePki, fields, runPki } from "./fakePki";

/** The PKI step's output on the first control plane. */
function identity(host: BashHost): string {
    const { code, stdout, stderr } = runPki(host);
    assert.equal(code, 0, stderr);
    return stdout;
}

describe("the identity of a cluster @slow", () => {
    const host = bashHost();
    beforeEach(() => fakePki(host()));

    it("is printed with the initial members and all keys, and without a token", () => {
        const handed = fields(identity(host()));
        assert.deepEqual([...handed.keys()], ["founding", "etcd-token", "ca-hash", "identity"]);
        assert.match(handed.get("founding") ?? "", /^cp1=https:\/\/10\.89\.0\.21:2380,cp2=/);
        const archive = Buffer.from(handed.get("identity") ?? "", "base64");
        const names = execFileSync("tar", ["-tzf", "-"], { input: archive, encoding: "utf8" }).trimEnd().split("\n");
        assert.deepEqual(names.sort(), [
            "pki/ca.crt",
            "pki/ca.key",
            "pki/etcd/ca.crt",
            "pki/etcd/ca.key",
            "pki/front-proxy-ca.crt",
            "pki/front-proxy-ca.key",
            "pki/sa.key",
            "pki/sa.pub",
            "quorate/encryption.yaml",
        ]);
    });

    it("is printed after a rotation only for the generation that the hosts have, with the cross-certificate", () => {
        const run = (keyGeneration: number) => host().step(renderPki({ ...config, security: { keyGeneration } }, cp1));
        assert.match(run(1).stderr, /keys are of generation 0, but security.keyGeneration is 1; set it to 0/);
        host().fake(
            "openssl",
            'case "$*" in *-subject*) echo "subject=CN = kubernetes-generation-2" ;; pkey*) cat ;; esac',
        );
        host().write("/etc/kubernetes/pki/cross.pem", "cross\n");
        const refused = runPki(host());
        assert.deepEqual([refused.stdout, /keys are of generation 2.*set it to 2/.test(refused.stderr)], ["", true]);
        const handed = fields(run(2).stdout);
        assert.equal(handed.get("generation"), "2");
        assert.match(
            execFileSync("tar", ["-tzf", "-"], { input: Buffer.from(handed.get("identity"), "base64") }).toString(),
            /cross\.pem/,
        );
    });

    it("is not installed on a new host during a rotation", () => {
        identity(host());
        host().write("/etc/kubernetes/pki/ca.crt", "BEGIN CERTIFICATE\nBEGIN CERTIFICATE\n");
        assert.match(host().step(renderIdentity(), identity(host())).stderr, /cannot join during a key rotation/);
    });

    it("is created once, so an interrupted bootstrap finds it again", () => {
        assert.equal(identity(host()), identity(host()));
    });

    for (const phase of ["ca", "front-proxy-ca", "etcd-ca", "sa"]) {
        it(`is completed by the next run if the phase ${phase} stopped half-way`, () => {
            fakePki(host(), { broken: phase });
            assert.notEqual(runPki(host()).code, 0);
            const before = host().exists("/etc/kubernetes/pki/ca.crt") ? host().read("/etc/kubernetes/pki/ca.crt") : "";
            fakePki(host());
            const handed = fields(identity(host()));
            assert.notEqual(handed.get("identity"), undefined);
            if (before !== "") assert.equal(host().read("/etc/kubernetes/pki/ca.crt"), before);
            assert.equal(host().exists(`/etc/kubernetes/quorate/making-${phase}`), false);
        });
    }

    it("does not adopt half a key pair that it did not create", () => {
        host().write("/etc/kubernetes/pki/ca.crt", "somebody's\n");
        const { code, stderr } = runPki(host());
        assert.equal(code, 1);
        assert.match(stderr, /of \/etc\/kubernetes\/pki\/ca\.crt and \/etc\/kubernetes\/pki\/ca\.key is missing/);
        assert.equal(host().read("/etc/kubernetes/pki/ca.crt"), "somebody's\n");
    });

    it("is not recreated on a reinstalled host while another control plane serves the cluster", () => {
        // So many headers that curl cannot write them all in one call.
        const answer = 'printf "HTTP/2 401\\r\\nAudit-Id: 1\\r\\n"; yes "X-More: 1" | head -n 20000';
        host().fake("curl", `case "$*" in *10.89.0.23:6443*) ${answer} ;; *) exit 7 ;; esac`);
        const { code, stdout, stderr } = runPki(host());
        assert.deepEqual([code, stdout], [1, ""]);
        assert.match(
            stderr,
            /this host has no pki\/ca\.key, but 10\.89\.0\.23 already serves a cluster.*put a control plane/,
        );
        assert.equal(host().exists("/etc/kubernetes/pki"), false);
    });

    it("contacts no other host if it exists", () => {
        identity(host());
        const call = host()
            .calls()
            .filter((call) => call.startsWith("curl ")).length;
        identity(host());
        assert.equal(
            host()
                .calls()
                .filter((call) => call.startsWith("curl ")).length,
            call,
        );
    });

    it("has its own etcd token, kept for this bootstrap and new for the next (TRAPS 5)", () => {
        host().fake("openssl", 'if [ "$1" = rand ]; then od -An -N "$3" -tx1 /dev/urandom | tr -d " "; fi');
        const token = () => fields(identity(host())).get("etcd-token") ?? "";
        const [first, again] = [token(), token()];
        assert.match(first, /^quorate-sample-[0-9a-f]{16}$/);
        assert.equal(again, first);
        host().run("rm -r /etc/kubernetes");
        assert.match(token(), /^quorate-sample-[0-9a-f]{16}$/);
        assert.notEqual(token(), first);
    });

    it("keeps the token of a bootstrap that an older quorate started", () => {
        host().write("/etc/kubernetes/quorate/founding", "cp1=https://10.89.0.21:2380");
        assert.equal(fields(identity(host())).get("etcd-token"), "quorate-sample");
    });

    it("has no initial members and no etcd token once the cluster is bootstrapped", () => {
        const before = fields(identity(host()));
        host().write("/etc/kubernetes/quorate/formed", "");
        const after = fields(identity(host()));
        assert.deepEqual([after.get("founding"), after.get("etcd-token")], ["none", "none"]);
        assert.equal(after.get("identity"), before.get("identity"));
    });

    for (const missing of ["pki/etcd/ca.key", "pki/sa.pub", "quorate/encryption.yaml"]) {
        it(`is not silently repaired in a bootstrapped cluster: without ${missing} it is refused`, () => {
            identity(host());
            host().write("/etc/kubernetes/quorate/formed", "");
            host().run(`rm /etc/kubernetes/${missing}`);
            assert.notEqual(runPki(host()).code, 0);
            assert.equal(host().exists(`/etc/kubernetes/${missing}`), false);
        });
    }

    it("is never created on a host that is a node of some cluster", () => {
        host().write("/etc/kubernetes/kubelet.conf", "");
        const { code, stdout, stderr } = runPki(host());
        assert.deepEqual([code, stdout], [1, ""]);
        assert.match(stderr, /this host is a node without the cluster's pki\/ca\.key; put a/);
    });

    it("leaves keys that only root reads, and none in the log", () => {
        const handed = fields(identity(host()));
        for (const name of ["encryption.yaml", "etcd-token", "founding"]) {
            assert.equal(host().mode(`/etc/kubernetes/quorate/${name}`), "0600");
        }
        assert.ok(
            !host()
                .read("/var/log/quorate/pki.log")
                .includes(handed.get("identity") ?? "?"),
        );
    });

    it("is the same if its creation is killed @simulation", function () {
        this.timeout(KILL_TIMEOUT_MS);
        assertSameStateAfterKills(host(), renderPki(config, cp1), {
            normalise: (text) => text.replace(/secret: .*/, "secret: (random)").replace(/^identity .*$/m, "identity"),
        });
    });
});
