import assert from "node:assert/strict";
import { Operator } from "./operator";

describe("load balancers with distinct setups", () => {
    const WARNING = /warning: lb1: no other load balancer has all its backends/;
    let operator: Operator;
    beforeEach(() => (operator = new Operator()));
    afterEach(() => operator.close());

    async function plan(line: string): Promise<string> {
        const { code, text } = await operator.quorate(`${line} --dry-run`);
        assert.equal(code, 0, text);
        return text;
    }

    it("get a warning if no other can take over", async () => {
        assert.doesNotMatch(await plan("reboot"), /no other load balancer/);
        const [, lb2] = operator.world.inventory.loadBalancers;
        lb2.backends = lb2.backends.filter(({ purpose }) => purpose === "api");
        for (const line of ["reboot", "drain lb1"]) assert.match(await plan(line), WARNING);
        assert.doesNotMatch(await plan("reboot --host lb2"), /no other load balancer/);
    });
});
