import assert from "node:assert/strict";
import {
    renderFinalize,
    renderBootstrap,
    renderIdentity,
    renderInitialise,
} from "../../../../steps/controlPlane/controlPlaneScripts";
import type { HostScript } from "../../../../steps/hostScript";
import { type BashHost, bashHost } from "../bashHost";
import { configWith } from "../../model/sampleConfig";
import { KILL_TIMEOUT_MS, assertSameStateAfterKills } from "../killedAtEachLine";
import { config, cp1, fakePki, runPki } from "./fakePki";

const FOUNDING = "cp1=https://10.89.0.21:2380,cp2=https://10.89.0.22:2380";
const kubeadmCalls = (host: BashHost) => host.calls().filter((call) => call.startsWith("kubeadm "));
const run = (host: BashHost, script: HostScript, stdin?: string) =>
    host.step({ ...script, bringsLibrary: true }, stdin);

/** Another control plane's PKI output, for a host that has nothing yet. */
function pkiOutput(host: BashHost, founding = FOUNDING): string {
    fakePki(host);
    const { stdout } = runPki(host);
    host.run("rm -r /etc/kubernetes /var/lib/quorate");
    // Created by the step that prepares every control plane.
    host.write("/var/lib/etcd/lost+found", "");
    return stdout.replace(/^founding .*$/m, `founding ${founding}`);
}

describe("installing the cluster's identity on a control plane @slow", () => {
    const host = bashHost();
    const installIdentity = (secret: string) => run(host(), renderIdentity(), secret);

    it("unpacks keys that only root can read, and the initial members", () => {
        assert.equal(installIdentity(pkiOutput(host())).code, 0);
        assert.equal(host().read("/etc/kubernetes/pki/etcd/ca.key"), "etcd/ca.key\n");
        assert.equal(host().read("/etc/kubernetes/quorate/founding"), FOUNDING);
        for (const name of ["pki/ca.key", "pki/sa.key", "quorate/encryption.yaml", "quorate/etcd-token"]) {
            assert.equal(host().mode(`/etc/kubernetes/${name}`), "0600", name);
        }
    });

    it("leaves no key elsewhere, not even in memory", () => {
        installIdentity(pkiOutput(host()));
        assert.equal(host().run("grep -rlx ca.key /run/ /var/ || true").stdout, "");
        assert.equal(host().exists("/run/quorate-private"), false);
    });

    it("changes nothing on the host that created it", () => {
        fakePki(host());
        const { stdout } = runPki(host());
        assert.equal(installIdentity(stdout).stdout, '{"changed":[]}\n');
    });

    it("changes nothing on a member, whose keys may be newer", () => {
        const secret = pkiOutput(host());
        host().write("/etc/kubernetes/quorate/member", "");
        host().write("/etc/kubernetes/pki/ca.crt", "newer\n");
        assert.equal(installIdentity(secret).stdout, '{"changed":[]}\n');
        assert.equal(host().read("/etc/kubernetes/pki/ca.crt"), "newer\n");
    });

    it("refuses a host that has the CA of another cluster", () => {
        const secret = pkiOutput(host());
        host().write("/etc/kubernetes/pki/ca.crt", "another\n");
        const { code, stderr } = installIdentity(secret);
        assert.equal(code, 1);
        assert.match(stderr, /has the CA of another cluster .* reset it first/);
        assert.equal(host().read("/etc/kubernetes/pki/ca.crt"), "another\n");
    });

    it("refuses a host whose clock is earlier than the CA", () => {
        const secret = pkiOutput(host());
        host().fake("openssl", 'echo "notBefore=Jan  1 00:00:00 2099 GMT"');
        const { code, stderr } = installIdentity(secret);
        assert.equal(code, 1);
        assert.match(stderr, /clock, \S+, is before the cluster's CA was created; set/);
    });

    it("refuses empty input", () => {
        assert.match(
            installIdentity("").stderr,
            /the cluster's identity did not come with this step; run pulumi up again/,
        );
    });

    it("reaches the same end state when it is killed @simulation", function () {
        this.timeout(KILL_TIMEOUT_MS);
        const stdin = pkiOutput(host());
        assertSameStateAfterKills(host(), renderIdentity(), { stdin });
    });
});

describe("bootstrapping a member @slow", () => {
    const host = bashHost();
    const bootstrap = () => run(host(), renderBootstrap(config, cp1));
    const prepareIdentity = (founding?: string) => run(host(), renderIdentity(), pkiOutput(host(), founding));

    it("starts it once, with the recorded members and this bootstrap's token", () => {
        prepareIdentity();
        host().fake("kubeadm", 'case "$1 $2" in "init --config") grep -A1 "name: initial-cluster" "$3" ;; esac');
        assert.match(bootstrap().stdout, /"control plane founded"/);
        const log = host().read("/var/log/quorate/found.log");
        assert.match(log, /value: "cp1=https:\/\/10\.89\.0\.21:2380,cp2=https:\/\/10\.89\.0\.22:2380"\n/);
        assert.match(log, /value: "quorate-sample-0123456789abcdef"\n/);
        const calls = kubeadmCalls(host()).length;
        assert.equal(bootstrap().stdout, '{"changed":[]}\n');
        assert.equal(kubeadmCalls(host()).length, calls);
    });

    it("passes etcd's token to kubeadm in no argument, and writes it into no other file", () => {
        prepareIdentity();
        bootstrap();
        for (const call of host().calls()) assert.ok(!call.includes("quorate-sample-"), call);
        const { stdout } = host().run("grep -rl quorate-sample- /etc/ /var/ /run/");
        assert.equal(stdout.trim(), "/etc/kubernetes/quorate/etcd-token");
    });

    it("does not start it without this bootstrap's token", () => {
        prepareIdentity();
        host().run("rm /etc/kubernetes/quorate/etcd-token");
        const { code, stderr } = bootstrap();
        assert.equal(code, 1);
        assert.match(stderr, /etcd's token did not come with the cluster's identity/);
    });

    it("does not start it without an identity", () => {
        host().write("/etc/kubernetes/quorate/applied", "");
        assert.match(bootstrap().stderr, /the cluster's identity is not on this host; run pulumi up again/);
    });

    for (const [what, founding] of [
        ["does not start a host that is not an initial member: it joins later", "cp2=https://10.89.0.22:2380"],
        ["does not mistake another member's name for its own", "xcp1=https://10.89.0.29:2380"],
        ["bootstraps nothing once the cluster is formed", "none"],
    ] as const) {
        it(what, () => {
            prepareIdentity(founding);
            const calls = kubeadmCalls(host()).length;
            assert.equal(bootstrap().code, 0);
            assert.equal(kubeadmCalls(host()).length, calls);
            assert.equal(host().exists("/etc/kubernetes/quorate/member"), false);
        });
    }

    it("reaches the same end state when it is killed @simulation", function () {
        this.timeout(KILL_TIMEOUT_MS);
        prepareIdentity();
        assertSameStateAfterKills(host(), renderBootstrap(config, cp1));
    });
});

describe("initialising a cluster", () => {
    const host = bashHost();
    const initialise = () => run(host(), renderInitialise(config, cp1));
    beforeEach(() => {
        fakePki(host());
        host().fake("kubectl");
        host().fake("curl");
        host().write("/etc/kubernetes/admin.conf", "admin\n");
    });

    it("prints the kubeconfig, and keeps the token that kubeadm wants out of arguments, files and logs", () => {
        host().fake("kubeadm", 'case $1 in init) cat "$3" ;; esac');
        const { code, stdout, stderr } = initialise();
        assert.equal(code, 0, stderr);
        assert.equal(Buffer.from(stdout, "base64").toString(), "admin\n");
        const log = host().read("/var/log/quorate/initialise.log");
        assert.doesNotMatch(log, /abcdef\.0123/);
        assert.match(log, /ttl: 1m0s/);
        for (const call of host().calls()) assert.doesNotMatch(call, /abcdef\.0123/);
        assert.equal(host().run("grep -rl abcdef.0123 /etc/ /run/ /var/ || true").stdout, "");
    });

    const requests = () =>
        host()
            .calls()
            .filter((call) => /kube-proxy --requests=cpu=100m/.test(call));

    it("gives kube-proxy a CPU request, but does not restart that of a formed cluster", () => {
        assert.deepEqual([initialise().code, initialise().code, requests().length], [0, 0, 1]);
    });

    it("sets no request without kube-proxy", () => {
        const without = { ...config, kubeProxy: { enabled: false } };
        assert.deepEqual([run(host(), renderInitialise(without, cp1)).code, requests()], [0, []]);
    });

    it("happens once", () => {
        initialise();
        const calls = kubeadmCalls(host()).length;
        assert.equal(initialise().code, 0);
        assert.equal(kubeadmCalls(host()).length, calls);
    });

    it("reaches the same end state when it is killed @simulation", function () {
        this.timeout(KILL_TIMEOUT_MS);
        assertSameStateAfterKills(host(), renderInitialise(config, cp1));
    });
});

describe("finalizing a control plane", () => {
    const host = bashHost();
    const finalize = () => run(host(), renderFinalize(configWith()));
    beforeEach(() => {
        fakePki(host());
        host().fake("kubectl", "echo yes");
        host().write("/etc/kubernetes/kubelet.conf", "client-certificate: /var/lib/kubelet/pki/current.pem\n");
        host().write("/etc/kubernetes/super-admin.conf", "super\n");
        host().write("/etc/kubernetes/quorate/token", "abcdef.0123456789abcdef");
        host().write("/etc/kubernetes/quorate/etcd-token", "quorate-sample-1");
    });

    it("removes what only the bootstrap needed, also for an older quorate's cluster, and reports that", () => {
        const { stdout, stderr } = finalize();
        assert.match(stdout, /"super-admin\.conf removed"/, stderr);
        for (const name of ["super-admin.conf", "quorate/token", "quorate/etcd-token"]) {
            assert.equal(host().exists(`/etc/kubernetes/${name}`), false, name);
        }
        assert.equal(finalize().stdout, '{"changed":[]}\n');
    });

    it("keeps super-admin.conf until admin.conf has its permissions", function () {
        this.timeout(120_000);
        host().fake("kubectl", "echo no; exit 1");
        const [script] = [renderFinalize(configWith())];
        const quickStep = { ...script, body: script.body.replace("wait_for 60", "wait_for 1") };
        assert.match(
            run(host(), quickStep).stderr,
            /timed out waiting for admin\.conf to have its RBAC permissions; last seen: no/,
        );
        assert.equal(host().exists("/etc/kubernetes/super-admin.conf"), true);
    });

    it("reaches the same end state when it is killed @simulation", function () {
        this.timeout(KILL_TIMEOUT_MS);
        assertSameStateAfterKills(host(), renderFinalize(configWith()));
    });
});
