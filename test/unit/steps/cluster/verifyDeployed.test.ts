import assert from "node:assert/strict";
import { parse } from "yaml";
import { clusterInventory } from "../../../../steps/cluster/inventory";
import { renderInventoryRecord } from "../../../../steps/cluster/inventoryRecord";
import { renderVerify } from "../../../../steps/cluster/verifyScript";
import { configWith, OTHER_HOST_KEY } from "../../model/sampleConfig";
import { bashHost } from "../bashHost";

const verification = renderVerify(configWith((input) => (input.hosts.at(-1).instanceId = "pve/vm-2")));
/** The step's functions, and its check of the add-ons' rollout. */
const [functions] = verification.body.split("\nwait_for 120 ");
const step = { ...verification, body: `${functions ?? ""}\ndeployed`, bringsLibrary: true };

const NODES = ["cp1", "cp2", "cp3", "w1", "w2", "w3"];

describe("the verification of the add-ons' rollout @slow", () => {
    const host = bashHost();

    /** Fakes kubectl's output for nodes and for the available pods of CoreDNS, kube-proxy and flannel. */
    function cluster(
        notReady: readonly string[],
        nodes: readonly string[],
        coredns: number,
        onNodes: number,
        template = 1,
    ): void {
        const listed = nodes.map((name) => `${name} ${notReady.includes(name) ? "Unknown" : "True"}`).join("\n");
        const daemons = ["kube-proxy", "flannel"].map(
            (name) => `${name} 1 1 ${nodes.length} ${nodes.length} ${onNodes}`,
        );
        const pods = ["kube-proxy", "flannel"].flatMap((name) =>
            nodes.map((node) => `${name} ${name}-${node} ${node} h 1 True <none> <none>`),
        );
        host().fake(
            "kubectl",
            `case "$*" in
                *"get nodes"*) echo "${listed}" ;;
                *"get node/"*) echo "${listed}" ;;
                *"get configmap"*) cat "${host().at("/record")}" ;;
                *"get daemonset/"*) echo 1 1 ${nodes.length} ${template} RollingUpdate ;;
                *"get pods"*) echo "${pods.join("\n")}" ;;
                *"get controllerrevisions"* | *"-o name") ;;
                *) echo "${[`coredns 1 1 2 2 ${coredns}`, ...daemons].join("\n")}" ;;
            esac`,
        );
    }

    it("finishes when all of them are available", () => {
        cluster([], NODES, 2, 6);
        assert.equal(host().step(step).code, 0);
    });

    it("does not wait for a dead node that this same up removes", () => {
        cluster(["cp9"], [...NODES, "cp9"], 2, 6);
        assert.equal(host().step(step).code, 0);
        cluster(["w9"], [...NODES, "w9"], 1, 6);
        assert.equal(host().step(step).code, 0);
    });

    it("waits for a joining node, and for any missing pods that the dead nodes do not account for", () => {
        cluster(["w3"], NODES, 2, 5);
        assert.notEqual(host().step(step).code, 0);
        cluster(["cp9"], [...NODES, "cp9"], 2, 5);
        assert.notEqual(host().step(step).code, 0);
        assert.match(host().read("/var/log/quorate/verify.log"), /not yet: kube-proxy 1 1 7 7 5/);
    });

    it("deletes the CoreDNS pods of dead nodes that leave, which would be evicted only after minutes", () => {
        cluster(["w3", "w8", "w9"], [...NODES, "w8", "w9"], 0, 5);
        host().step(step);
        const deletions = host()
            .calls()
            .filter((call) => call.includes(" delete "));
        assert.deepEqual(
            deletions.map((call) => /kube-dns.*spec.nodeName=(\S+)/.exec(call)?.[1]),
            ["w8", "w9"],
        );
    });

    for (const check of ["dns_answers", "serves_metrics"])
        it(`deletes them too if their node is still Ready until ${check} is checked`, () => {
            cluster([], [...NODES, "cp9"], 2, 7);
            const [failed, calls] = [host().at("/failed"), host().at("/calls")];
            const stubs = `
                wait_for() { shift 2; "$@" || "$@"; }
                voters_in_sync() { :; }; balanced() { :; }; dns_answers() { :; }; serves_metrics() { :; }
                unready_nodes() { [ ! -e ${failed} ] || echo cp9; }
                ${check}() { touch ${failed}; grep -q 'delete pod.*nodeName=cp9' ${calls}; }`;
            const body = verification.body.replace("\nwait_for 120 ", (rest) => stubs + rest);
            assert.equal(host().step({ ...step, body }).code, 0);
        });

    it("requires at least one CoreDNS pod", () => {
        cluster(["w8", "w9"], [...NODES, "w8", "w9"], 0, 6);
        assert.notEqual(host().step(step).code, 0);
    });

    it("replaces the pods of a rollout that a dead node stalls", () => {
        cluster(["w9"], [...NODES, "w9"], 2, 6, 2);
        assert.notEqual(host().step(step).code, 0);
        assert.match(host().read("/calls"), / delete pod kube-proxy-cp1 /);
    });

    it("does not wait for a kube-proxy that the user's CNI plugin has replaced", () => {
        const body = `${functions}\nkube_proxy_deployed`;
        cluster([], NODES, 2, 6, 2);
        assert.notEqual(host().step({ ...step, body }).code, 0);
        host().fake("kubectl", "[[ $* != *daemonset/* || $* == *--ignore-not-found* ]]");
        assert.equal(host().step({ ...step, body }).code, 0);
    });

    it("does not wait for a worker that is out of service, even if it is Ready", () => {
        cluster([], NODES, 2, 5);
        const { settings } = renderVerify(configWith((input) => (input.hosts.at(-1)!.outOfService = true)));
        assert.equal(host().step({ ...step, settings }).code, 0);
    });

    for (const [waits, node, which, before] of [
        [false, "w3", "worker that has been in service", undefined],
        [true, "cp3", "control plane", undefined],
        [true, "w3", "worker that is new", (input) => input.hosts.pop()],
        [true, "w3", "worker that was reinstalled", (input) => (input.hosts.at(-1).hostKey = OTHER_HOST_KEY)],
        [true, "w3", "worker that has a new address", (input) => (input.hosts.at(-1).address = "10.89.0.99")],
        [true, "w3", "worker that is a new instance", (input) => (input.hosts.at(-1).instanceId = "pve/vm-1")],
        [false, "w3", "worker that is the same instance", (input) => (input.hosts.at(-1).instanceId = "pve/vm-2")],
        [true, "w3", "worker that returns", (input) => (input.hosts.at(-1).outOfService = true)],
    ] as const)
        it(`${waits ? "waits" : "does not wait"} for a NotReady ${which}`, () => {
            const { files } = renderInventoryRecord(clusterInventory(configWith(before), ""));
            host().write("/record", parse(files![0]!.content).data.inventory);
            cluster([node], NODES, 2, 5);
            for (const wait of ["nodes_ready", "deployed"])
                assert.equal(host().step({ ...step, body: `${functions}\n${wait}` }).code !== 0, waits, wait);
        });
});
