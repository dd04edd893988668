import assert from "node:assert/strict";
import { promoteJob, replaceJob } from "../../../../../maintenance/actions/etcd/members";
import { hasQuorum, recoverJob } from "../../../../../maintenance/actions/recover/recover";
import { OtherMachineError, RemoteError } from "../../../../../maintenance/adapters/ssh/remote";
import type { SshCluster } from "../../../../../maintenance/engine/session";
import { fakeClock } from "../../../../fakes/fakeClock";
import { kubeadmInventory } from "../../../../fakes/kubeadmCluster";
import { inventoryWithExternalEtcd, sampleInventory } from "../../../../fakes/sampleCluster";
import { fenced } from "../../../docs/manualText";
import { EtcdWorld, failing, killAt } from "../../engine/simulation/etcdWorld";

const recover = (cluster: SshCluster) => recoverJob(cluster, { gone: [] });

describe("quorate recover", () => {
    const revive = (world: EtcdWorld, name: string) =>
        Object.assign(world.host(name), { isReachable: true, etcdRuns: true, apiRuns: world.host(name).hasApi });

    for (const [alarm, command] of [
        [undefined, "quorate etcd replace"],
        ["NOSPACE", "quorate etcd repair"],
        ["CORRUPT", "quorate etcd replace cp2 --even-healthy"],
    ])
        it(`is refused with quorum, and names ${command}`, async () => {
            const world = new EtcdWorld();
            if (alarm) world.serving!.alarms.push({ host: "cp2", alarm });
            const { code, error } = await world.run(recover);
            assert.deepEqual([code, error.includes(`\`${command}\``), world.changes], [4, true, []], error);
        });

    it("tells a stack to read the cluster's keys from the survivor", async () => {
        const world = new EtcdWorld();
        world.lose("cp1", "cp3");
        const { err } = await world.run(recover);
        assert.match(err, /next, move cp2 to the top of `hosts`, reinstall cp1, cp3 or /);
    });

    it("is finished after it was killed while the second of two other survivors joined", async () => {
        const world = new EtcdWorld();
        for (const host of ["cp2", "cp3"]) Object.assign(world.host(host), { data: undefined, etcdRuns: false });
        await killAt(world, recover, /^promote cp3/);
        const { code, error } = await world.continue("resume");
        assert.equal(code, 0, error);
        world.assertHealthy("recovered");
    });

    /** A prompt that the operator confirms after this many seconds, during which the cluster changes. */
    async function confirmedAfter(seconds: number, duringPrompt: (world: EtcdWorld) => void) {
        const world = new EtcdWorld();
        world.lose("cp2", "cp3");
        let prompts = 0;
        const ask = async () => {
            if (prompts++ > 0) return "no";
            await world.clock.pause(seconds * 1000);
            duringPrompt(world);
            return "yes";
        };
        return { world, ...(await world.run(recover, { io: { ask } })), prompts };
    }

    it("is refused when lost hosts have come back before the confirmation, since their writes would be lost", async () => {
        const { world, error } = await confirmedAfter(600, (each) => revive(each, "cp2"));
        assert.match(error, /it has quorum/);
        assert.deepEqual([world.changes, world.locks], [[], []]);
    });

    it("prompts again when the plan has changed before the confirmation, and otherwise runs", async () => {
        const changed = await confirmedAfter(600, (world) =>
            Object.assign(world.host("cp2"), { isReachable: true, data: undefined }),
        );
        assert.deepEqual([changed.code, changed.prompts, changed.world.changes], [130, 2, []]);
        const same = await confirmedAfter(600, () => undefined);
        assert.deepEqual([same.code, same.prompts, [...same.world.apiDrained]], [0, 1, ["cp2", "cp3"]]);
        assert.deepEqual(same.world.apiLost, same.world.apiDrained);
    });

    it("is resumed with the hosts that --gone has named", async () => {
        const world = new EtcdWorld();
        for (const host of ["cp2", "cp3"]) world.host(host).etcdRuns = false;
        await killAt(world, (cluster) => recoverJob(cluster, { gone: ["cp2", "cp3"] }), /^replay/);
        assert.equal((await world.continue("resume")).error, "");
        world.assertHealthy("recovered");
    });

    /** Of five members, cp1 and cp2 survive. */
    function twoSurvivors(): EtcdWorld {
        const three = sampleInventory();
        const added = ["cp4", "cp5"];
        const cp1 = three.hosts.find(({ name }) => name === "cp1")!;
        const members = [...three.etcd.members, ...added.map((host) => ({ ...three.etcd.members[0]!, host }))];
        const hosts = [...three.hosts, ...added.map((name) => ({ ...cp1, name }))];
        const world = new EtcdWorld({ ...three, hosts, etcd: { ...three.etcd, members } });
        world.lose("cp3", ...added);
        return world;
    }

    it("prefers an intact survivor to one that has the alarm CORRUPT", async () => {
        const world = twoSurvivors();
        world.host("cp1").isCorrupt = true;
        const { out } = await world.run(recover, { options: { dryRun: true } });
        assert.match(out, /from the data of cp2\.\ncp1 would join it/);
        assert.doesNotMatch(out, /CORRUPT/);
    });

    it("does not use a corrupt survivor that reports no status, and names the command that uses the other", async () => {
        const world = twoSurvivors();
        world.host("cp1").isCorrupt = true;
        // As after a restart without quorum.
        const memberStatus = () => Promise.reject(new Error("context deadline exceeded"));
        const job = (gone: string[]) => (cluster: SshCluster) =>
            recoverJob({ ...cluster, recovery: { ...cluster.recovery, memberStatus } }, { gone });
        assert.match((await world.run(job(["cp3"]))).error, /alarm CORRUPT.*`quorate recover --gone cp3 cp1`/);
        assert.equal(world.host("cp1").data?.name, "own");
        assert.match((await world.run(job(["cp3", "cp1"]))).err, /etcd is recovered from cp2/);
        world.assertHealthy("recovered");
    });

    it("warns in its plan and its result when the only survivor is corrupt", async () => {
        const world = new EtcdWorld();
        world.lose("cp2", "cp3");
        world.host("cp1").isCorrupt = true;
        const warning = /cp1 has the alarm CORRUPT.*`quorate restore`/;
        assert.match((await world.run(recover, { options: { dryRun: true } })).out, warning);
        assert.match((await world.run(recover)).err, warning);
        world.assertHealthy("recovered");
    });

    it("says in its plan that the data of a lone survivor may predate a restore", async () => {
        const world = new EtcdWorld();
        world.lose("cp2", "cp3");
        const { out } = await world.run(recover, { options: { dryRun: true } });
        assert.match(out, /If cp1 has been out of service, as during a restore, its data is from before that/);
    });

    it("abandons a host whose commands fail only if --gone names it", async () => {
        const world = new EtcdWorld();
        world.lose("cp2", "cp3");
        const withBadDisk = (gone: string[]) => (cluster: SshCluster) => {
            const survey = async () => {
                const { storedState, failures } = await cluster.recovery.survey();
                return {
                    storedState,
                    failures: new Map([...failures, ["cp2", new RemoteError("cp2", "I/O error", 126)]]),
                };
            };
            return recoverJob({ ...cluster, recovery: { ...cluster.recovery, survey } }, { gone });
        };
        assert.match((await world.run(withBadDisk([]))).error, /I\/O error/);
        assert.equal((await world.run(withBadDisk(["cp2"]))).error, "");
        world.assertHealthy("recovered");
    });

    it("is rolled back and unlocked although one member has no data, which must not start", async () => {
        const world = new EtcdWorld();
        world.lose("cp2");
        Object.assign(world.host("cp3"), { data: undefined, etcdRuns: false, isHeld: true });
        await killAt(world, recover, /^replay/);
        for (const host of ["cp1", "cp2"]) revive(world, host);
        const { error, err } = await world.continue("abort");
        assert.ok(world.host("cp3").isHeld);
        assert.deepEqual([error, world.locks, world.serving?.name], ["", [], "own"]);
        assert.match(err, /warning: cp3 has no etcd data.*`quorate etcd replace cp3`/);
    });

    it("is rolled back and unlocked although one host does not become ready", async () => {
        const world = new EtcdWorld();
        world.lose("cp2", "cp3");
        await killAt(world, recover, /^replay/);
        for (const host of world.members) revive(world, host);
        const { error, err } = await world.continue(
            "abort",
            failing(/^start cp3/, new RemoteError("cp3", "not ready", 1)),
        );
        assert.deepEqual([error, world.locks], ["", []]);
        assert.match(err, /warning: cp3: not ready/);
    });

    it("is rolled back and unlocked although a load balancer is down", async () => {
        const world = new EtcdWorld();
        world.lose("cp2", "cp3");
        await killAt(world, recover, /^replay/);
        for (const host of world.members) revive(world, host);
        const { error, err } = await world.continue("abort", failing(/^setApi/, new Error("lb2: no SSH")));
        assert.equal(error, "");
        assert.match(err, /warning: .*lb2: no SSH/);
        world.assertHealthy("own");
    });

    it("with external etcd starts the stopped members first, but not in a dry run, and rolls back if they have quorum", async () => {
        const world = new EtcdWorld(inventoryWithExternalEtcd());
        world.lose("e2", "e3");
        await killAt(world, recover, /^replay/);
        revive(world, "e2");
        const before = (change: string) => assert.fail(change);
        assert.match((await world.run(recover, { before, options: { dryRun: true } })).out, /Would start it there/);
        assert.match((await world.run(recover)).err, /the recovery is rolled back/);
        world.assertHealthy("own");
        assert.deepEqual(world.host("cp1").endpoints, ["e1", "e2", "e3"]);
    });
});

describe("etcd of another installer", () => {
    /** A cluster in which one host reports this state of its etcd member. */
    const reporting = (cluster: SshCluster, name: string, found: object): SshCluster => {
        const { recovery } = cluster.recovery;
        const remains = async (host: string) => ({ ...(await recovery.remains(host)), ...(host === name && found) });
        return { ...cluster, recovery: { ...cluster.recovery, recovery: { ...recovery, remains } } };
    };

    it("is recovered with the steps that the manual shows", async () => {
        const { loadBalancers } = sampleInventory();
        const world = new EtcdWorld({
            ...kubeadmInventory({ encryptionFile: "/etc/kubernetes/enc/keys.yaml" }),
            loadBalancers,
        });
        world.lose("cp2", "cp3");
        const { err } = await world.run(recover);
        const result = err.slice(err.indexOf("quorate: etcd is recovered")).replace(/before-\w+/, "before-ID");
        assert.doesNotMatch(result, /^ {7}.*`/m);
        assert.equal(result, fenced("docs/operations/disaster-recovery.md", "recovered kubeadm cluster"));
    });

    it("drains nothing without a known load balancer, and asks for those that its file may lack", async () => {
        const world = new EtcdWorld({ ...kubeadmInventory(), loadBalancers: [], foundingId: undefined });
        world.lose("cp2", "cp3");
        const { err } = await world.run(recover);
        assert.doesNotMatch(err, /drain/);
        assert.match(err, /`quorate discover --save FILE`, with --balancer HOST/);
    });

    it("ends Kubespray's steps with a playbook that reaches the workers", async () => {
        const world = new EtcdWorld({ ...kubeadmInventory(), installer: "kubespray" });
        world.lose("cp2", "cp3");
        assert.doesNotMatch((await world.run(recover)).err.match(/ansible-playbook.*/g).at(-1), /--limit/);
    });

    it("says why hosts count as lost and what it waits for, and waits for no second election after the prompt", async () => {
        const world = new EtcdWorld(kubeadmInventory());
        world.lose("cp2", "cp3");
        const [reported, prompts, times] = [[], [], []];
        const ask = async (text) => (
            prompts.push(text),
            await world.clock.pause(60_000),
            times.push(world.clock.monotonic()),
            "yes"
        );
        const job = (cluster) => recoverJob(cluster, { gone: [], report: (line) => reported.push(line) });
        await world.run(job, { io: { ask }, before: () => void times.push(world.clock.monotonic()) });
        assert.match(prompts[0], /\n {2}cp2: no SSH\n {2}cp3: no SSH\n/);
        assert.match(reported.join("\n"), /up to 15s .*\n.*still has no quorum$/);
        assert.ok(times[1] - times[0] < 15_000, `${times[1] - times[0]} ms`);
    });

    it("abandons a host that was replaced by another machine", async () => {
        const world = new EtcdWorld(kubeadmInventory());
        world.lose("cp2", "cp3");
        const { error } = await world.run((cluster) => {
            const survey = async () => {
                const { storedState, failures } = await cluster.recovery.survey();
                return {
                    storedState,
                    failures: new Map([...failures, ["cp2", new OtherMachineError("cp2", "other CA")]]),
                };
            };
            return recover({ ...cluster, recovery: { ...cluster.recovery, survey } });
        });
        assert.equal(error, "");
        world.assertHealthy("recovered");
    });

    for (const [name, found, isRefused] of [
        ["cp1", { dataProblem: "odd" }, true],
        ["cp1", { joinProblem: "odd" }, false],
        ["cp3", { joinProblem: "odd" }, true],
    ] as const)
        it(`is ${isRefused ? "not " : ""}recovered from cp1 if ${name} has a ${Object.keys(found)[0]}`, async () => {
            const world = new EtcdWorld(kubeadmInventory());
            world.lose("cp2");
            Object.assign(world.host("cp3"), { data: undefined, etcdRuns: false });
            const { code, error } = await world.run((cluster) => recover(reporting(cluster, name, found)));
            assert.deepEqual([code, world.changes.length > 0], isRefused ? [4, false] : [0, true], error);
        });

    it("abandons a host that has data but no manifest only if it is named with --gone", async () => {
        const world = new EtcdWorld(kubeadmInventory());
        world.lose("cp2");
        world.host("cp3").etcdRuns = false;
        const found = { isMember: false, data: undefined, dataProblem: "no manifest" };
        const withGone = (...gone: string[]) =>
            world.run((cluster) => recoverJob(reporting(cluster, "cp3", found), { gone }));
        assert.match((await withGone()).error, /cp3: no manifest/);
        assert.equal((await withGone("cp3")).error, "");
    });

    it("returns a learner to its installer's configuration before `etcd promote` promotes it", async () => {
        const world = new EtcdWorld(kubeadmInventory());
        await killAt(world, (cluster) => replaceJob(cluster, "cp2", { evenHealthy: true }), /^finishJoin/);
        assert.equal(world.host("cp2").isJoining, true);
        assert.equal((await world.run((cluster) => promoteJob(cluster, "cp2"))).error, "");
        assert.equal((await world.continue("resume")).error, "");
        world.assertHealthy("own");
    });

    for (const [found, message] of [
        [{ joinProblem: "odd" }, /cp2: odd/],
        [{ isMember: false }, /no etcd manifest or unit.*`quorate etcd remove cp2`, delete its Node/],
    ] as const)
        it(`stops no member that it could not replace: ${Object.keys(found)[0]}`, async () => {
            const world = new EtcdWorld(kubeadmInventory());
            const { error } = await world.run((cluster) =>
                replaceJob(reporting(cluster, "cp2", found), "cp2", { evenHealthy: true }),
            );
            assert.match(error, message);
            assert.deepEqual(world.changes, []);
        });
});

describe("a cluster whose members fail all linearizable requests", () => {
    const etcd = { view: () => Promise.reject(new Error("context deadline exceeded")) };
    const quorumOf = (seen) => {
        const memberStatus = (host: string) =>
            seen[host] ? Promise.resolve(seen[host]) : Promise.reject(new Error("no SSH"));
        return hasQuorum(["cp1", "cp2", "cp3"], { etcd, memberStatus, clock: fakeClock() } as never);
    };

    it("has quorum while one of them follows a leader: disks are slow, and no host may be abandoned", async () => {
        assert.equal(await quorumOf({ cp1: { leaderId: "b2", learner: false } }), true);
    });

    it("has no quorum without a leader, even if a learner still reports one", async () => {
        assert.equal(await quorumOf({ cp1: { learner: false }, cp2: { leaderId: "b2", learner: true } }), false);
    });
});
