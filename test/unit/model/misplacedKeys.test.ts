import assert from "node:assert/strict";
import { problemsOf } from "./refusals";
import { sampleInput } from "./sampleConfig";

const messageFor = (settings) =>
    problemsOf({ ...sampleInput(), ...settings })
        .map(({ message }) => message)
        .join("\n");

describe("a key in the wrong place", () => {
    for (const [settings, expected] of [
        [{ kubelet: { maxPods: 200 } }, /"maxPods" \(did you mean kubelet\.extraConfig\.maxPods\?\)/],
        [{ pools: [{ name: "a", maxpods: 200 }] }, /did you mean pools\[0]\.kubelet\.maxPods\?/],
        [{ apiServer: { "event-ttl": "2h" } }, /did you mean apiServer\.extraArgs\.event-ttl\?/],
        [{ oidc: [] }, /did you mean apiServer\.oidc\?/],
        [{ taints: [] }, /did you mean pools\[]\.taints\?/],
        [{ featureGates: {} }, /did you mean .*apiServer\.featureGates or /],
        [{ registries: [{ host: "r.example", password: "hunter2" }] }, /^(?!.*hunter2).*quorate:registryPasswords/],
        [{ ssh: { privateKey: "hunter2" } }, /quorate:sshPrivateKey/],
        [{ snapshots: { webhook: "hunter2" } }, /quorate:snapshotSecrets/],
    ] as const) {
        it(`gets a hint where it belongs: ${JSON.stringify(settings)}`, () =>
            assert.match(messageFor(settings), expected));
    }

    it("gets no suggestion if it fits nowhere, in many places, or only another variant of its section", () => {
        assert.match(messageFor({ kubelet: { colour: 1, name: 1 } }), /^unknown "colour", "name"; /);
        assert.match(
            messageFor({ artifacts: { source: "release", imageRegistry: "a" } }),
            /^unknown "imageRegistry"; /,
        );
    });
});
