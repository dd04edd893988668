import assert from "node:assert/strict";
import { parse } from "yaml";
import { parseReleases } from "../../../../maintenance/adapters/host/releaseOutput";
import { similarKubeletField } from "../../../../model/cluster/kubeletFields";
import { COMPARE } from "../../../../steps/drift/driftScripts";
import { HARMLESS_FIELDS } from "../../../../steps/kubeletFields/kubeletFiles";
import { activateKubeletScript, rollBackKubeletScript } from "../../../../steps/kubelet/stagedSettings";
import { SHOW_ACTIVE } from "../../../../steps/release/releaseScripts";
import { bashHost } from "../bashHost";
import { loaded } from "../fakeServices";
import { assertSameStateAfterKills, KILL_TIMEOUT_MS } from "../killedAtEachLine";
import { fakeKubelet, join, restartsOn, SETTINGS, withPool } from "./kubeletHost";

const STAGED = "/var/lib/quorate/kubelet/staged";
const STATES = ["/var/lib/kubelet/cpu_manager_state", "/var/lib/kubelet/memory_manager_state"];
const CHANGE = { runId: "1", hasNewReleaseSettings: false };
const OLD = { systemReserved: { cpu: "100m" }, eventBurst: 1 };
const NEW = { systemReserved: { cpu: "400m" }, eventBurst: 1 };

describe("kubelet settings that can affect running pods @slow", function () {
    this.timeout(30_000);
    const host = bashHost();
    const succeeds = (result) => (assert.equal(result.code, 0, result.stderr), result);
    const up = (fields) => succeeds(host().step(withPool(fields)));
    const reconcile = (fields) =>
        succeeds(
            host().step({
                ...withPool(fields),
                prelude: `QUORATE_REVERT=/var/lib/quorate/edits/1\n${withPool(fields).prelude}`,
            }),
        );
    const restart = () => succeeds(host().run("systemctl restart kubelet.service"));
    const activate = (change = CHANGE) => succeeds(host().run(activateKubeletScript(change)));
    const rollBack = (change = CHANGE) => succeeds(host().run(rollBackKubeletScript(change)));
    const stagedFields = () => parseReleases(succeeds(host().run(SHOW_ACTIVE)).stdout, "w1").stagedKubeletFields;
    const drift = () =>
        host()
            .run(COMPARE)
            .stdout.match(/^file.*/gm) ?? [];
    const stateFiles = () => STATES.filter((file) => host().exists(file));
    const writeStates = () => STATES.forEach((file) => host().write(file, "{}"));
    const edit = (line) => host().write(SETTINGS, `${host().read(SETTINGS)}${line}\n`, 0o600);
    const savedCopy = (text) =>
        host().read(/saved as ([^\s,]+)/.exec(text)![1]!.replace(SETTINGS, host().at(SETTINGS)));
    const runningFields = () => {
        const { apiVersion: _, kind: __, ...fields } = parse(loaded(host(), "kubelet.service").split("[Service]")[0]!);
        return fields;
    };
    const nodeWith = (fields) => (up(fields), join(host()));

    beforeEach(() => fakeKubelet(host()));

    it("are all fields except those in the table, which lists only real fields", () => {
        const unknown = HARMLESS_FIELDS.filter((name) => similarKubeletField(name) === undefined);
        assert.deepEqual(unknown, ["serverTLSBootstrap"]);
    });

    it("are staged with a warning, survive a restart as staged, and are unstaged by a revert", () => {
        nodeWith({ ...OLD, maxPods: 200 });
        assert.deepEqual(runningFields(), { ...OLD, maxPods: 200 });
        const { stderr } = up({ ...NEW, ofTomorrow: "a\nb: c\n" });
        assert.equal(restartsOn(host()), 0);
        assert.match(stderr, /warning: .* staged.*: systemReserved, ofTomorrow, maxPods; .*quorate upgrade/);
        assert.deepEqual([stagedFields(), drift()], [["systemReserved", "ofTomorrow", "maxPods"], []]);
        restart();
        assert.deepEqual(runningFields(), { ...OLD, maxPods: 200 });
        assert.equal(up({ maxPods: 200, ...OLD }).stderr, "");
        assert.deepEqual([host().exists(STAGED), restartsOn(host())], [false, 1]);
    });

    it("restart nothing if they are a node's first settings, and leave no drift if they were its last", () => {
        nodeWith({});
        up({ maxPods: 200 });
        assert.deepEqual([stagedFields(), restartsOn(host())], [["maxPods"], 0]);
        activate();
        up({});
        restart();
        assert.deepEqual([runningFields(), stagedFields()], [{ maxPods: 200 }, ["maxPods"]]);
        activate({ ...CHANGE, runId: "2" });
        restart();
        assert.deepEqual([runningFields(), stagedFields(), drift()], [{}, [], []]);
    });

    it("are adopted from a host that an earlier version has set up", () => {
        nodeWith(OLD);
        succeeds(host().run("rm -r /var/lib/quorate/kubelet /var/lib/quorate/baseline"));
        assert.deepEqual([host().changes(withPool(OLD)), stagedFields()], [[], []]);
    });

    it("do not hold back a harmless field, which survives their activation and rollback", () => {
        nodeWith(OLD);
        up({ ...NEW, eventBurst: 2 });
        assert.deepEqual(runningFields(), { ...OLD, eventBurst: 2 });
        assert.match(host().step(withPool({ ...NEW, eventBurst: -1 })).stderr, /rolled back/);
        activate();
        restart();
        assert.deepEqual([runningFields(), stagedFields(), drift()], [{ ...NEW, eventBurst: 2 }, [], []]);
        assert.deepEqual(host().changes(withPool({ ...NEW, eventBurst: 2 })), []);
        up({ ...NEW, eventBurst: 3 });
        rollBack();
        assert.deepEqual(
            [runningFields(), stagedFields(), drift()],
            [{ ...OLD, eventBurst: 3 }, ["systemReserved"], []],
        );
    });

    it("are rolled back only by the run that has activated them", () => {
        nodeWith(OLD);
        up(NEW);
        activate();
        activate();
        restart();
        rollBack({ ...CHANGE, runId: "2" });
        assert.deepEqual(runningFields(), NEW);
        rollBack();
        assert.deepEqual(runningFields(), OLD);
    });

    for (const [title, fields, hasNewReleaseSettings, kept] of [
        ["a new policy", { ...OLD, cpuManagerPolicy: "static" }, false, []],
        ["a new reservation", NEW, false, []],
        ["the release's settings", OLD, true, []],
        ["another field", { ...OLD, maxPods: 9 }, false, STATES],
    ] as const)
        it(`${kept.length > 0 ? "keep" : "remove"} the resource managers' state for ${title}`, () => {
            nodeWith(OLD);
            up(fields);
            writeStates();
            activate({ ...CHANGE, hasNewReleaseSettings });
            assert.deepEqual(stateFiles(), kept);
            assert.equal(host().exists("/services/kubelet.service.active"), kept.length > 0, "it would rewrite them");
            writeStates();
            rollBack({ ...CHANGE, hasNewReleaseSettings });
            assert.deepEqual([stateFiles(), runningFields()], [[], OLD]);
        });

    it("are applied immediately if kubelet crashes with the active ones, but not by reconcile", () => {
        nodeWith({ maxPods: -1 });
        reconcile({ maxPods: 9 });
        assert.deepEqual(runningFields(), { maxPods: -1 });
        up({ maxPods: 9 });
        assert.deepEqual([runningFields(), stagedFields()], [{ maxPods: 9 }, []]);
    });

    it("stay staged when reconcile reverts an edit", () => {
        nodeWith(OLD);
        up(NEW);
        edit("maxPods: 200");
        assert.match(up(NEW).stderr, /edited by hand and is kept/);
        assert.match(savedCopy(reconcile(NEW).stderr), /maxPods: 200/);
        assert.deepEqual([runningFields(), stagedFields(), drift()], [OLD, ["systemReserved"], []]);
    });

    it("are not taken from a kubelet that runs with an edit, except in a drain", () => {
        nodeWith(OLD);
        edit("maxPods: 200");
        restart();
        host().write("/started-later", "");
        assert.match(up(OLD).stderr, /edited by hand and is kept/);
        assert.deepEqual(stagedFields(), []);
        const restore = host().save();
        for (const [command, eventBurst] of [
            [up, 2],
            [reconcile, 1],
        ] as const) {
            restore();
            assert.match(savedCopy(command({ ...OLD, eventBurst }).stderr), /maxPods: 200/);
            assert.deepEqual(
                [runningFields(), stagedFields(), drift()],
                [{ ...OLD, eventBurst, maxPods: 200 }, ["maxPods"], []],
            );
        }
    });

    it("replace an edit at their activation, which saves and names it", () => {
        nodeWith(OLD);
        up(NEW);
        edit("# mine");
        assert.match(savedCopy(activate().stdout), /# mine/);
        assert.deepEqual(drift(), []);
    });

    it("reach the same end state when staging, activation or rollback is killed at any line @simulation", () => {
        nodeWith(OLD);
        const killing = { ignore: /^\/run\// };
        const step = withPool({ ...NEW, eventBurst: 2 });
        for (const script of [step, activateKubeletScript(CHANGE), rollBackKubeletScript(CHANGE)]) {
            writeStates();
            assertSameStateAfterKills(host(), script, killing);
        }
        assert.deepEqual([runningFields(), stagedFields()], [{ ...OLD, eventBurst: 2 }, ["systemReserved"]]);
    }).timeout(KILL_TIMEOUT_MS);
});
