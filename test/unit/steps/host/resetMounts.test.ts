import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { renderPrepare } from "../../../../steps/host/prepareScript";
import { configWith } from "../../model/sampleConfig";
import { bashHost } from "../bashHost";
import { MARK, OURS, PROGRAMS, resettable, script } from "./resettableHost";

describe("the reset of a host with links and mounts", () => {
    const host = bashHost();
    const reset = () => host().runWith(PROGRAMS, script);
    const pod = "/var/lib/kubelet/pods/a/volumes/data";
    beforeEach(() => {
        resettable(host());
        host().write(MARK, OURS);
    });

    for (const [name, stays] of [
        ["w1", false],
        ["lb1", true],
    ] as const)
        it(`${stays ? "keeps" : "deletes"} the configuration of the operator's CNI plugin on ${name}`, () => {
            const config = configWith((input) => (input.network.mode = "none"));
            const { files } = renderPrepare(
                config.hosts.find((each) => each.name === name)!,
                config,
            );
            const { path, content } = files!.find((file) => file.path.endsWith("/quorate/network"))!;
            host().write(path, content);
            host().write("/etc/cni/net.d/05-cilium.conflist", "{}");
            assert.deepEqual([reset().code, host().exists("/etc/cni/net.d/05-cilium.conflist")], [0, stays]);
        });

    it("empties the directory behind a link, and keeps both", () => {
        host().write("/var/data/etcd/member/snap/db", "x");
        host().run(`ln -s ${host().at("/var/data/etcd")} ${host().at("/var/lib/etcd")}`);
        const { code, stderr } = reset();
        assert.equal(code, 0, stderr);
        assert.equal(host().run("ls -A /var/data/etcd; ls -A /var/lib/etcd/").stdout, "");
        assert.ok(host().exists("/var/lib/etcd"));
    });

    it("empties the directories if /var/lib itself is a link, and unmounts what is below", () => {
        host().run("mv /var/lib /var/elsewhere; ln -s elsewhere /var/lib");
        host().write("/var/lib/etcd/member/snap/db", "x");
        host().write(`${pod}/theirs`, "x");
        host().write("/mounts", `/\n${host().at("/var/elsewhere/kubelet/pods/a/volumes/data")}\n`);
        const { code, stderr } = reset();
        assert.equal(code, 0, stderr);
        assert.equal(host().run("find /var/elsewhere/ -type f").stdout, "");
        assert.equal(host().read("/mounts"), "/\n");
        assert.ok(
            host()
                .calls()
                .some((call) => call.startsWith("umount ") && call.endsWith("/volumes/data")),
        );
    });

    it("deletes nothing through a volume that cannot be unmounted, fails and names it", () => {
        resettable(host(), "exit 32");
        host().write(`${pod}/theirs`, "x");
        host().write("/var/lib/kubelet/config.yaml", "x");
        host().write("/mounts", `${host().at(pod)}\n`);
        const { code, stdout, stderr } = reset();
        assert.equal(code, 1);
        assert.doesNotMatch(stdout, /clean/);
        assert.match(stderr, /not clean, this is left: \/var\/lib\/kubelet\/pods\/a\/volumes\/data \(still mounted\)/);
        assert.ok(host().exists(`${pod}/theirs`), "deleted through the mount");
        assert.ok(host().exists(MARK), "can be repeated");
    });

    it("lazily unmounts a busy volume", () => {
        resettable(host(), '[ "$1" = --lazy ] || exit 32');
        host().write("/var/lib/kubelet/config.yaml", "x");
        host().write("/mounts", `${host().at("/var/lib/kubelet/with\\x20space")}\n`);
        host().fake("findmnt", `cat ${host().at("/mounts")}`);
        host().fake("umount", `[ "$1" = --lazy ] && [[ $2 == *"/with space" ]] && echo / >${host().at("/mounts")}`);
        const { code, stderr } = reset();
        assert.equal(code, 0, stderr);
        assert.equal(host().exists("/var/lib/kubelet/config.yaml"), false);
    });

    const untold: readonly (readonly [what: string, breaks: () => void])[] = [
        ["there is no findmnt", () => host().run("rm /fakes/findmnt".replace("/fakes", host().at("/fakes")))],
        ["findmnt fails", () => host().fake("findmnt", "echo /; exit 1")],
        ["findmnt prints nothing", () => host().fake("findmnt")],
    ];
    for (const [what, breaks] of untold) {
        it(`deletes no data if the mounts are unknown, as ${what}`, () => {
            host().write(`${pod}/theirs`, "x");
            host().write("/etc/kubernetes/pki/ca.key", "x");
            breaks();
            const { code, stdout, stderr } = reset();
            assert.equal(code, 1);
            assert.doesNotMatch(stdout, /clean/);
            assert.match(stderr, /this is left: \/var\/lib\/kubelet \(mounts cannot be told\); /);
            for (const kept of [`${pod}/theirs`, "/etc/kubernetes/pki/ca.key", MARK])
                assert.ok(host().exists(kept), kept);
        });
    }

    it("unmounts the pods' network namespaces, but not the owner's", () => {
        const names = ["cni-0a1b", "theirs", "cni-2c3d"];
        host().write("/mounts", ["/", ...names.map((name) => host().at(`/run/netns/${name}`)), ""].join("\n"));
        const { code, stderr } = reset();
        assert.equal(code, 0, stderr);
        assert.equal(host().read("/mounts"), "/\n/run/netns/theirs\n");
    });

    it("continues once the remaining mounts are gone", () => {
        resettable(host(), "exit 32");
        host().write("/mounts", `${host().at(pod)}\n`);
        host().write("/var/lib/kubelet/config.yaml", "x");
        assert.equal(reset().code, 1);
        host().write("/mounts", "/\n");
        assert.equal(reset().code, 0);
        assert.equal(host().run("ls -A /var/lib/kubelet").stdout, "");
    });

    it("spares real mounts: a busy file system, and a bind mount of the same one @slow", function () {
        if (process.getuid?.() !== 0 || !existsSync("/usr/bin/unshare")) this.skip();
        host().run("rm /fakes/findmnt /fakes/umount".replaceAll("/fakes", host().at("/fakes")));
        host().write("/var/theirs/photo.jpg", "theirs");
        host().write("/var/lib/kubelet/config.yaml", "x");
        const { stdout, stderr } = host().run(`
            cat >/run/reset-text <<'END'
${script}
END
            unshare --mount --propagation private bash -c '
                mkdir -p /var/lib/kubelet/pods/a/busy "/var/lib/kubelet/pods/a/of the same"
                mount -t tmpfs none /var/lib/kubelet/pods/a/busy
                touch /var/lib/kubelet/pods/a/busy/data
                mount --bind /var/theirs "/var/lib/kubelet/pods/a/of the same"
                exec 9<"/var/lib/kubelet/pods/a/busy/data"
                bash /run/reset-text
                echo "ended with $?; $(stat -L -c %h /proc/self/fd/9) name"'`);
        assert.match(stdout, /: clean\nended with 0; 1 name/, stderr);
        assert.equal(host().read("/var/theirs/photo.jpg"), "theirs");
        assert.equal(host().run("ls -A /var/lib/kubelet").stdout, "");
    });

    it("fails and names the directory if data cannot be deleted", () => {
        host().write("/var/lib/etcd/member/snap/db", "x");
        host().fake("find", `case "$*" in *etcd*-delete*) exit 1 ;; esac; exec ${host().at("/programs/find")} "$@"`);
        const { code, stderr } = reset();
        assert.equal(code, 1);
        assert.match(stderr, /not clean, this is left: \/var\/lib\/etcd/);
        assert.ok(host().exists(MARK));
    });
});
