import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { renderInstall } from "../../../../steps/release/installScript";
import { configWith } from "../../model/sampleConfig";
import { bashHost } from "../bashHost";
import { assertSameStateAfterKills, KILL_TIMEOUT_MS } from "../killedAtEachLine";
import {
    ACTIVE,
    type BundleOptions,
    filesOf,
    installStep,
    NEW,
    OLD,
    releaseFile,
    STAGED,
    stagedPath,
    type Versions,
    withoutSync,
} from "./releaseHost";

const KUBELET = "/usr/local/bin/kubelet";

describe("the install step with another release @slow", () => {
    const host = bashHost();
    const up = (versions: Versions, options?: BundleOptions) => host().changes(installStep(host(), versions, options));
    const inUse = () => filesOf(host(), /^\/(?!usr\/local\/bin|opt\/cni|etc|var\/lib\/quorate\/release)/);
    const inService = () => {
        up(OLD);
        host().write("/etc/kubernetes/kubelet.conf", "");
        return inUse();
    };
    beforeEach(() => withoutSync(host()));

    it("stages the binaries that differ on a node, touches nothing in use, and changes nothing the second time", () => {
        const before = inService();
        assert.ok(up(NEW).includes("release staged"));
        assert.deepEqual(inUse(), before);
        assert.equal(host().read(ACTIVE), releaseFile(OLD));
        assert.equal(host().read(`${STAGED}/release`), releaseFile(NEW));
        assert.match(host().read(stagedPath(host(), KUBELET)), /1\.36\.3/);
        assert.equal(host().mode(stagedPath(host(), KUBELET)), "0755");
        assert.equal(host().exists(stagedPath(host(), "/opt/cni/bin/bridge")), false);
        assert.equal(host().run(`cd ${STAGED} && sha256sum --check SHA256SUMS`).code, 0);
        assert.deepEqual(up(NEW), []);
    });

    it("repairs a damaged staged binary, and removes the staged release when the versions are reverted", () => {
        const before = inService();
        up(NEW);
        host().write(stagedPath(host(), KUBELET), "half", 0o755);
        up(NEW);
        assert.match(host().read(stagedPath(host(), KUBELET)), /1\.36\.3/);
        assert.deepEqual(up(OLD), ["staged release removed"]);
        assert.deepEqual(host().run("ls -A /usr/local/lib/quorate").stdout, "");
        assert.deepEqual(inUse(), before);
    });

    it("leaves the plugins that the operator's CNI plugin has replaced, until versions.cniPlugins changes", () => {
        const own = { change: (input) => (input.network.mode = "none") };
        const bridge = "/opt/cni/bin/bridge";
        inService();
        host().write(bridge, "Calico's", 0o755);
        assert.deepEqual(up(OLD, own), []);
        up(NEW, own);
        assert.equal(host().exists(stagedPath(host(), bridge)), false);
        up({ ...NEW, cniPlugins: "1.9.99" }, own);
        assert.equal(host().exists(stagedPath(host(), bridge)), true);
    });

    it("installs directly on a host that has not joined", () => {
        up(OLD);
        up(NEW);
        assert.match(host().read(KUBELET), /1\.36\.3/);
        assert.equal(host().read(ACTIVE), releaseFile(NEW));
        assert.equal(host().exists(STAGED), false);
    });

    it("records what a node of quorate 0.1.0 runs, but only if those are the declared binaries", () => {
        const before = inService();
        rmSync(host().at(ACTIVE));
        assert.match(host().step(installStep(host(), NEW)).stderr, /first run pulumi up with the versions that the/);
        assert.equal(host().exists(ACTIVE), false);
        assert.deepEqual(up(OLD), [ACTIVE]);
        assert.deepEqual(inUse(), before);
    });

    it("activates a change of only pause, CoreDNS or flannel immediately", () => {
        inService();
        const versions = { ...OLD, pause: "3.10.2", coredns: "1.14.6", flannel: "0.28.4" };
        assert.deepEqual(up(versions), [ACTIVE]);
        assert.equal(host().read(ACTIVE), releaseFile(versions));
    });

    it("stages on an etcd host that is a member", () => {
        up(OLD, { role: "etcd" });
        host().write("/etc/kubernetes/quorate/member", "");
        const before = inUse();
        up(NEW, { role: "etcd" });
        assert.deepEqual(inUse(), before);
        assert.match(host().read(stagedPath(host(), "/usr/local/bin/etcd")), /3\.6\.10/);
        assert.equal(host().read(`${STAGED}/release`), releaseFile(NEW));
    });

    it("stages nothing from a download with a wrong checksum, and keeps what was staged before", () => {
        const before = inService();
        host().fake("curl", 'while [ "$1" != --output ]; do shift; done; echo damaged >"$2"');
        const download = renderInstall(
            "worker",
            configWith((input) => (input.versions.kubernetes = "v1.36.4")),
        );
        assert.match(host().step(download).stderr, /has sha256 \w+, expected \w+; nothing was installed/);
        assert.equal(host().exists(`${STAGED}/release`), false);
        up(NEW);
        assert.equal(host().step(download).code, 1);
        assert.equal(host().read(`${STAGED}/release`), releaseFile(NEW));
        assert.deepEqual(inUse(), before);
    });

    it("refuses a release file of a newer format", () => {
        host().write(ACTIVE, releaseFile(OLD).replace("format=1", "format=2"));
        const before = inUse();
        assert.match(host().step(installStep(host(), NEW)).stderr, /has format 2, .*a newer quorate wrote it/);
        assert.deepEqual(inUse(), before);
    });

    it("stages the same when it is killed at any line @simulation", () => {
        inService();
        up({ ...OLD, kubernetes: "v1.35.9" });
        assertSameStateAfterKills(host(), installStep(host(), NEW), {
            between: () => {
                if (!host().exists(`${STAGED}/release`)) return;
                assert.equal(host().run(`cd ${STAGED} && sha256sum --check SHA256SUMS`).code, 0);
            },
        });
    }).timeout(KILL_TIMEOUT_MS);
});
