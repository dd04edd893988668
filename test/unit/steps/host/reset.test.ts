import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { bashHost } from "../bashHost";
import { KILL_TIMEOUT_MS, assertSameStateAfterKills } from "../killedAtEachLine";
import { MARK, OURS, PROGRAMS, resettable, script } from "./resettableHost";

/** The reset script's functions without its main calls, which would affect this machine's services. */
const functions = script.slice(0, script.lastIndexOf('\nmain "$@"'));
assert.ok(functions.length < script.length, "the reset is not taken apart as this test expects");
const file = (content: string, mode = "0644") => ({ files: [{ path: "/etc/app/app.conf", mode, content }] });

describe("the reset of a host", () => {
    const host = bashHost();
    const restore = () => host().run(`${functions}\nrestore_files`);

    it("removes the files that quorate created", () => {
        host().changes(file("ours"));
        assert.equal(restore().code, 0);
        assert.equal(host().exists("/etc/app/app.conf"), false);
    });

    it("restores the original files, however often quorate changed them", () => {
        host().write("/etc/app/app.conf", "theirs\n");
        host().changes(file("ours"));
        host().changes(file("ours, later"));
        restore();
        assert.equal(host().read("/etc/app/app.conf"), "theirs\n");
    });

    for (const mode of ["0600", "0755"]) {
        it(`restores a file with its original permissions, ${mode}`, () => {
            host().write("/etc/app/app.conf", "theirs\n", Number.parseInt(mode, 8));
            host().changes(file("ours"));
            restore();
            assert.equal(host().mode("/etc/app/app.conf"), mode);
        });
    }

    it("can run twice, and on a host that quorate never changed", () => {
        assert.equal(restore().code, 0);
        host().changes(file("ours"));
        restore();
        assert.equal(restore().code, 0);
    });

    it("kills the processes of pods on cgroup v1 although containerd does not respond, and queries it only twice", async () => {
        const pod = spawn("sleep", ["20"]);
        const exited = once(pod, "exit");
        resettable(host());
        host().fake("systemctl");
        host().fake("ctr", '[[ $* == *"tasks ls"* ]] || exit 124; printf "%s\\n" a b c');
        host().write("/sys/fs/cgroup/freezer/kubepods/burstable/pod1/a/cgroup.procs", `${pod.pid}\n`);
        host().run(`${functions}\nstop_containers`);
        pod.kill("SIGTERM");
        assert.deepEqual(await exited, [null, "SIGKILL"]);
        assert.deepEqual(
            host()
                .calls()
                .filter((call) => call.startsWith("ctr ")),
            ["ctr -n k8s.io tasks ls -q", "ctr -n k8s.io tasks delete --force a b c"],
        );
    });

    it("empties a directory but keeps it, because it may be a mount point", () => {
        host().fake("findmnt", "echo /");
        host().write("/var/lib/kubelet/pods/a/b", "x");
        host().write("/var/lib/kubelet/.hidden", "x");
        assert.equal(host().run(`${functions}\nempty /var/lib/kubelet`).code, 0);
        assert.equal(host().run("ls -A /var/lib/kubelet; echo kept").stdout, "kept\n");
    });
});

describe("the reset of a host and its ownership marker", () => {
    const host = bashHost();
    const reset = (cluster = "") => host().runWith(PROGRAMS, `set -- ${cluster}\n${script}`);
    const foreign = () => {
        resettable(host());
        host().write("/var/lib/etcd/member/snap/db", "theirs");
        host().write("/etc/kubernetes/pki/ca.key", "theirs");
    };

    it("touches nothing on a host without a marker, and reports that", () => {
        foreign();
        const before = host().tree();
        const { code, stderr } = reset();
        assert.equal(code, 1);
        assert.match(stderr, /not reset: there is no \/var\/lib\/quorate\/owner/);
        for (const [path, content] of before) assert.equal(host().tree().get(path), content, path);
        assert.deepEqual(host().calls(), []);
    });

    it("touches nothing on a host of another cluster", () => {
        foreign();
        host().write(MARK, OURS);
        const { code, stderr } = reset("prod");
        assert.equal(code, 1);
        assert.match(stderr, /belongs to cluster sample, not to prod/);
        assert.ok(host().exists("/etc/kubernetes/pki/ca.key"));
        assert.deepEqual(host().calls(), []);
    });

    it("touches nothing on a host of another cluster of the same name", () => {
        foreign();
        host().write(MARK, OURS);
        const { code, stderr } = reset("sample ffff");
        assert.equal(code, 1);
        assert.match(stderr, /belongs to a cluster sample founded as 0f1e2d3c4b5a6978, not as ffff/);
        assert.ok(host().exists("/etc/kubernetes/pki/ca.key"));
        assert.deepEqual(host().calls(), []);
    });

    it("works on a host whose marker has the requested name and ID", () => {
        foreign();
        host().write(MARK, OURS);
        const { stderr } = reset("sample 0f1e2d3c4b5a6978");
        assert.doesNotMatch(stderr, /not reset/);
        assert.equal(host().exists("/etc/kubernetes/pki/ca.key"), false);
    });

    it("cleans a host of the requested cluster", () => {
        foreign();
        host().write(MARK, OURS);
        assert.equal(reset("sample").code, 0);
        assert.equal(host().exists("/etc/kubernetes"), false);
        assert.equal(host().exists("/var/lib/quorate"), false);
    });

    it("keeps encrypted snapshots, and no unencrypted leftovers", () => {
        foreign();
        const directory = "/var/backups/quorate";
        host().write(MARK, OURS);
        for (const file of ["a.tar.zst.age", ".staging/etcd.db"]) host().write(`${directory}/${file}`, "x");
        assert.equal(reset("sample").code, 0);
        assert.equal(host().run(`ls -A ${directory}`).stdout, "a.tar.zst.age\n");
    });
});

describe("the host lock of a reset", () => {
    const host = bashHost();
    const reset = () => host().runWith(PROGRAMS, script);
    beforeEach(() => {
        resettable(host());
        host().write(MARK, OURS);
        host().write("/etc/kubernetes/pki/ca.key", "x");
    });

    it("is the steps' lock, and is held while the reset runs", () => {
        const lock = host().at("/run/quorate.lock");
        host().fake(
            "nft",
            `${host().at("/programs/flock")} -n ${lock} echo free >>${host().at("/turn")} || echo taken >>${host().at("/turn")}`,
        );
        const { code, stderr } = reset();
        assert.equal(code, 0, stderr);
        assert.equal(host().read("/turn"), "taken\n");
        assert.equal(host().mode("/run/quorate.lock"), "0600");
    });

    it("is refused, with no change, while a step holds it", () => {
        host().fake("flock", "exit 1");
        const { code, stderr } = reset();
        assert.equal(code, 1);
        assert.match(stderr, /not reset: another step of quorate has been running here for 4 minutes/);
        assert.ok(host().exists("/etc/kubernetes/pki/ca.key"));
        assert.deepEqual(host().calls(), ["flock -w 240 200"]);
    });

    it("is followed by a new check that the host is still this cluster's", () => {
        host().fake("flock", `rm ${host().at(MARK)}`);
        const { code, stderr } = reset();
        assert.equal(code, 1);
        assert.match(stderr, /not reset: there is no \/var\/lib\/quorate\/owner/);
        assert.ok(host().exists("/etc/kubernetes/pki/ca.key"));
    });
});

describe("a host after its reset @slow", () => {
    const host = bashHost();
    const reset = () => host().runWith(PROGRAMS, script);
    beforeEach(() => resettable(host()));
    /** The paths to which quorate writes. */
    const ours = [
        ...["/etc/kubernetes/quorate/cluster.yaml", "/etc/containerd/config.toml", "/etc/haproxy/quorate/haproxy.cfg"],
        ...["/usr/local/bin/kubelet", "/opt/cni/bin/bridge", "/usr/local/lib/quorate/steps.sh"],
        ...["/etc/systemd/system/kubelet.service", "/etc/systemd/system/kubelet.service.d/10-kubeadm.conf"],
        "/etc/systemd/logind.conf.d/zz-quorate.conf",
    ];
    const install = () => {
        const { code, stderr } = host().step({
            files: ours.map((at) => ({ path: at, mode: "0644", content: "ours" })),
        });
        assert.equal(code, 0, stderr);
        host().write("/var/lib/etcd/member/snap/db", "data");
        host().write(MARK, OURS);
        host().write("/etc/cni/net.d/10-quorate.conflist", "{}");
        host().write("/var/log/pods/x/0.log", "x");
    };

    it("holds nothing of quorate's and no data", () => {
        install();
        const { code, stdout, stderr } = reset();
        assert.equal(code, 0, stderr);
        assert.match(stdout, /: clean$/m);
        const left = host().run("find /etc/ /opt/ /usr/local/ /var/ -type f");
        assert.equal(left.stdout, "");
        assert.ok(host().exists("/var/lib/etcd"), "may be a mount point");
        assert.ok(!host().exists("/etc/systemd/logind.conf.d"));
    });

    const LOCKED = "echo 'dpkg: error: dpkg frontend lock was locked by another process with pid 812' >&2; exit 100";

    it("has no held packages, although apt was locked at first", () => {
        install();
        const [waited, released] = [host().at("/waited"), host().at("/released")];
        host().fake("sleep", `: >${waited}`);
        host().fake("apt-mark", `[ -e ${waited} ] || { ${LOCKED}; }; echo "$*" >${released}`);
        const { code, stderr } = reset();
        assert.equal(code, 0, stderr);
        assert.match(host().read("/released"), /^unhold .*haproxy/);
    });

    it("is not clean while apt stays locked, and names the holder", () => {
        install();
        host().fake("apt-mark", LOCKED);
        const { code, stderr } = host().runWith(PROGRAMS, `sleep() { SECONDS=$((SECONDS + 150)); }\n${script}`);
        assert.equal(code, 1);
        assert.match(stderr, /not clean.*package holds \(timed out after 300 s .* pid 812\)/);
        assert.ok(host().exists(MARK));
        host().fake("apt-mark", "echo 'E: Unable to locate package pound' >&2; exit 100");
        assert.equal(reset().code, 0);
    });

    for (const theirs of ["/etc/containerd/config.toml", "/etc/cni/net.d/99-theirs.conflist", "/opt/cni/bin/theirs"]) {
        it(`still has its owner's ${theirs}`, () => {
            host().write(theirs, "theirs\n");
            install();
            reset();
            assert.ok(host().exists(theirs), "gone");
            assert.equal(host().read(theirs), "theirs\n");
        });
    }

    it("has the same end state wherever the reset was interrupted and rerun @simulation", function () {
        this.timeout(KILL_TIMEOUT_MS);
        host().write("/etc/containerd/config.toml", "theirs\n");
        install();
        host().write("/mounts", `/\n${host().at("/var/lib/kubelet/pods/a")}\n`);
        for (const name of PROGRAMS) host().runWith([name], ":");
        assertSameStateAfterKills(host(), script);
        assert.equal(host().read("/etc/containerd/config.toml"), "theirs\n");
    });

    it("keeps its reset script until nothing else is left, and its marker until last", () => {
        host().write("/usr/local/lib/quorate/reset", script);
        install();
        host().run("echo /usr/local/lib/quorate/reset >>/var/lib/quorate/files");
        host().fake("systemctl", `[ "$1" != reset-failed ] || kill -KILL $(awk '{ print $4 }' /proc/$PPID/stat) $PPID`);
        reset();
        assert.ok(host().exists("/usr/local/lib/quorate/reset"), "cannot be repeated");
        assert.ok(host().exists(MARK));
    });
});
