import assert from "node:assert/strict";
import { parse } from "yaml";
import { KUBELET_DROP_IN } from "../../../../steps/containerRuntime/containerdConfig";
import { bashHost } from "../bashHost";
import { loaded } from "../fakeServices";
import { KILL_TIMEOUT_MS, assertSameStateAfterKills } from "../killedAtEachLine";
import { fakeKubelet, join, restartsOn, stepWith, withPool } from "./kubeletHost";

const withPreset = (preset) => stepWith({ failureDetection: { preset } });

const step = withPreset("fast");
const [configuration, dropIn] = step.files ?? [];

describe("kubelet's timing settings", () => {
    it("override its configuration, and keep full status reports as rare as before", () => {
        assert.match(configuration?.path ?? "", /\.conf$/, "kubelet reads no others");
        assert.deepEqual(parse(configuration?.content ?? ""), {
            apiVersion: "kubelet.config.k8s.io/v1beta1",
            kind: "KubeletConfiguration",
            nodeStatusUpdateFrequency: "4s",
            nodeStatusReportFrequency: "5m",
            nodeLeaseDurationSeconds: 12,
        });
    });

    it("are passed by the unit's arguments, in addition to kubeadm's file", () => {
        const directory = configuration?.path.replace(/\/[^/]*$/, "");
        const configArgs = /KUBELET_CONFIG_ARGS=([^"]*)"/.exec(dropIn?.content ?? "")?.[1];
        const before = /KUBELET_CONFIG_ARGS=([^"]*)"/.exec(KUBELET_DROP_IN)?.[1];
        assert.equal(configArgs, `${before} --config-dir=${directory}`);
    });

    it("close a dead connection in time: two thirds idle and one third for the ping, 30 s and 15 s by default", () => {
        assert.match(dropIn?.content ?? "", /READ_IDLE_TIMEOUT_SECONDS=8 HTTP2_PING_TIMEOUT_SECONDS=4$/m);
        const usual = withPreset("default").files?.[1]?.content ?? "";
        assert.match(usual, /READ_IDLE_TIMEOUT_SECONDS=30 HTTP2_PING_TIMEOUT_SECONDS=15$/m);
    });
});

describe("the step that configures kubelet @slow", () => {
    const host = bashHost();
    const restarts = () => restartsOn(host());
    const joinCluster = () => join(host());

    beforeEach(() => fakeKubelet(host()));

    it("leaves the previous files on the host of the only API server that is ready", () => {
        joinCluster();
        host().write("/etc/kubernetes/manifests/kube-apiserver.yaml", "x.advertise-address.endpoint: 10.0.0.1:6443\n");
        host().fake("kubectl", "echo 10.0.0.1 10.0.0.2");
        host().fake("curl", "[[ $* != *10.0.0.2* ]]");
        const { stderr } = host().step({ ...step, prelude: step.prelude.replace("holds_within 30", "holds_within 0") });
        assert.match(stderr, /kubelet.service was not restarted: this is the only API server/);
        assert.deepEqual([restarts(), host().exists(configuration.path)], [0, false]);
    });

    it("restarts a running kubelet, waits until it is healthy, and does nothing the second time", () => {
        joinCluster();
        assert.ok(host().changes(step).includes("kubelet.service restart"));
        assert.match(loaded(host(), "kubelet.service"), /nodeLeaseDurationSeconds: 12/);
        assert.match(host().read("/services/units"), /HTTP2_PING_TIMEOUT_SECONDS=4/);
        assert.ok(
            host()
                .calls()
                .some((call) => call.startsWith("curl ")),
        );
        assert.deepEqual(host().changes(step), []);
        assert.equal(restarts(), 1);
    });

    it("does not start kubelet on a host that has not joined, or where an operator has stopped it", () => {
        assert.equal(host().changes(step).length, 2);
        host().write("/etc/kubernetes/kubelet.conf", "server: x\n");
        host().changes(withPreset("default"));
        assert.equal(restarts(), 0);
        assert.equal(host().exists("/services/kubelet.service.active"), false);
    });

    it("changes nothing in a cluster that has no such settings", () => {
        joinCluster();
        assert.deepEqual(host().changes(stepWith({})), []);
    });

    it("gives a pool's fields to its workers only, over those of all nodes, and removes them again", () => {
        joinCluster();
        const settings = {
            kubelet: { extraConfig: { eventBurst: 1 } },
            pools: [{ name: "default", kubelet: { eventBurst: 2 } }],
        };
        host().changes(stepWith(settings, "cp1"));
        assert.match(loaded(host(), "kubelet.service"), /eventBurst: 1/);
        host().changes(stepWith(settings));
        assert.match(loaded(host(), "kubelet.service"), /eventBurst: 2/);
        host().changes(stepWith({}));
        assert.doesNotMatch(loaded(host(), "kubelet.service"), /eventBurst/);
    });

    it("rolls back fields with which kubelet crashes, every time", () => {
        joinCluster();
        host().changes(withPool({ eventBurst: 2 }));
        for (const eventBurst of [-1, -1, -2]) {
            assert.match(host().step(withPool({ eventBurst })).stderr, /rolled back.*invalid configuration: negative/);
            assert.match(loaded(host(), "kubelet.service"), /eventBurst: 2/);
        }
        assert.deepEqual(host().changes(withPool({ eventBurst: 2 })), []);
    });

    it("quotes kubelet's last error without the secrets in it", () => {
        joinCluster();
        host().changes(withPool({ eventBurst: 2 }));
        const line =
            "E1227 https://ann:hunter2@registry Bearer hunter2 token=hunter2 &Container{Env:[{Value:hunter2}]}";
        host().fake("journalctl", `echo '${line}'`);
        const { stderr } = host().step(withPool({ eventBurst: -1 }));
        assert.match(stderr, /E1227 https:\/\/\[redacted\]@registry/);
        assert.doesNotMatch(stderr, /hunter2/);
    });

    describe("with flags", () => {
        const FILE = "/etc/systemd/system/kubelet.service.d/30-quorate-flags.conf";
        const withFlags = (kubeletExtraArgs) => stepWith({ pools: [{ name: "default", kubeletExtraArgs }] });
        beforeEach(() => host().fake("kubelet", '[[ $* != *--nope* ]] || { echo "unknown flag: --nope"; exit 1; }'));

        it("restarts kubelet when they are added and removed, and not for another order", () => {
            joinCluster();
            host().changes(withFlags({ v: 2, "cloud-provider": "external" }));
            assert.match(loaded(host(), "kubelet.service"), /KUBEADM_ARGS --cloud-provider=external --v=2$/m);
            assert.deepEqual(host().changes(withFlags({ "cloud-provider": "external", v: 2 })), []);
            host().changes(stepWith({}));
            assert.doesNotMatch(loaded(host(), "kubelet.service"), /--v=2/);
            assert.deepEqual([restarts(), host().exists(FILE)], [2, false]);
        });

        it("refuses an unknown one before it writes anything", () => {
            assert.match(host().step(withFlags({ nope: 1 })).stderr, /kubeletExtraArgs.*unknown flag: --nope/);
            assert.equal(host().exists(FILE), false);
        });

        it("rolls back one with which kubelet crashes, to the previous flags or to none", () => {
            joinCluster();
            for (const previous of [{}, { v: 2 }]) {
                host().changes(withFlags(previous));
                const before = loaded(host(), "kubelet.service");
                assert.match(host().step(withFlags({ v: -1 })).stderr, /rolled back/);
                assert.equal(loaded(host(), "kubelet.service"), before);
                assert.deepEqual(host().changes(withFlags(previous)), []);
            }
        });
    });

    it("reaches the same end state when it is killed at any line @simulation", () => {
        joinCluster();
        assertSameStateAfterKills(host(), step);
    }).timeout(KILL_TIMEOUT_MS);
});
