import assert from "node:assert/strict";
import { parse } from "yaml";
import { parseReleases } from "../../../maintenance/adapters/host/releaseOutput";
import { clusterInventory } from "../../../steps/cluster/inventory";
import { activateKubeletScript, rollBackKubeletScript } from "../../../steps/kubelet/stagedSettings";
import { activateScript, prepareScript, rollBackScript, SHOW_ACTIVE } from "../../../steps/release/releaseScripts";
import { delivery } from "../../../steps/shared/sharedScripts";
import { bashHost } from "../steps/bashHost";
import { fakeKubelet, join, restartsOn, SETTINGS, withPool } from "../steps/kubelet/kubeletHost";
import { configOf, NEW, OLD, releaseOf } from "../steps/release/releaseHost";
import { releasedJson, releasedText } from "./released";
import { loadHostFiles } from "./releasedHost";

describe("what commit 701aac7f stored on a host @slow", function () {
    this.timeout(60_000);
    const host = bashHost();
    const maxPods = () => parse(host().read(SETTINGS)).maxPods;

    function run(script: string, stdin?: string): string {
        const { code, stdout, stderr } = host().run(script, stdin);
        assert.equal(code, 0, stderr);
        return stdout;
    }

    it("keeps the accepted settings and a recovery's etcd endpoint through an upgrade and its rollback", () => {
        loadHostFiles(host(), "701aac7f-manifest-inputs");
        for (const name of ["systemctl", "kubectl", "curl"]) host().fake(name);
        host().fake("ctr", "echo present");
        const inventory = clusterInventory(configOf(NEW), "sha256:0a");
        const cp1 = inventory.hosts.find(({ name }) => name === "cp1");
        const change = { runId: "run-1", from: releaseOf(OLD), to: releaseOf(NEW), restarts: ["control-plane"] };
        const manifest = () => host().read("/etc/kubernetes/manifests/kube-apiserver.yaml");
        const before = manifest();
        // The declared settings have 3 days and three endpoints.
        assert.match(before, /maxage=7\n.*servers=https:\/\/10\.89\.0\.42:2379\n.*v1\.35\.8/);
        run(prepareScript(inventory, cp1, change));
        run(activateScript(inventory, cp1, change));
        assert.equal(manifest(), before.replace("v1.35.8", "v1.36.3"));
        run(rollBackScript(change.runId, []));
        assert.equal(manifest(), before);
        assert.ok(!host().exists("/var/lib/quorate/edits"), "the last rendering was taken for an edit");
    });

    describe("as kubelet settings", () => {
        beforeEach(() => {
            loadHostFiles(host(), "701aac7f-kubelet-settings");
            fakeKubelet(host());
            join(host());
        });

        it("stays staged in pulumi up, which restarts nothing, until a run activates it", () => {
            assert.deepEqual(parseReleases(run(SHOW_ACTIVE), "w1").stagedKubeletFields, ["maxPods"]);
            host().changes(withPool({ maxPods: 200, eventBurst: 2 }));
            assert.deepEqual([maxPods(), restartsOn(host())], [150, 0]);
            run(activateKubeletScript({ runId: "run-2", hasNewReleaseSettings: false }));
            assert.equal(maxPods(), 200);
        });

        it("is rolled back with the run that activated it", () => {
            run(rollBackKubeletScript({ runId: "run-1", hasNewReleaseSettings: false }));
            assert.equal(maxPods(), 100);
        });
    });

    it("keeps its shared scripts next to the current ones, so that a step in its Pulumi state still runs", () => {
        const stored = Object.entries(releasedJson("hosts/701aac7f-shared-scripts.json.br"));
        for (const [file, { content }] of stored) host().write(file, content);
        run(`export LC_ALL=C\n${delivery().script}`, delivery().stdin);
        for (const [file, { content }] of stored) {
            assert.equal(host().read(file), content, file);
            host().write(file, host().moved(content));
        }
        fakeKubelet(host());
        run('script=$(cat); eval "$script"', host().moved(releasedText("hosts/701aac7f-kubelet-step.txt")));
        assert.equal(maxPods(), 100);
    });
});
