import assert from "node:assert/strict";
import { inventoryHost } from "../../../maintenance/adapters/ssh/inventoryHost";
import { finishJoinScript, showReplacementScript, startNewMemberScript } from "../../../steps/members/memberScripts";
import { kubeadmInventory } from "../../fakes/kubeadmCluster";
import { bashHost } from "../steps/bashHost";
import { releasedJson } from "./released";
import { loadHostFiles } from "./releasedHost";

/** `stored` is where the installer's file is after the member's data was set aside. */
const MEMBERS = [
    {
        kind: "pod",
        layout: {},
        own: "/etc/kubernetes/manifests/etcd.yaml",
        stored: "/var/lib/quorate/etcd-manifest.yaml",
    },
    { kind: "unit", layout: { etcdUnit: "etcd" }, own: "/etc/etcd.env", stored: "/etc/etcd.env" },
];

describe("an etcd member's replacement that version 0.4.0 started on another installer's host @slow", () => {
    const host = bashHost();

    function run(script: string): string {
        const { code, stdout, stderr } = host().run(script);
        assert.equal(code, 0, stderr);
        return stdout;
    }

    for (const { kind, layout, own, stored } of MEMBERS)
        for (const [stage, progress] of Object.entries({ aside: "aside\n", begun: "aside\nbegun\n" }))
            it(`is found and finished, and leaves only the installer's file and the old data: ${kind}, ${stage}`, () => {
                const name = `0.4.0-etcd-${kind}-${stage}`;
                const inventory = kubeadmInventory(layout);
                const cp1 = inventoryHost(inventory, "cp1");
                loadHostFiles(host(), name);
                run("mkdir -p /etc/kubernetes/manifests");
                host().fake("pgrep", "exit 1");
                host().fake("etcdctl");
                host().fake("systemctl", "case $* in *LoadState*) echo loaded ;; *ActiveState*) echo inactive ;; esac");
                assert.equal(run(showReplacementScript(inventory, "0a", cp1)), progress);
                if (stage === "aside") run(startNewMemberScript(inventory, "cp1=https://a,cp2=https://b", cp1));
                run(finishJoinScript(inventory, cp1));
                assert.deepEqual(run("find /etc/ /var/ -type f | sort").trimEnd().split("\n"), [
                    own,
                    "/var/lib/etcd/replaced-0a/snap/db",
                ]);
                assert.equal(host().read(own), releasedJson(`hosts/${name}.json.br`)[stored].content);
            });
});
