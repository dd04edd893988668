import assert from "node:assert/strict";
import { eachSeed } from "./drive";
import { PoweredWorld } from "./poweredWorld";
import { random } from "./random";

const SHAPES = {
    "stacked etcd": "lb1 lb2 cp1* cp2* cp3* w1+ w2+ w3+",
    "external etcd": "lb1 e1* e2* e3* cp1 cp2 w1+ w2+",
    "an etcd member on a worker": "lb1 cp1* cp2* w1*+ w2+",
};

function create(shape): PoweredWorld {
    return Object.assign(new PoweredWorld(shape), { webhook: { isExempt: false } });
}

async function succeeds(cluster: PoweredWorld, line: string): Promise<void> {
    const { code, text } = await cluster.quorate(`${line} --yes`);
    assert.equal(code, 0, text);
}

async function assertShutsDown(cluster: PoweredWorld): Promise<void> {
    await succeeds(cluster, "shutdown");
    assert.deepEqual([cluster.on, cluster.world.violations], [[], []]);
}

async function assertStarts(cluster: PoweredWorld): Promise<void> {
    const { code, text } = await cluster.quorate("start --yes");
    if (code !== 0)
        await succeeds(cluster, /`quorate (start --out-of-service none)`/.exec(text)?.[1] ?? assert.fail(text));
    cluster.assertStarted();
}

describe("a shutdown or a start that is killed at each of its changes @simulation", function () {
    this.timeout(0);

    for (const [name, shape] of Object.entries(SHAPES)) {
        async function afterEachKill(command: string, test: (cluster: PoweredWorld) => Promise<void>): Promise<void> {
            for (const isMade of [false, true])
                for (let change = 0; ; change++) {
                    const cluster = create(shape);
                    if (command === "start") await assertShutsDown(cluster);
                    const { wasKilled } = await cluster.quorate(`${command} --yes`, { killedAt: { change, isMade } });
                    if (!wasKilled) {
                        assert.ok(change > 10, `${command} made only ${change} changes`);
                        break;
                    }
                    const last = cluster.changes.at(-1)?.what;
                    // The next command runs on another machine every other time.
                    if (change % 2 === Number(isMade)) cluster.record = undefined;
                    await test(cluster).catch((cause) => {
                        throw new Error(`killed at ${change} (${isMade}) after ${last}: ${cause.message}`, { cause });
                    });
                }
        }

        for (const command of ["shutdown", "start"]) {
            it(`${command} is followed by a start: ${name}`, () => afterEachKill(command, assertStarts));

            it(`${command} is followed by a shutdown and a start: ${name}`, () =>
                afterEachKill(command, async (cluster) => {
                    await cluster.world.pause(30_000);
                    await succeeds(cluster, "shutdown");
                    assert.deepEqual(cluster.on, []);
                    // A cluster that was half started may have pods on a node, and no quorum to delete them.
                    if (command === "start") cluster.world.violations.length = 0;
                    await assertStarts(cluster);
                }));
        }

        eachSeed(`ends started, in whatever order the commands run and are killed: ${name}`, 20, async (seed) => {
            const [rng, cluster] = [random(seed), create(shape)];
            for (let attempt = 0; attempt < 6; attempt++) {
                const killedAt = { change: rng.between(0, 30), isMade: rng.chance(0.5) };
                await cluster.quorate(`${rng.pick(["shutdown", "start"])} --yes`, { killedAt });
                await cluster.world.pause(rng.between(0, 15_000));
            }
            cluster.world.violations.length = 0;
            await assertStarts(cluster);
        });
    }
});
