import assert from "node:assert/strict";
import { operatorKubeconfig } from "../../../../steps/controlPlane/operatorKubeconfig";
import { configWith } from "../../model/sampleConfig";

const kubeconfig = (server: string) =>
    `apiVersion: v1\nclusters:\n- cluster:\n    certificate-authority-data: Y2E=\n    server: ${server}\n  name: sample\n`;
const original = kubeconfig("https://10.89.0.10:6443");

describe("the operator's kubeconfig", () => {
    it("is the host's own while the endpoint has no name", () => {
        assert.equal(operatorKubeconfig(original, configWith().endpoint), original);
    });

    it("uses the endpoint's name and port, and is otherwise the same", () => {
        const { endpoint } = configWith((input) =>
            Object.assign(input.endpoint, { name: "k8s.example.org", port: 7443 }),
        );
        assert.equal(operatorKubeconfig(original, endpoint), kubeconfig("https://k8s.example.org:7443"));
    });
});
