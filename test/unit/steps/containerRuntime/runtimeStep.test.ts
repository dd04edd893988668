import assert from "node:assert/strict";
import { renderRuntime } from "../../../../steps/containerRuntime/runtimeScript";
import type { HostScript } from "../../../../steps/hostScript";
import { configWith } from "../../model/sampleConfig";
import { bashHost } from "../bashHost";
import { fakeSystemd, loaded } from "../fakeServices";
import { KILL_TIMEOUT_MS, assertSameStateAfterKills } from "../killedAtEachLine";
import { withoutPacketFilter } from "../packetFilter/withoutPacketFilter";

const CNI = "/usr/local/lib/quorate/cni";
const step = withoutPacketFilter(renderRuntime("worker", configWith()));
/** The same step with an extra line in each file. */
const later: HostScript = {
    ...step,
    files: (step.files ?? []).map((file) => ({ ...file, content: `${file.content}# later\n` })),
};

describe("the step of the container runtime @slow", () => {
    const host = bashHost();

    beforeEach(() => {
        fakeSystemd(host(), {
            "containerd.service": ["/etc/containerd/config.toml", "/etc/containerd/conf.d/"],
            "quorate-cni.service": [CNI],
            "systemd-logind.service": ["/etc/systemd/logind.conf.d/"],
        });
        host().fake("containerd");
        host().fake("ctr", "echo io.containerd.grpc.v1 cri - ok");
        host().write("/run/flannel/subnet.env", "FLANNEL_SUBNET=10.244.3.1/24\nFLANNEL_MTU=1450\n");
    });

    it("starts containerd with its configuration, and nothing happens the second time", () => {
        assert.ok(host().changes(step).includes("containerd.service started"));
        assert.match(loaded(host(), "containerd.service"), /SystemdCgroup = (true|false)/);
        assert.deepEqual(host().changes(step), []);
    });

    for (const [filesystem, expected] of Object.entries({ cgroup2fs: true, tmpfs: false }))
        it(`has runc's cgroup driver in the main file, from which NVIDIA's toolkit copies it: ${filesystem}`, () => {
            host().fake("stat", `[ "$1" != -f ] || exec echo ${filesystem}; PATH=\${PATH#*:} exec stat "$@"`);
            host().changes(step);
            const text = host().read("/etc/containerd/config.toml");
            assert.ok(text.endsWith(`.runtimes.runc.options]\n  SystemdCgroup = ${expected}\n`), text);
        });

    it("loads what changed: units, containerd's configuration, the CNI program", () => {
        host().changes(step);
        host().changes(later);
        assert.match(loaded(host(), "containerd.service"), /^# later$/m);
        assert.match(loaded(host(), "quorate-cni.service"), /^# later$/m);
        assert.match(host().read("/services/units"), /^# later$/m);
    });

    it("lets kubelet delay a shutdown for its pods' grace period, with immediate effect", () => {
        assert.equal(host().run("systemctl start systemd-logind.service").code, 0);
        host().changes(step);
        assert.equal(loaded(host(), "systemd-logind.service"), "[Login]\nInhibitDelayMaxSec=110\n");
        assert.ok(
            !host()
                .calls()
                .some((call) => /restart.*logind/.test(call)),
            "would end sessions",
        );
    });

    it("restarts containerd only when its own unit changes", () => {
        const restarts = (changedPath: string) => {
            const before = host().calls().length;
            const files = (step.files ?? []).map((file) =>
                file.path.endsWith(changedPath) ? { ...file, content: `${file.content}# ${changedPath}\n` } : file,
            );
            host().changes({ ...step, files });
            return host().calls().slice(before).includes("systemctl restart containerd.service");
        };
        host().changes(step);
        assert.ok(restarts("/containerd.service"));
        host().changes(step);
        assert.ok(!restarts("/kubelet.service"));
    });

    it("reaches the same end state when it is killed at any line of its first run @simulation", () =>
        assertSameStateAfterKills(host(), step)).timeout(KILL_TIMEOUT_MS);

    it("reaches the same end state when it is killed at any line of a later change @simulation", () => {
        host().changes(step);
        assertSameStateAfterKills(host(), later);
    }).timeout(KILL_TIMEOUT_MS);
});
