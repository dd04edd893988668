import assert from "node:assert/strict";
import { differences } from "../../../../maintenance/export/applyObject";

const pod = (spec: object) => ({ apiVersion: "v1", kind: "Pod", metadata: { name: "web" }, spec });

describe("differences between a manifest and the stored object", () => {
    it("name each changed or dropped field", () => {
        const manifest = { containers: [{ image: "web:1" }], gone: true, big: 2n ** 53n + 1n, version: "1.10" };
        const stored = { containers: [{ image: "mirror/web:1" }], big: 2n ** 53n, version: "1.1" };
        assert.deepEqual(differences(pod(manifest), pod(stored)), [
            ".spec.containers[0].image",
            ".spec.gone",
            ".spec.big",
            ".spec.version",
        ]);
    });

    it("ignore defaults, injected elements, omitted zero values and the spelling of quantities", () => {
        const manifest = { containers: [{ name: "web", limits: { cpu: 0.5, memory: "1024Mi" } }], a: false, b: null };
        const containers = [{ name: "proxy" }, { name: "web", limits: { cpu: "500m", memory: "1Gi" } }];
        assert.deepEqual(differences(pod(manifest), pod({ containers, dnsPolicy: "ClusterFirst" })), []);
    });
});
