import assert from "node:assert/strict";
import { record } from "./support/recordedCluster";
import { type RecordedProgram, isSecret } from "./support/recordedProgram";

describe("load balancers with Pound", () => {
    let program: RecordedProgram;
    before(async () => {
        ({ program } = await record((input) => (input.endpoint.kind = "pound")));
    });

    it("get certificates that the first control plane signs, as a secret", () => {
        const signingStep = program.get("sample-control-plane-balancer-certificates");
        assert.ok(signingStep.options.additionalSecretOutputs?.includes("stdout"));
        assert.equal(signingStep.inputs["logging"], "none");
        for (const name of ["lb1", "lb2"]) {
            assert.ok(isSecret(program.get(`${name}-load-balancer-certificates`).inputs["stdin"]));
        }
    });

    it("are changed one at a time, with their certificates, before anything uses the endpoint", () => {
        const order = [
            "sample-control-plane-pki",
            "sample-control-plane-balancer-certificates",
            "lb1-load-balancer-certificates",
            "lb1-load-balancer",
            "lb2-load-balancer-certificates",
            "lb2-load-balancer",
            "sample-control-plane-initialise",
        ];
        for (const [index, name] of order.slice(1).entries()) {
            assert.ok(program.inTurn(order[index] ?? "", name), `${name} did not wait for ${order[index]}`);
        }
    });
});
