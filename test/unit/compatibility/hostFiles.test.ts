import assert from "node:assert/strict";
import { parseComparison } from "../../../maintenance/adapters/host/driftControl";
import { openHostTeardown } from "../../../maintenance/adapters/host/hostTeardown";
import { parseReleases } from "../../../maintenance/adapters/host/releaseOutput";
import { parseInventory } from "../../../model/inventory";
import { COMPARE, reconcileScript } from "../../../steps/drift/driftScripts";
import { renderFirewall } from "../../../steps/firewall/firewallScript";
import { activateScript, inspectScript, rollBackScript } from "../../../steps/release/releaseScripts";
import { remoteTo } from "../../contract/maintenance/remoteTo";
import { sampleInventory } from "../../fakes/sampleCluster";
import { configWith } from "../model/sampleConfig";
import { bashHost } from "../steps/bashHost";
import { assertRefused, FOUNDING, makeAcceptable } from "../steps/host/acceptableHost";
import { PROGRAMS, script as resetScript, resettable } from "../steps/host/resettableHost";
import { ACTIVE, filesOf, STAGED } from "../steps/release/releaseHost";
import { releasedStack } from "./released";
import { loadHostFiles } from "./releasedHost";
import { linesOf } from "./releasedRuns";

const PREVIOUS = "/usr/local/lib/quorate/previous";
const API_SERVER = "/etc/kubernetes/manifests/kube-apiserver.yaml";

describe("the files that the released version left on a host @slow", () => {
    const host = bashHost();

    function load(role: string): void {
        loadHostFiles(host(), role);
        for (const name of ["systemctl", "sysctl", "apt-mark", "dpkg-query", "kubectl", "kubeadm", "ctr", "ip"])
            host().fake(name);
    }

    function run(script: string): string {
        const { code, stdout, stderr } = host().run(script);
        assert.equal(code, 0, stderr);
        return stdout;
    }

    function editedFiles(): string[] {
        const { drift, unknown } = parseComparison("host", run(COMPARE));
        assert.deepEqual(unknown, []);
        return drift.filter(({ kind }) => kind === "file").map(({ name }) => name);
    }

    for (const [role, file] of Object.entries({
        "control-plane": "/etc/containerd/config.toml",
        "load-balancer": "/etc/haproxy/haproxy.cfg",
    })) {
        it(`match their baseline until one is edited: ${role}`, () => {
            load(role);
            assert.deepEqual(editedFiles(), []);
            host().write(file, "edited\n");
            assert.deepEqual(editedFiles(), [file]);
        });
    }

    it("are restored from their baseline's copies and scripts", () => {
        load("control-plane");
        const steps = ["found", "approver"];
        const files = steps.map(
            (step) => /^file (.*)/m.exec(host().read(`/var/lib/quorate/baseline/${step}.list`))![1]!,
        );
        const contents = () => files.map((file) => host().read(file));
        const before = contents();
        for (const file of files) host().write(file, "edited\n");
        // The fake kubeadm renders the manifests that are in use.
        host().fake("kubeadm", `cp ${host().at("/etc/kubernetes/manifests")}/* "\${KUBEADM_INIT_DRYRUN_DIR:?}"`);
        run(reconcileScript(steps, []));
        assert.deepEqual(contents(), before);
    });

    /** Resets the host, and returns those of these paths that are left. */
    function leftByReset(paths: readonly string[]): string[] {
        resettable(host());
        const { code, stderr } = host().runWith(PROGRAMS, `set -- sample ${FOUNDING}\n${resetScript}`);
        assert.equal(code, 0, stderr);
        return [...paths, "/var/lib/quorate"].filter((path) => host().exists(path));
    }

    describe("with the firewall", () => {
        const RULES = "/usr/local/lib/quorate/ports.nft";
        const DROP_INS = "/etc/systemd/system/nftables.service.d";
        const FILES = [RULES, "/etc/systemd/system/quorate-ports.service", `${DROP_INS}/quorate-ports.conf`];
        beforeEach(() => {
            // A comparison needs the baseline of the other steps, too.
            load("load-balancer");
            loadHostFiles(host(), "0.5.0-firewall");
            for (const name of ["nft", "ss"]) host().fake(name);
            assert.ok(FILES.every((file) => host().exists(file)));
        });

        function runStep(security): void {
            const config = configWith((input) => (input.security = security));
            const w1 = config.hosts.find(({ name }) => name === "w1")!;
            const { code, stderr } = host().step(renderFirewall(w1, config));
            assert.deepEqual([code, stderr, host().exists("/var/lib/quorate/edits")], [0, "", false]);
        }

        it("match their baseline until they are edited", () => {
            assert.deepEqual(editedFiles(), []);
            for (const file of FILES) host().write(file, "edited\n");
            assert.deepEqual(editedFiles().sort(), FILES.toSorted());
        });

        it("get other rules, and are not taken for an edit by hand", () => {
            runStep({ allowFrom: ["198.51.100.0/24"] });
            assert.deepEqual(
                host()
                    .read(RULES)
                    .match(/192\.0\.2\.0|198\.51\.100\.0/g),
                ["198.51.100.0"],
            );
            assert.deepEqual(editedFiles(), []);
        });

        it("are removed when it is turned off", () => {
            runStep({ firewall: false });
            assert.deepEqual([[...FILES, DROP_INS].filter((path) => host().exists(path)), editedFiles()], [[], []]);
        });

        it("are removed by a reset", () => assert.deepEqual(leftByReset([...FILES, DROP_INS]), []));
    });

    it("keep a host whose removal has passed its point of no return from being set up, until it is reset", async () => {
        loadHostFiles(makeAcceptable(host()), "0.5.0-removing");
        const w1 = sampleInventory().hosts.find(({ name }) => name === "w1")!;
        assert.equal((await openHostTeardown(remoteTo("w1", host())).storedState(w1)).isBeingRemoved, true);
        assertRefused(host(), [/its removal from the cluster was interrupted/]);
        assert.deepEqual(leftByReset([]), []);
    });

    describe("in a stopped upgrade", () => {
        const { runId, plan, settings } = JSON.parse(linesOf("lab-upgrade")[0]!);
        const [name] = plan.steps[0].hosts;
        const change = { runId, to: settings.upgrade.to, ...settings.upgrade.hosts[name] };
        const inventory = parseInventory(releasedStack("486e21be-staged").outputs.inventory);
        const own = inventory.hosts.find((each) => each.name === name)!;
        beforeEach(() => load("control-plane"));

        it("name the active and the staged release, and the staged binaries", () => {
            const { active, staged, damaged } = parseReleases(run(inspectScript(inventory, own, change.to)), name);
            assert.deepEqual([active, staged], [change.from, inventory.release]);
            // The fixture has their checksums, but not the binaries.
            assert.ok(damaged.includes(`${STAGED}/files/usr/local/bin/kubelet`), damaged.join());
        });

        it("are activated, and rolled back", () => {
            const inUse = () => filesOf(host(), /^\/(?!etc\/|var\/lib\/quorate\/release)/);
            const before = inUse();
            // The fake kubeadm renders the same manifests as the released version.
            const kubeadm = `#!/bin/bash\ncp ${host().at(PREVIOUS)}/manifests/*.yaml "\${KUBEADM_INIT_DRYRUN_DIR:?}"\n`;
            host().write("/usr/local/bin/kubeadm", kubeadm, 0o755);
            run(`mkdir -p ${STAGED}/files`);
            run(activateScript(inventory, own, change));
            assert.match(host().read(API_SERVER), /kube-apiserver:v1\.36\.3$/m);
            assert.equal(host().read(ACTIVE), host().read(`${STAGED}/release`));
            run(rollBackScript(runId, []));
            assert.deepEqual(inUse(), before);
            assert.ok(!host().exists(`${PREVIOUS}/prepared`));
        });
    });
});
