import assert from "node:assert/strict";
import { defragJob } from "../../../../maintenance/actions/etcd/defrag";
import { moveLeaderJob, removeJob, replaceJob } from "../../../../maintenance/actions/etcd/members";
import { recoverJob } from "../../../../maintenance/actions/recover/recover";
import { restoreJob, undoRestoreJob } from "../../../../maintenance/actions/restore/restore";
import { EtcdWorld, KEY_FILE, killAt, SNAPSHOT } from "./simulation/etcdWorld";

const restore = (cluster) => restoreJob(cluster, SNAPSHOT, { identities: "key" });
const recover = (cluster) => recoverJob(cluster, { gone: [] });
const replace = (cluster) => replaceJob(cluster, "cp2", { evenHealthy: true });
const undo = (cluster) => undoRestoreJob(cluster, { identities: "key" });

const starts = (job) => (world, options) => world.run(job, { options });
const continues = (verb) => (world, options) => world.continue(verb, { options: { key: KEY_FILE, ...options } });
const losesQuorum = (world) => world.lose("cp2", "cp3");
const killsRestore = (world) => killAt(world, restore, /^exchangeData cp2/);

describe("a command without a terminal", () => {
    for (const [name, setUp, command, plan] of [
        ["recover", losesQuorum, starts(recover), /cp2, cp3 would be given up permanently/],
        ["restore", () => undefined, starts(restore), new RegExp(SNAPSHOT)],
        ["restore --undo", killsRestore, starts(undo), /what was written since is lost/],
        ["etcd replace", () => undefined, starts(replace), /Would replace the etcd member of cp2/],
        ["etcd remove", (world) => world.lose("cp3"), starts((cluster) => removeJob(cluster, "cp3")), /Would remove/],
        ["resume of a restore", killsRestore, continues("resume"), new RegExp(SNAPSHOT)],
        ["abort of a restore", killsRestore, continues("abort"), /what was written since is lost/],
        [
            "resume of a recovery",
            (world) => (losesQuorum(world), killAt(world, recover, /^exchangeData/)),
            continues("resume"),
            /given up permanently/,
        ],
    ])
        it(`prints its plan, and changes nothing without --yes: ${name}`, async () => {
            const world = new EtcdWorld();
            await setUp(world);
            const before = structuredClone([world.changes, world.locks]);
            const refused = await command(world, { yes: false, json: true });
            assert.deepEqual([refused.code, refused.out, world.changes, world.locks], [4, "", ...before]);
            assert.match(refused.err, plan);
            assert.match(refused.error, /nothing was changed; .* with --yes$/);

            const { code, err, error } = await command(world, { yes: true });
            assert.equal(code, 0, error);
            assert.match(err, plan);
        });

    for (const [name, setUp, command, plan] of [
        ["etcd defrag", () => undefined, starts((cluster) => defragJob(cluster, { force: true })), /would defragment/],
        ["etcd move-leader", () => undefined, starts((cluster) => moveLeaderJob(cluster, "cp3")), /Would transfer/],
        ["abort of a replacement", (world) => killAt(world, replace, /^stop/), continues("abort"), /Would restart/],
    ])
        it(`prints its plan, and starts if nothing is lost: ${name}`, async () => {
            const world = new EtcdWorld();
            await setUp(world);
            const { code, err, error } = await command(world, { yes: false });
            assert.equal(code, 0, error);
            assert.match(err, plan);
        });
});
