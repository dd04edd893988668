import assert from "node:assert/strict";
import { replicaOf } from "../../engine/simulation/simControllers";
import { assertNothingBroken, assertNothingLeft } from "../../engine/simulation/invariants";
import { Operator } from "./operator";
import { changeObjects, patchPods } from "../../../../fakes/memoryReads";
import { writingTo } from "../../../../fakes/podObjects";
import { ApiError } from "../../../../../maintenance/ports/apiErrors";

describe("the spread of pods after a run, through the commands @simulation", () => {
    let operator, world;
    const deploy = (owner, nodes, isFollowed?) => {
        if (isFollowed !== undefined) world.spread.set(owner, isFollowed);
        for (const [index, node] of nodes.entries())
            world.pods.set(`${owner}-${index}`, { uid: `${owner}-${index}`, owner, storage: false, node, readyAt: 0 });
    };
    const nodesOf = (name) =>
        [...world.pods.values()].flatMap(({ owner, node }) => (owner === name ? [node] : [])).sort();
    const reboot = () => operator.quorate("reboot --role worker --yes");
    /** Changes the ports once the last host is back, and the run reads the spread, for which it lists all Services. */
    const afterLastHost = (change) =>
        operator.inject((ports) => {
            const faults = {};
            let isChanged = false;
            changeObjects(ports.reads, "v1/services", (services, { namespace }) => {
                const isBack = ["w1", "w2", "w3"].every((name) => world.hosts.get(name).boots > 0);
                if (isChanged || namespace !== undefined || !isBack) return services;
                isChanged = true;
                change(faults, ports.reads);
                return services;
            });
            for (const [port, name] of [
                ["pods", "evict"],
                ["pods", "tryCreate"],
                ["kubelets", "pause"],
            ]) {
                const call = ports[port][name];
                ports[port][name] = async (...args) => (faults[name] ?? call)(...args, call);
            }
        });

    beforeEach(() => {
        operator = new Operator();
        world = Object.assign(operator.world, { spread: new Map() });
        deploy("web", ["w1", "w2", "w3"], true);
    });
    afterEach(() => operator.close());

    for (const command of ["reboot --role worker", "upgrade --packages all --role worker --reboot always"])
        it(`is restored by ${command} with the fewest moves, each during a pause of kubelet`, async () => {
            deploy("plain", ["w1", "w2", "w3"]);
            deploy("six", ["w1", "w1", "w2", "w2", "w3", "w3"], true);
            const moved = [];
            afterLastHost((faults) => {
                faults.evict = (pod, options, evict) => {
                    if (!options.dryRun)
                        moved.push(`${pod.owner} ${world.hosts.get(pod.node).pausedUntil > world.now}`);
                    return evict(pod, options);
                };
            });
            const { code, text } = await operator.quorate(`${command} --yes`);
            assert.equal(code, 0, text);
            assert.deepEqual([nodesOf("web").join(), nodesOf("six").join()], ["w1,w2,w3", "w1,w1,w2,w2,w3,w3"]);
            assert.deepEqual(
                moved.sort(),
                ["six", "six", "web"].map((name) => `Deployment/${name} true`),
            );
            assert.match(text, /; restoring the spread took [\d.]+ s and moved 3 pods\n/);
            assertNothingBroken(world);
            assertNothingLeft(world);
        });

    it("is announced by a plan that drains a node", async () => {
        const announces = async (command) =>
            /^Afterwards, .* spread/m.test((await operator.quorate(`${command} --dry-run`)).text);
        for (const command of ["reboot", "upgrade --packages all --reboot always"]) {
            assert.ok(await announces(command), command);
            assert.ok(!(await announces(`${command} --role load-balancer`)), command);
        }
        for (const command of ["certs renew", "drain w1"]) assert.ok(!(await announces(command)), command);
    });

    it("is left alone for a workload that the run has not drained", async () => {
        deploy("other", ["w2", "w2"], true);
        assert.equal((await operator.quorate("reboot --host w1 --yes")).code, 0);
        assert.deepEqual([nodesOf("web").join(), nodesOf("other").join()], ["w1,w2,w3", "w2,w2"]);
    });

    it("keeps its pod if the scheduler does not follow it", async () => {
        world.spread.set("web", false);
        let before;
        afterLastHost(() => (before = nodesOf("web")));
        const { code, text } = await reboot();
        assert.equal(code, 0, text);
        assert.match(text, /spread of Deployment default\/web is not restored: .*on w\d, which does not help/);
        assert.deepEqual(nodesOf("web"), before);
        assertNothingLeft(world);
    });

    it("gets one move with --no-surge if the scheduler does not follow it", async () => {
        world.spread.set("web", false);
        const { code, text } = await operator.quorate("reboot --role worker --yes --no-surge");
        assert.equal(code, 0, text);
        assert.match(text, /spread of Deployment default\/web is not restored: .*did not choose an emptier node/);
        assert.match(text, /moved 1 pod; 1 workload not spread as declared\n/);
    });

    const hasData = ({ reads }) =>
        patchPods(
            reads,
            ({ spec }) =>
                world.hosts.get("w3").boots > 0 && {
                    spec: {
                        ...writingTo("data"),
                        containers: [{ ...spec.containers[0], ...writingTo("data").containers[0] }],
                    },
                },
        );
    const reading = (change) => () => afterLastHost((_, reads) => change(reads));
    const failing = (name, call) => () => afterLastHost((faults) => (faults[name] = call));
    for (const [what, inject, reason] of [
        [
            "its PDB refuses",
            failing("evict", () => ({ kind: "blocked", reason: "no budget" })),
            /refused \(no budget\)/,
        ],
        ["kubelet cannot be paused", failing("pause", () => ({ kind: "unsafe", reason: "a probe" })), /SIGTERM cannot/],
        [
            "it has no readiness probe",
            reading((reads) =>
                patchPods(reads, ({ spec }) => ({
                    spec: { containers: [{ ...spec.containers[0], readinessProbe: undefined }] },
                })),
            ),
            /readiness/,
        ],
        [
            "a replica has just failed",
            reading((reads) => changeObjects(reads, "v1/pods", (pods, { labels }) => (labels ? pods.slice(1) : pods))),
            /2 of 3/,
        ],
        ["it has local data", () => operator.inject(hasData), /emptyDir/],
        [
            "the API fails",
            reading((reads) => changeObjects(reads, "v1/services", () => Promise.reject(new Error("no route")))),
            /no route/,
        ],
        ["an alert fires", () => afterLastHost(() => (world.blockers = () => [{ name: "DiskFull" }])), /DiskFull/],
        ["a new pod would be rejected", failing("tryCreate", () => new ApiError(403, "no", [])), /dry run/],
    ])
        it(`is named and not moved if ${what}, and the run succeeds`, async () => {
            inject();
            const { code, text } = await reboot();
            assert.equal(code, 0, text);
            assert.match(/spread of Deployment default\/web is not restored: .*/.exec(text)?.[0] ?? text, reason);
            assert.match(text, /are rebooted; 1 workload not spread as declared\n/);
            assert.ok(!nodesOf("web").includes("w3"));
        });

    it("is not restored at the cost of local data, even if the operator has given it up for a drain", async () => {
        operator.inject(hasData);
        assert.equal((await operator.quorate("reboot --role worker --yes --disposable default/web")).code, 0);
        assert.ok(!nodesOf("web").includes("w3"));
    });

    it("is restored although a gate defers a host to the end, whose pods stay", async () => {
        world.inventory.healthChecks = [{ name: "builds", timeout: "10s", pods: { selector: "build" } }];
        world.blockers = () =>
            [...world.pods.values()]
                .filter(({ owner, node }) => owner === "gated" && node === "w1")
                .map(({ uid, node }) => ({ name: `pod default/${uid}`, node }));
        deploy("gated", ["w1", "w1", "w1", "w2"], true);
        const { code, text } = await reboot();
        assert.equal(code, 4, text);
        assert.equal(nodesOf("web").join(), "w1,w2,w3");
        assert.match(text, /spread of Deployment default\/gated is not restored: gate builds selects its pod/);
    });

    it("stops at a replacement that does not become ready, which is a fault of the run", async () => {
        deploy("six", ["w1", "w1", "w2", "w2", "w3", "w3"], true);
        afterLastHost((faults) => {
            faults.evict = async (pod, options, evict) => {
                const result = await evict(pod, options);
                if (!options.dryRun) replicaOf(world, pod.uid).readyAt = Infinity;
                return result;
            };
        });
        const { code, text } = await reboot();
        assert.equal(code, 4, text);
        assert.match(text, /moved 2 pods;.*not healthy afterwards: .* has \d of \d pods available/);
        assert.equal((await reboot()).code, 4);
    });

    it("starts no round after ten minutes", async () => {
        deploy("many", Array(24).fill("w1"), true);
        let start;
        afterLastHost((faults) => {
            start = world.now;
            faults.evict = async (pod, options, evict) => {
                const result = await evict(pod, options);
                if (!options.dryRun) replicaOf(world, pod.uid).readyAt += 100_000;
                return result;
            };
        });
        const { code, text } = await reboot();
        assert.equal(code, 0, text);
        assert.match(text, /is not restored: the time limit is reached/);
        assert.ok(world.now - start < 13 * 60_000, `${world.now - start} ms`);
    });
});
