import assert from "node:assert/strict";
import { renderBootstrap, renderMember } from "../../../../steps/controlPlane/controlPlaneScripts";
import { type BashHost, bashHost } from "../bashHost";
import { fakeCluster } from "../fakeCluster";
import { KILL_TIMEOUT_MS, assertSameStateAfterKills } from "../killedAtEachLine";
import { COMPONENTS, fakeKubelet, MANIFESTS, running } from "../manifests/fakeControlPlane";
import { fakeElection } from "../manifests/fakeElection";
import { config, cp1 } from "./fakePki";

/**
 * Sets up a control plane whose fake kubeadm renders the manifests in `wanted`. If /break-off exists, the step is
 * killed after it has installed one.
 */
function prepare(host: BashHost, wanted: Readonly<Record<string, string>>): void {
    fakeCluster(host, { members: [{ name: "cp1", address: "10.89.0.21" }] });
    for (const name of ["member", "formed", "cluster.yaml"]) host.write(`/etc/kubernetes/quorate/${name}`, "");
    for (const component of COMPONENTS) {
        host.write(`${MANIFESTS}/${component}.yaml`, "old\n");
        host.write(`/wanted/${component}.yaml`, `${wanted[component] ?? "old"}\n`);
    }
    fakeKubelet(host);
    const render = `[ "$3" != control-plane ] || exec cp "${host.at("/wanted")}"/* "$KUBEADM_INIT_DRYRUN_DIR"`;
    host.run(`cp ${host.at("/fakes/kubeadm")} ${host.at("/fakes/cluster-kubeadm")}`);
    host.fake("kubeadm", `${render}\nexec cluster-kubeadm "$@"`);
    host.fake(
        "mv",
        `/bin/mv "$@" || exit
        [[ \${!#} != */kubernetes/manifests/* ]] || ! rm "${host.at("/break-off")}" 2>/dev/null || kill -KILL $PPID`,
    );
}

const apply = (host: BashHost) => host.step({ ...renderMember(config, cp1), bringsLibrary: true });

describe("changed settings of a member @slow", () => {
    const host = bashHost();

    it("are applied when each changed component runs with them, and no other is waited for", () => {
        prepare(host(), { "kube-apiserver": "new", "kube-scheduler": "new" });
        const { code, stdout, stderr } = apply(host());
        assert.equal(code, 0, stderr);
        assert.match(stdout, /"kube-apiserver settings","kube-scheduler settings"\]/);
        assert.equal(running(host(), "kube-apiserver"), "new\n");
        assert.equal(apply(host()).stdout, '{"changed":[]}\n');
    });

    it("are refused with an address that the interrupted bootstrap did not have", () => {
        prepare(host(), {});
        host().run("rm /etc/kubernetes/quorate/formed");
        const admin = (address: string) =>
            host().write("/etc/kubernetes/admin.conf", `    server: https://${address}\n`);
        admin("10.89.0.9:6443");
        assert.match(
            apply(host()).stderr,
            /bootstrapped this cluster at 10\.89\.0\.9:6443, and was interrupted; .* start over at 10\.89\.0\.10:6443/,
        );
        admin("10.89.0.10:6443");
        assert.equal(apply(host()).code, 0);
    });

    it("that an interrupted step wrote are waited for by the next, before another control plane's step", () => {
        prepare(host(), { "kube-apiserver": "new" });
        host().write("/break-off", "");
        assert.notEqual(apply(host()).code, 0);
        assert.equal(host().read(`${MANIFESTS}/kube-apiserver.yaml`), "new\n");
        assert.equal(running(host(), "kube-apiserver"), "old\n");
        const { code, stdout, stderr } = apply(host());
        assert.equal(code, 0, stderr);
        assert.equal(running(host(), "kube-apiserver"), "new\n");
        assert.match(stdout, /"kube-apiserver settings"/);
    });

    it("are waited for by the next step even if it changes others", () => {
        prepare(host(), { "kube-apiserver": "new" });
        host().write("/break-off", "");
        apply(host());
        host().write("/wanted/kube-scheduler.yaml", "newer\n");
        assert.equal(apply(host()).code, 0);
        assert.equal(running(host(), "kube-apiserver"), "new\n");
        assert.equal(running(host(), "kube-scheduler"), "newer\n");
    });

    it("that an interrupted step wrote are reverted if they are no longer configured", () => {
        prepare(host(), {});
        assert.equal(apply(host()).code, 0);
        host().write("/wanted/kube-apiserver.yaml", "new\n");
        host().write("/break-off", "");
        host().write("/etc/kubernetes/quorate/applied", "before\n");
        assert.notEqual(apply(host()).code, 0);
        host().write("/wanted/kube-apiserver.yaml", "old\n");
        const before = { ...renderMember(config, cp1).settings, configuration: "before" };
        const { code, stderr } = host().step({ ...renderMember(config, cp1), settings: before, bringsLibrary: true });
        assert.equal(code, 0, stderr);
        assert.equal(host().read(`${MANIFESTS}/kube-apiserver.yaml`), "old\n");
        assert.equal(host().exists("/etc/kubernetes/quorate/applying"), false);
    });

    it("that were interrupted are reverted by the step before, which Pulumi reruns after a revert", () => {
        prepare(host(), {});
        assert.equal(apply(host()).code, 0);
        for (const directory of [MANIFESTS, "/var/lib/quorate/manifests"])
            host().write(`${directory}/kube-apiserver.yaml`, "wrong\n");
        host().write("/etc/kubernetes/quorate/applying", "");
        host().changes(renderBootstrap(config, cp1));
        assert.equal(host().read(`${MANIFESTS}/kube-apiserver.yaml`), "old\n");
    });

    it("reach an etcd member that has never started, before the cluster is formed", () => {
        prepare(host(), {});
        host().run("cd /etc/kubernetes/quorate; rm formed; echo cp1=x >founding; echo token >etcd-token");
        assert.ok(host().changes(renderBootstrap(config, cp1)).includes("etcd settings"));
        host().write("/var/lib/etcd/member/snap/db", "");
        assert.deepEqual(host().changes(renderBootstrap(config, cp1)), []);
    });

    describe("while the other API servers are down", () => {
        const script = renderMember(config, cp1);
        const attempt = () => host().step({ ...script, settings: { ...script.settings, settling: 1 } });

        beforeEach(() => {
            prepare(host(), { "kube-apiserver": "new" });
            host().fake("curl", "[[ $* != *10.89.0.2[23]:6443* ]]");
        });

        it("are refused, until the operator confirms that they are the repair", () => {
            const { code, stderr } = attempt();
            assert.deepEqual([code, host().read(`${MANIFESTS}/kube-apiserver.yaml`)], [1, "old\n"]);
            const [, advice] = /only API server that is ready.*`(touch \S+)`/.exec(stderr) ?? assert.fail(stderr);
            host().run(`${advice} -d '2 hours ago'`);
            assert.equal(attempt().code, 1);
            host().run(advice);
            assert.equal(attempt().code, 0);
            assert.equal(running(host(), "kube-apiserver"), "new\n");
        });

        it("are applied if this one is down, too", () => {
            host().fake(
                "curl",
                `[[ $* != *10.89.0.2[23]:6443* ]] && grep -q new ${host().at("/running/kube-apiserver/manifest")}`,
            );
            assert.equal(attempt().code, 0);
        });
    });

    describe("with which a component crashes", () => {
        beforeEach(() => {
            prepare(host(), { "kube-scheduler": "wrong", "kube-apiserver": "new" });
            const logs = host().at("/var/log/pods/kube-system_kube-scheduler-cp1_0a/kube-scheduler");
            host().fake(
                "curl",
                `[[ $* == *:10259/* ]] && grep -q wrong ${host().at("/running/kube-scheduler/manifest")} || exit 0
                mkdir -p ${logs} && echo 'time stderr F Error: unknown flag' >${logs}/2.log && touch ${logs}/.. && false`,
            );
        });

        function assertRolledBack(): void {
            const { code, stderr } = apply(host());
            assert.equal(code, 1);
            assert.match(stderr, /kube-scheduler did not become healthy .* rolled back.*\nError: unknown flag/);
            for (const component of COMPONENTS) assert.equal(running(host(), component), "old\n");
            assert.equal(host().exists("/etc/kubernetes/quorate/applied"), false);
            assert.doesNotMatch(stderr, /failed with exit code/);
        }

        it("are rolled back, and corrected ones are applied", () => {
            assertRolledBack();
            host().write("/wanted/kube-scheduler.yaml", "right\n");
            assert.equal(apply(host()).code, 0);
            assert.equal(running(host(), "kube-scheduler"), "right\n");
        });

        it("are rolled back to what worked, also after an interrupted step has written them", () => {
            host().write("/break-off", "");
            apply(host());
            assertRolledBack();
        });
    });

    describe("that only a leader reads", function () {
        this.timeout(60_000);
        const transfers = () =>
            host()
                .calls()
                .filter((call) => call.startsWith("kill -STOP")).length;
        function change(manifest, component = "kube-controller-manager") {
            prepare(host(), { [component]: manifest });
            fakeElection(host(), component);
            return apply(host());
        }

        for (const component of ["kube-controller-manager", "kube-scheduler"])
            it(`are rolled back if ${component} exits as the leader`, () => {
                const { code, stderr } = change("crashes", component);
                assert.deepEqual([code, running(host(), component), host().read("/lease/verified")], [1, "old\n", ""]);
                assert.match(stderr, /rolled back[^]*exited[^]*open \/missing/);
            });

        it("are tried once in a cluster, after the previous leader's Lease has expired", () => {
            assert.equal(change("new").code, 0);
            assert.match(
                host().calls().join("\n"),
                /^lease .*leaseDurationSeconds[^]*^systemd-run .*-CONT[^]*^kill -STOP[^]*^sleep 15$[^]*^lease .*patch[^]*^kill -CONT/m,
            );
            host().write("/lease/holder", "cp2_a");
            host().write("/etc/kubernetes/quorate/applying", "kube-controller-manager 1@1 old\n");
            assert.deepEqual([apply(host()).code, transfers()], [0, 1]);
        });

        it("are tried again if the leader only lost its Lease", () => {
            assert.deepEqual([change("unlucky").code, transfers()], [0, 2]);
        });

        for (const manifest of ["slow", "hangs"])
            it(`are rolled back if the instance never leads (${manifest}), until the operator skips the check`, () => {
                const { stderr } = change(manifest);
                assert.equal(running(host(), "kube-controller-manager"), "old\n");
                host().run((/did not lead.*`(touch \S+)`/.exec(stderr) ?? assert.fail(stderr))[1]);
                assert.equal(apply(host()).code, 0);
            });
    });

    it("reach the same end state when their step is killed @simulation", function () {
        this.timeout(KILL_TIMEOUT_MS);
        prepare(host(), { "kube-apiserver": "new", "kube-scheduler": "new" });
        const ignore = /^\/(running\/.*\/(stat|looked)|var\/lib\/quorate\/edits)/;
        assertSameStateAfterKills(host(), renderMember(config, cp1), { ignore });
    });
});
