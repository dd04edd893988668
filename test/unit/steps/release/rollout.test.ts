import assert from "node:assert/strict";
import { rolloutScript } from "../../../../steps/release/releaseScripts";
import { bashHost } from "../bashHost";

/** Revision hash, template generation, Ready, deletion time and start time. */
const POD = {
    old: "h1 1 True <none> then",
    new: "h2 3 True <none> then",
    reverted: "h2 1 True <none> then",
    unready: "h2 3 False <none> then",
    pending: "h2 3 <none> <none> <none>",
    terminating: "h1 1 True now then",
};

describe("the rollout of a DaemonSet on w1, w2 and w3", () => {
    const host = bashHost();

    function poll(pods: string, { w3 = "Unknown", declared = [], set = "4 4 3 3 RollingUpdate", failing = "none" }) {
        const lines = pods
            .split(" ")
            .flatMap((pod, i) => (pod in POD ? `flannel p${i + 1} w${i + 1} ${POD[pod]}` : []));
        host().fake(
            "kubectl",
            `case "$*" in
                *"get ${failing}"*) exit 1 ;;
                *"get nodes"*) printf '%s\\n' "w1 True" "w2 True" "w3 ${w3}" ;;
                *"get daemonset/flannel"*) echo ${set} ;;
                *"get controllerrevisions"*) printf '%s\\n' "flannel 10 h2" "flannel 9 h1" "other 11 h1" ;;
                *"get pods"*) echo "${[`other p0 w1 ${POD.old}`, ...lines].join("\n")}" ;;
                *"rollout status"*) echo 'daemon set "flannel" successfully rolled out' ;;
            esac`,
        );
        const { code, stdout } = host().run(rolloutScript("flannel", declared));
        if (code !== 0) return "fails";
        const deleted = host()
            .read("/calls")
            .match(/(?<=delete pod )\S+/g);
        return `${stdout === "" ? "is complete" : "waits"}${deleted ? ` and deletes ${deleted.join()}` : ""}`;
    }

    for (const [expected, when, pods, given = {}] of [
        ["waits and deletes p1", "a dead worker stalls it", "old old terminating"],
        ["waits and deletes p2", "a dead worker's new pod never starts", "new old pending"],
        ["waits and deletes p2", "a declared worker is Ready", "new old unready", { w3: "True", declared: ["w3"] }],
        ["waits", "the previous pod terminates", "terminating old terminating"],
        ["waits", "the previous pod has no successor yet", "- old terminating"],
        ["waits", "the last pod has no successor yet", "new - terminating"],
        ["waits", "a new pod is not ready", "unready old terminating"],
        ["waits", "a worker went down with its new pod", "old old unready"],
        ["waits", "the controller is behind", "new new terminating", { set: "5 4 3 4 RollingUpdate" }],
        ["waits", "the operator replaces the pods", "old old old", { set: "4 4 3 3 OnDelete" }],
        ["is complete", "only the dead worker is left", "new reverted terminating"],
        ["is complete", "all nodes are Ready and kubectl says so", "", { w3: "True" }],
        ["fails", "the revisions cannot be listed", "old old terminating", { failing: "controllerrevisions" }],
        ["fails", "the pods cannot be listed", "", { failing: "pods" }],
    ])
        it(`${expected} when ${when}`, () => assert.equal(poll(pods, given), expected));
});
