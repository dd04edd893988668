import assert from "node:assert/strict";
import { parse, stringify } from "yaml";
import { kubeletEdits, upgradeManifest } from "../../../../../maintenance/adapters/kubeadm/edits";

const pod = (flags: string, more = {}, image = "k8s/etcd:3.6.6-0") =>
    stringify(
        { spec: { containers: [{ name: "etcd", image, command: ["etcd", ...flags.split(" ")], ...more }] } },
        { version: "1.1" },
    );
const NEXT = "k8s/etcd:3.6.8-0";
const upgrade = (base, live, next) => upgradeManifest("etcd", { base, live, next });
const container = ({ text }) => parse(text, { version: "1.1" }).spec.containers[0];

describe("edits of a manifest", () => {
    for (const [title, base, live, next, merged] of [
        ["added, changed and removed flags", "--a=1 --b=1", "--a=2 --c=1", "--a=1 --b=1 --d", "--a=2 --c=1 --d"],
        ["repeated flags, in their order", "--a=1", "--a=2 --a=1", "--a=1 --b", "--a=2 --a=1 --b"],
        ["a value in a separate argument", "--a --b", "--a --b --c -1 -v 4", "--a", "--a --c -1 -v 4"],
        ["a change that kubeadm makes, too", "--a=1", "--a=2 --b", "--a=2", "--a=2 --b"],
    ])
        it(`survive as ${title}`, () => {
            const result = upgrade(pod(base), pod(live), pod(next, {}, NEXT));
            assert.deepEqual([container(result).command.join(" "), result.conflicts], [`etcd ${merged}`, []]);
        });

    for (const [title, live, next, field] of [
        ["both change a flag", pod("--a=2 --b"), "--a=3 --b", "--a"],
        ["kubeadm removes a changed flag", pod("--a=2 --b"), "--b", "--a"],
        ["kubeadm changes a removed flag", pod("--b"), "--a=3 --b", "--a"],
        ["the image has a digest", pod("--a=1 --b", {}, "k8s/etcd:3.6.6-0@sha256:ab"), "--a=1 --b", "image.tag"],
        ["the image is a custom build", pod("--a=1 --b", {}, "k8s/etcd:3.6.6-fips"), "--a=1 --b", "image.tag"],
    ])
        it(`conflict if ${title}`, () =>
            assert.deepEqual(upgrade(pod("--a=1 --b"), live, pod(next, {}, NEXT)).conflicts, [field]));

    it("keep a registry, and strings that look like other types", () => {
        const env = ["on", "2024-01-01", "0755", "1:30", "1e3"].map((value, index) => ({ name: `V${index}`, value }));
        const result = upgrade(pod("--a"), pod("--a", { env }, "mirror:5000/etcd:3.6.7-0"), pod("--a", {}, NEXT));
        assert.deepEqual([result.image, container(result).env], ["mirror:5000/etcd:3.6.8-0", env]);
    });

    it("include --initial-cluster-state, unless kubeadm join has written it", () => {
        const base = pod("--initial-cluster=a");
        const edits = (members) =>
            upgrade(base, pod(`--initial-cluster=${members} --initial-cluster-state=existing`), base).edits;
        assert.deepEqual([edits("a").map(({ field }) => field), edits("a,b")], [["--initial-cluster-state"], []]);
    });

    it("are reported without their values, also in a damaged file", () => {
        const { edits } = upgrade(pod("--a"), pod("--a --b=hunter2 --c hunter2 --initial-cluster=x"), pod("--a"));
        assert.deepEqual(
            edits.map(({ field }) => field),
            ["--b", "--c"],
        );
        assert.throws(() => upgrade(pod("--a"), "a: hunter2: b", pod("--a")), {
            message: "/etc/kubernetes/manifests/etcd.yaml is not a valid YAML document (line 1); fix it",
        });
    });
});

describe("edits of a KubeletConfiguration", () => {
    it("do not include what kubeadm itself writes", () => {
        const live =
            "containerRuntimeEndpoint: unix:///x\nresolvConf: /run/systemd/resolve/resolv.conf\nfailSwapOn: false";
        assert.deepEqual(
            kubeletEdits("crashLoopBackOff: {}\nimageMaximumGCAge: 0s\nmaxPods: 9", live).map(
                ({ field, change }) => `${field} ${change}`,
            ),
            ["maxPods removed", "failSwapOn added"],
        );
    });
});
