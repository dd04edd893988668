import assert from "node:assert/strict";
import { Operator } from "./operator";
import { changeObjects } from "../../../../fakes/memoryReads";

describe("a Deployment's only pod, through the commands", () => {
    let operator, world;
    beforeEach(() => {
        operator = new Operator();
        world = Object.assign(operator.world, { singles: new Set(["web"]) });
        world.pods.set("web-0", { uid: "web-0", owner: "web", storage: false, node: "w1", readyAt: 0 });
    });
    afterEach(() => operator.close());
    const isSurged = () => world.surges.some(({ owner }) => owner === "web");

    for (const command of ["reboot --role worker", "drain w1", "upgrade --packages all --host w1 --reboot always"]) {
        it(`is surged by ${command}, and never down`, async () => {
            world.surge = true;
            const { code, text } = await operator.quorate(`${command} --yes`);
            assert.equal(code, 0, text);
            assert.match(text, /New pod first: Deployment default\/web on w1/);
            assert.doesNotMatch(text, /Down while/);
            assert.deepEqual([world.violations, isSurged()], [[], true]);
        });

        it(`may share a volume with its replacement only in ${command} --surge`, async () => {
            world.pods.get("web-0").volume = { kind: "hostPath", path: "/mnt/nas", files: 0 };
            const { text } = await operator.quorate(`${command} --dry-run`);
            assert.match(text, /cannot surge, because it writes to the volume files/);
            assert.equal((await operator.quorate(`${command} --yes --surge`)).code, 0);
            assert.ok(isSurged());
        });

        it(`is evicted by ${command} --no-surge, whose plan announces the outage`, async () => {
            const { code, text } = await operator.quorate(`${command} --yes --no-surge`);
            assert.equal(code, 0, text);
            assert.match(text, /Down while its only ready pod moves.*\n.*default\/web/);
            assert.deepEqual(world.surges, []);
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
        operator.inject(({ reads }) => changeObjects(reads, "v1/services", () => []));
        const { code, text } = await operator.quorate("reboot --role worker --yes");
        assert.equal(code, 0, text);
        assert.match(text, /default\/web on w1: cannot surge, because it is behind no Service/);
        assert.ok(!isSurged());
    });
});
