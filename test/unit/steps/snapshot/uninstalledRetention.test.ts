import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { uninstalledCall } from "../../../../steps/snapshot/uninstalledProgram";
import { kubeadmInventory } from "../../../fakes/kubeadmCluster";
import { bashHost } from "../bashHost";

const DIRECTORY = "/var/backups/quorate";

describe("snapshot retention on another installer's host @slow", () => {
    const host = bashHost();
    const base = { ...kubeadmInventory(), clusterName: "prod", foundingId: "0f1e2d3c4b" };
    const keepOne = { last: 1, hourly: 0, daily: 0, weekly: 0, onDemand: 1 };

    function store(hour, { label = undefined, series = "prod-0f1e2d3c" } = {}) {
        const time = new Date(Date.UTC(2024, 0, 1, hour)).toISOString().replace(/[-:]|\.000/g, "");
        const name = `${series}-${time}-cp1.example.org.on-demand`;
        host().write(`${DIRECTORY}/${name}.json`, JSON.stringify({ name, label }));
        host().write(`${DIRECTORY}/${name}.tar.zst.age`, "data");
        return name;
    }
    function call(verb, snapshotKeep = undefined) {
        const { stdout, stderr } = host().run(
            `${uninstalledCall([verb, "own disk"], { ...base, snapshotKeep }, base.hosts[0])} || echo failed >&2`,
        );
        assert.equal(stderr, "");
        return stdout;
    }
    const assertLeft = (names) =>
        assert.deepEqual(
            readdirSync(host().at(DIRECTORY)).sort(),
            names.flatMap((name) => [`${name}.json`, `${name}.tar.zst.age`]).sort(),
        );

    it("thins out a timer's snapshots by default, and keeps an older labeled one", () => {
        const labeled = store(-1, { label: "before upgrade" });
        const hourly = Array.from({ length: 48 }, (_, hour) => store(hour));
        assert.equal(call("judged").match(/^remove /gm).length, 23);
        assertLeft([labeled, ...hourly]);
        call("prune");
        assertLeft([labeled, ...hourly.slice(23)]);
    });

    it("follows snapshots.keep, but keeps another cluster's snapshot and the one being restored", () => {
        const [restored, , newest] = [0, 1, 2].map((hour) => store(hour));
        const [, labeled] = [3, 4].map((hour) => store(hour, { label: "a" }));
        const other = store(0, { series: "prod-aaaaaaaa" });
        host().write("/var/lib/quorate/restore", JSON.stringify({ snapshot: restored }));
        call("prune", keepOne);
        assertLeft([restored, newest, labeled, other]);
    });

    it("does nothing on a host without snapshots", () => assert.equal(call("judged") + call("prune"), ""));
});
