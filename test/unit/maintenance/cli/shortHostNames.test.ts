import assert from "node:assert/strict";
import { suggestHost, unknownHostAdvice } from "../../../../maintenance/base/suggestHost";
import { requireMember } from "../../../../maintenance/phases/etcd/preflight";
import { Operator } from "../rolling/preflight/operator";

describe("a short host name", () => {
    let operator: Operator;
    before(() => {
        operator = new Operator("cp1* w1 w10");
        const text = JSON.stringify(operator.world.inventory);
        operator.world.inventory = JSON.parse(text.replace(/"((cp|w)\d+)"/g, '"$1.lab.test"'));
    });
    after(() => operator.close());

    for (const line of ["reboot --host w1", "certs renew --host w1", "drain w1", "undrain w1", "fence w1"])
        it(`gets the full name, and no option that may not have been typed: ${line}`, async () => {
            const { code, error } = await operator.quorate(line);
            assert.equal(code, 2);
            assert.match(error, /w1: is no host of \S+; did you mean w1\.lab\.test\?/);
            assert.doesNotMatch(error, /--host/);
        });

    it("gets the full name of a worker to skip, and of an etcd member's host", async () => {
        assert.match((await operator.quorate("reboot --out-of-service w1")).error, /did you mean w1\.lab\.test\?/);
        assert.throws(() => requireMember(operator.world.inventory, "cp1"), /did you mean cp1\.lab\.test\?/);
    });

    it("gets every name that differs only in its domain or case", () => {
        const names = ["w1.a.test", "w1.b.test", "w2", "10.0.0.1"];
        assert.equal(suggestHost("w1", names), "did you mean w1.a.test or w1.b.test?");
        assert.equal(suggestHost("W2.a.test", names), "did you mean w2?");
        for (const typed of ["w", "w1.c.test", "10.0.0.2"]) assert.equal(suggestHost(typed, names), undefined);
    });

    it("lists the valid names if none is alike, and suggests but does not list the other known ones", () => {
        assert.equal(unknownHostAdvice("w3", ["w1", "w2"], ["w3.a.test"]), "did you mean w3.a.test?");
        assert.equal(unknownHostAdvice("w4", ["w1", "w2"], ["w3.a.test"]), "write one of w1, w2");
    });
});
