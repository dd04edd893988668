import assert from "node:assert/strict";
import { cpuRequestWarnings } from "../../../../maintenance/doctor/cpuRequests";

const pod = (namespace, owner, name, requests?) => ({
    metadata: { namespace, ownerReferences: [{ kind: "DaemonSet", name: owner, controller: true }] },
    spec: { containers: [{ name: "sidecar" }, { name, resources: { requests } }] },
});

describe("doctor's warning about CPU requests", () => {
    it("names kube-proxy and MetalLB's speaker once each, with the command", () => {
        const proxy = pod("kube-system", "kube-proxy", "kube-proxy");
        assert.deepEqual(
            cpuRequestWarnings([proxy, proxy, pod("lb", "metallb-speaker", "speaker", { memory: "64Mi" })]).map(
                ({ next }) => /`(.*)`/.exec(next)[1],
            ),
            [
                "kubectl -n kube-system set resources daemonset/kube-proxy -c kube-proxy --requests=cpu=100m",
                "kubectl -n lb set resources daemonset/metallb-speaker -c speaker --requests=cpu=100m",
            ],
        );
    });

    it("omits pods that have a request, and unrelated pods", () => {
        const pods = [pod("kube-system", "kube-proxy", "kube-proxy", { cpu: "50m" }), pod("logs", "agent", "agent")];
        assert.deepEqual(cpuRequestWarnings(pods), []);
    });
});
