import assert from "node:assert/strict";
import { renderEtcdBootstrap } from "../../../../steps/etcd/etcdHostScripts";
import { bashHost } from "../bashHost";
import { configOf, installStep, NEW, stagedPath, withoutSync } from "./releaseHost";

const UNIT = "/etc/systemd/system/quorate-etcd.service";

describe("a changed flag of external etcd", () => {
    const host = bashHost();

    function up(extraArgs = {}): void {
        const change = (input) => (input.etcd = { extraArgs });
        const config = configOf(NEW, change);
        host().changes(installStep(host(), NEW, { role: "etcd", change }));
        host().changes(renderEtcdBootstrap(config, config.hosts[2]!));
    }

    beforeEach(() => {
        withoutSync(host());
        host().fake("systemctl");
        host().write("/etc/kubernetes/quorate/founding", "none");
        up();
        host().write("/etc/kubernetes/quorate/member", "");
    });

    it("is staged, so that no restart but an upgrade's activates it", () => {
        host().write("/var/lib/etcd/member/snap/db", "");
        up({ wrong: 1 });
        assert.doesNotMatch(host().read(UNIT), /--wrong/);
        assert.match(host().read(stagedPath(host(), UNIT)), /--wrong=1/);
        up();
        assert.equal(host().exists(stagedPath(host(), UNIT)), false);
    });

    it("is written immediately if the member has never started", () => {
        up({ corrected: 1 });
        assert.match(host().read(UNIT), /--corrected=1/);
    });
});
