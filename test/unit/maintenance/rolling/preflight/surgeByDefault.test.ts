import assert from "node:assert/strict";
import { Operator } from "./operator";

describe("a Deployment's only pod, through the commands", () => {
    let operator, world, asked;
    beforeEach(() => {
        operator = new Operator();
        world = Object.assign(operator.world, { singles: new Set(["web"]) });
        world.pods.set("web-0", { uid: "web-0", owner: "web", storage: false, node: "w1", readyAt: 0 });
        asked = [];
        operator.inject(({ rollouts }) => {
            const { singles } = rollouts;
            rollouts.singles = (pods, settings) => (asked.push(settings?.surgeShared ?? false), singles(pods));
        });
    });
    afterEach(() => operator.close());

    for (const command of ["reboot --role worker", "drain w1", "upgrade --packages all --host w1 --reboot always"]) {
        it(`is surged by ${command}, and never evicted`, async () => {
            world.surge = true;
            const { code, text } = await operator.quorate(`${command} --yes`);
            assert.equal(code, 0, text);
            assert.match(text, /New pod first: Deployment default\/web on w1/);
            assert.doesNotMatch(text, /Down while/);
            assert.deepEqual([world.violations, world.pods.has("web-0")], [[], false]);
            assert.deepEqual([...new Set(asked)], [false]);
        });

        it(`may share a volume with its replacement in ${command} --surge`, async () => {
            assert.equal((await operator.quorate(`${command} --yes --surge`)).code, 0);
            assert.deepEqual([[...new Set(asked)], world.pods.has("web-0")], [[true], false]);
        });

        it(`is evicted by ${command} --no-surge, whose plan announces the outage`, async () => {
            const { code, text } = await operator.quorate(`${command} --yes --no-surge`);
            assert.equal(code, 0, text);
            assert.match(text, /Down while its only ready pod moves.*\n.*default\/web/);
            assert.deepEqual(world.restarts, []);
        });
    }

    it("takes one line of the plan, however many there are", async () => {
        for (let index = 1; index < 30; index++) {
            world.singles.add(`app${index}`);
            world.pods.set(`a${index}`, { uid: `a${index}`, owner: `app${index}`, node: "w2", readyAt: 0 });
        }
        const { text } = await operator.quorate("reboot --role worker --dry-run");
        assert.equal(text.match(/New pod first/g).length, 1, text);
    });

    it("moves like any other only pod if it cannot surge, and the plan says why", async () => {
        operator.inject(({ rollouts }) => {
            const { singles } = rollouts;
            rollouts.singles = async (pods) => (await singles(pods)).map((pod) => ({ ...pod, obstacle: "is paused" }));
        });
        const { code, text } = await operator.quorate("reboot --role worker --yes");
        assert.equal(code, 0, text);
        assert.match(text, /default\/web on w1: cannot surge, because it is paused/);
        assert.deepEqual(world.restarts, []);
    });
});
