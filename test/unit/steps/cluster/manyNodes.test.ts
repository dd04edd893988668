import assert from "node:assert/strict";
import { renderNodes } from "../../../../steps/cluster/nodesScript";
import { renderVerify } from "../../../../steps/cluster/verifyScript";
import { configWith } from "../../model/sampleConfig";
import { bashHost } from "../bashHost";

const names = (count: number) => Array.from({ length: count }, (_, index) => `w${index + 1}`);

describe("the steps of a cluster with many nodes", () => {
    const host = bashHost();
    const verify = renderVerify(configWith());
    const [functions, waits] = verify.body.split(/\n(?=wait_for 120 )/);

    /** Runs the step's waits, each of which times out after one attempt, on a rollout that is complete at the fourth poll. */
    function rollOut(progress: string) {
        host().write("/run/polls", "");
        const polls = `$(wc -l <"${host().at("/run/polls")}")`;
        host().fake("kubectl", `case "$*" in *"get daemonsets"*) echo "${progress.replace("POLLS", polls)}" ;; esac`);
        const others = ["voters_in_sync", "balanced", "nodes_ready", "dns_answers", "serves_metrics"];
        const stubs = `${others.map((name) => `${name}() { :; }`).join("\n")}
            wait_for() { ("\${@:3}") || refuse "timed out waiting for $2"; }
            deployed() { echo >>/run/polls; [ "$(wc -l </run/polls)" = 4 ]; }`;
        return host().step({ ...verify, bringsLibrary: true, body: [functions, stubs, waits].join("\n") });
    }

    it("wait for a DaemonSet's rollout as long as it makes progress", () => {
        const { code, stderr } = rollOut("POLLS 299");
        assert.equal(code, 0, stderr);
    });

    it("time out on a rollout that stalls, even if a pod flaps", () => {
        assert.match(rollOut("1 $((298 + POLLS % 2))").stderr, /timed out waiting for CoreDNS and the DaemonSets/);
    });

    it("read the recorded inventory once for all nodes that are not Ready", () => {
        const workers = names(5);
        host().fake("kubectl", `case "$*" in *"get nodes"*) printf '%s False\\n' ${workers.join(" ")} ;; esac`);
        const settings = { ...verify.settings, names: workers };
        host().step({ ...verify, settings, bringsLibrary: true, body: `${functions}\nexcused_nodes` });
        assert.equal(
            host()
                .read("/calls")
                .match(/get configmap/g)?.length,
            1,
        );
    });

    it("allow a second more for each node that is labeled", () => {
        const step = renderNodes(configWith());
        host().fake("kubectl");
        host().fake("timeout");
        host().changes({ ...step, settings: { ...step.settings, names: names(300) } });
        assert.match(host().read("/calls"), /^timeout \S+ 3(59|60) kubectl .* apply /m);
    });
});
