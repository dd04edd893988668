import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { parseComparison } from "../../../../maintenance/adapters/host/driftControl";
import { COMPARE, reconcileScript } from "../../../../steps/drift/driftScripts";
import { renderHostScript } from "../../../../steps/hostScript";
import { renderKernel } from "../../../../steps/kernel/kernelScript";
import { configWith } from "../../model/sampleConfig";
import { bashHost } from "../bashHost";
import { assertSameStateAfterKills, KILL_TIMEOUT_MS } from "../killedAtEachLine";

const SYSCTLS = "/etc/sysctl.d/99-zz-quorate.conf";
const MODULES = "/etc/modules-load.d/quorate-node.conf";

function stepWith(settings = {}) {
    const config = configWith((input) => (input.pools = [{ name: "default", ...settings }]));
    return renderKernel(config, config.hosts.at(-1)!);
}

describe("a node's kernel modules and sysctls @slow", () => {
    const host = bashHost();
    const values = () => ["vm.a", "vm.b"].map((key) => host().read(`/kernel/${key}`));
    const both = { kernelModules: ["rbd"], sysctls: { "vm.a": 5, "vm.b": "6 7" } };

    beforeEach(() => {
        const kernel = host().at("/kernel");
        host().write("/kernel/vm.a", "1");
        host().write("/kernel/vm.b", "2\t3");
        host().fake(
            "sysctl",
            `file=${kernel}/\${2%%=*}
            [ -e "$file" ] || exit 1
            if [ "$1" = -n ]; then cat "$file"; echo
            elif [[ $2 == *=bad ]]; then echo "Invalid argument" >&2
            else printf %s "\${2#*=}" | tr ' ' '\\t' >"$file"; fi`,
        );
        host().fake(
            "modprobe",
            `[ "\${!#}" = rbd ] || { echo "Module not found" >&2; exit 1; }
            if [ "$1" = --dry-run ]; then [ -e ${kernel}/rbd ] || echo insmod; else : >${kernel}/rbd; fi`,
        );
    });

    it("change nothing while there are none", () => {
        assert.deepEqual(host().changes(stepWith()), []);
        assert.deepEqual([host().calls(), host().exists("/etc")], [[], false]);
    });

    it("are applied once, and written for the next boot", () => {
        assert.deepEqual(host().changes(stepWith(both)), [
            "module rbd",
            MODULES,
            "sysctl vm.a",
            "sysctl vm.b",
            SYSCTLS,
        ]);
        assert.deepEqual(values(), ["5", "6\t7"]);
        assert.deepEqual([host().read(MODULES), host().read(SYSCTLS)], ["rbd\n", "vm.a = 5\nvm.b = 6 7\n"]);
        assert.deepEqual(host().changes(stepWith(both)), []);
    });

    it("get their first values back when they are removed", () => {
        host().changes(stepWith(both));
        host().changes(stepWith({ sysctls: { "vm.a": 8 } }));
        assert.deepEqual(values(), ["8", "2\t3"]);
        host().changes(stepWith());
        assert.deepEqual([...values(), host().exists(SYSCTLS), host().exists(MODULES)], ["1", "2\t3", false, false]);
    });

    it("leave a removed sysctl to quorate's default", () => {
        host().changes(stepWith(both));
        host().write("/etc/sysctl.d/90-quorate.conf", "vm.a = 4\n");
        host().write("/kernel/vm.a", "4");
        host().changes(stepWith());
        assert.deepEqual(values(), ["4", "2\t3"]);
    });

    it("are rolled back together if the kernel lacks or refuses one", () => {
        host().changes(stepWith({ sysctls: { "vm.a": 5 } }));
        for (const [wrong, expected] of [
            [{ "vm.c": 1 }, /has no vm.c .* rolled back/],
            [{ "vm.b": "bad" }, /refuses vm.b = bad \(Invalid argument\).* rolled back/],
        ] as const) {
            assert.match(host().step(stepWith({ sysctls: { "vm.a": 9, ...wrong } })).stderr, expected);
            assert.deepEqual([...values(), host().read(SYSCTLS)], ["5", "2\t3", "vm.a = 5\n"]);
        }
        assert.deepEqual(host().changes(stepWith({ sysctls: { "vm.a": 5 } })), []);
    });

    it("are rolled back if the node loses the API", () => {
        host().write("/etc/kubernetes/kubelet.conf", "");
        host().write("/var/lib/quorate/owner", "host=w3\n");
        host().fake("kubectl", `[ "$(<${host().at("/kernel/vm.a")})" = 1 ] && echo "True $$"`);
        const step = stepWith(both);
        const { stderr } = host().step({ ...step, body: step.body.replace("holds_within 120", "holds_within 0") });
        assert.match(stderr, /did not stay Ready.* rolled back/);
        assert.deepEqual([...values(), host().exists(SYSCTLS)], ["1", "2\t3", false]);
    });

    it("name a module that cannot be loaded, and leave it out of the next boot", () => {
        const { stderr } = host().step(stepWith({ kernelModules: ["rdb"] }));
        assert.match(stderr, /could not load rdb of kernelModules: Module not found/);
        assert.equal(host().exists(MODULES), false);
    });

    it("are compared and repaired", () => {
        host().write("/step", host().moved(renderHostScript({ ...stepWith(both), bringsLibrary: true })));
        assert.equal(host().run(`script=$(<${host().at("/step")}); eval "$script"`).code, 0);
        const drift = () => parseComparison("w3", host().run(COMPARE).stdout).drift;
        host().write("/kernel/vm.a", "0");
        rmSync(host().at("/kernel/rbd"));
        assert.deepEqual(
            drift().map(({ step, kind, name, summary }) => `${step} ${kind} ${name} ${summary}`),
            ["kernel module rbd is not loaded", "kernel sysctl vm.a is 0, expected 5"],
        );
        assert.equal(host().run(reconcileScript(["kernel"], [])).code, 0);
        assert.deepEqual(drift(), []);
    });

    it("reach the same end state when the step is killed at any line @simulation", () => {
        host().changes(stepWith({ sysctls: { "vm.b": 9 } }));
        assertSameStateAfterKills(host(), stepWith({ ...both, sysctls: { "vm.a": 5 } }));
    }).timeout(KILL_TIMEOUT_MS);
});
