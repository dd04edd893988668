import assert from "node:assert/strict";
import {
    parseClusterRelease,
    parseReleases,
    parseRunning,
} from "../../../../../maintenance/adapters/host/releaseOutput";
import { StoredFormatError } from "../../../../../model/storedFormat";
import { releaseLines } from "../../../../../steps/release/declaredRelease";
import { NEXT_MINOR, OLD_RELEASE } from "../../../../fakes/sampleReleases";

const releaseOutputOf = (which: string, release = OLD_RELEASE) =>
    releaseLines(release)
        .map((line) => `${which} ${line}`)
        .join("\n");

describe("the output of the release scripts", () => {
    it("has no release on a host that has recorded none", () => {
        const nothing = { stagedKubeletFields: [], damaged: [], missingImages: [], binaries: [], manifestDiff: [] };
        assert.deepEqual(parseReleases("", "cp1"), { active: undefined, staged: undefined, ...nothing });
    });

    it("has both releases, and what is wrong with the staged one", () => {
        const staged = { ...OLD_RELEASE, ...NEXT_MINOR };
        const output = [
            releaseOutputOf("active"),
            releaseOutputOf("staged", staged),
            "kubelet-field maxPods",
            "damaged /staged/files/kubelet",
            "binary kubernetes v1.36.3",
            "binary etcd cannot execute binary file",
            "binary containerd containerd github.com/containerd/containerd/v2 v2.3.4-rc.1 0f1e2d",
            "missing registry.k8s.io/pause:3.10.1",
            "diff etcd.yaml +    - --quota-backend-bytes=1",
        ];
        assert.deepEqual(parseReleases(output.join("\n"), "cp1"), {
            active: OLD_RELEASE,
            staged,
            stagedKubeletFields: ["maxPods"],
            damaged: ["/staged/files/kubelet"],
            missingImages: ["registry.k8s.io/pause:3.10.1"],
            binaries: [
                { component: "kubeadm", key: "kubernetes", version: "1.36.3" },
                { component: "etcdctl", key: "etcd", version: "cannot execute binary file" },
                { component: "containerd", key: "containerd", version: "2.3.4-rc.1" },
            ],
            manifestDiff: ["etcd.yaml + --quota-backend-bytes=1"],
        });
    });

    for (const [title, from, to] of [
        ["of a newer format", "format=1", "format=2"],
        ["with a damaged version", "etcd=3.6.11", "etcd=$(id)"],
        ["that lacks a key", "runc=", "other="],
    ])
        it(`is refused for a release file ${title}`, () =>
            assert.throws(
                () => parseReleases(releaseOutputOf("active").replace(from, to), "cp1"),
                (error) => error instanceof StoredFormatError && /active release of cp1/.test(error.message),
            ));

    it("has the version of each healthy component, and the highest restart count", () => {
        const output = [
            "running kubelet Kubernetes v1.36.3",
            'running etcd {"etcdserver":"3.7.5","etcdcluster":"3.6.0"}',
            'running kube-apiserver   "gitVersion": "v1.36.3",',
            "running kube-scheduler ",
            "unhealthy containerd containerd.service is not running",
            "restarts quorate-etcd.service ",
            "restarts /var/log/pods/a/etcd 10",
            "restarts /var/log/pods/a/etcd 9",
        ];
        assert.deepEqual(parseRunning(output.join("\n")), {
            versions: [
                { component: "kubelet", key: "kubernetes", version: "1.36.3" },
                { component: "etcd", key: "etcd", version: "3.7.5" },
                { component: "kube-apiserver", key: "kubernetes", version: "1.36.3" },
            ],
            unhealthy: ["containerd: containerd.service is not running"],
            restarts: { "quorate-etcd.service": 0, "/var/log/pods/a/etcd": 10 },
        });
    });

    it("has the cluster's versions, without one for external etcd", () => {
        assert.deepEqual(parseClusterRelease("recorded kubernetes=1.35.4\nimage coredns=dns:v1\n"), {
            recorded: { kubernetes: "1.35.4" },
            images: { coredns: "dns:v1" },
        });
        assert.equal(parseClusterRelease("recorded etcd=3.6.11\nrecorded kubernetes=1.35.4").recorded.etcd, "3.6.11");
        assert.throws(() => parseClusterRelease("image coredns=dns:v1"), /has no kubernetesVersion/);
    });
});
