import assert from "node:assert/strict";
import { MANIFEST_COPIES } from "../../../../steps/manifests/manifestScripts";
import { bashHost } from "../bashHost";

const MANIFESTS = "/etc/kubernetes/manifests";
const yaml = (name: string, namespace = "kube-system") => `apiVersion: v1
kind: Pod
metadata:
  labels:
    name: kube-apiserver
  name: ${name}
  namespace: ${namespace}
  annotations:
    name: other
spec:
  containers:
  - image: etcd
    name: etcd
`;
const json = (name: string) => ({
    metadata: {
        labels: { name: "kube-apiserver" },
        name,
        annotations: { a: '{"name":"x"}' },
        namespace: "kube-system",
    },
    spec: { containers: [{ name: "etcd" }] },
});

describe("manifest_copies", () => {
    const host = bashHost();

    function copies(files: Record<string, string>): string[] {
        for (const [name, content] of Object.entries(files)) host().write(`${MANIFESTS}/${name}`, content);
        const { code, stdout, stderr } = host().run(`set -euo pipefail\n${MANIFEST_COPIES}\nmanifest_copies`);
        assert.deepEqual([code, stderr], [0, ""]);
        return stdout.replaceAll(`${MANIFESTS}/`, "").split("\n").filter(Boolean).sort();
    }

    it("prints nothing without the directory", () => assert.deepEqual(copies({}), []));

    it("names every other file that defines one of the four pods", () => {
        const files = {
            "etcd.yaml~": yaml("etcd"),
            "kube-apiserver.yaml.bak": yaml("kube-apiserver"),
            "old one": yaml('"kube-scheduler" # as before', "'kube-system'").replaceAll("\n", "\r\n"),
            "kube-scheduler.yaml": yaml("kube-controller-manager"),
            "compact.json": JSON.stringify(json("etcd")),
            "indented.json": JSON.stringify(json("etcd"), null, 4),
            flow: "kind: Pod\nmetadata: { name: etcd, namespace: kube-system }\n",
        };
        assert.deepEqual(copies(files), Object.keys(files).sort());
    });

    it("ignores the manifests, the user's own pods, and what kubelet does not read", () => {
        const files = {
            "etcd.yaml": yaml("etcd"),
            "kube-apiserver.yaml": yaml("kube-apiserver"),
            "kube-vip.yaml": yaml("kube-vip"),
            "etcd-backup.json": JSON.stringify(json("etcd-backup")),
            "shop.yaml": yaml("etcd", "shop"),
            ".etcd.yaml.swp": yaml("etcd"),
            "old/etcd.yaml.bak": yaml("etcd"),
            "commented.yaml": yaml("etcd").replace(/^/gm, "# "),
            "backup.tar": `etcd.yaml\0\0\n${yaml("etcd")}`,
            empty: "",
        };
        assert.deepEqual(copies(files), []);
    });

    it("prints a name with control characters on one line", () => {
        assert.deepEqual(copies({ "a\nb\x1b": yaml("etcd") }), ["a?b?"]);
    });
});
