import assert from "node:assert/strict";
import { CERTS } from "../../../../../maintenance/actions/certs/certs";
import { UPGRADE } from "../../../../../maintenance/actions/upgrade/upgrade";
import { openHostControl } from "../../../../../maintenance/adapters/host/hostControl";
import { openReleaseControl } from "../../../../../maintenance/adapters/host/releaseControl";
import { DetachedHost } from "../../../../fakes/detachedHost";
import { FakeRemote } from "../../../../fakes/fakeRemote";
import { sampleInventory } from "../../../../fakes/sampleCluster";
import { bashHost } from "../../../steps/bashHost";
import { RebootingHost } from "../../phases/rebootingHost";
import { bashRemote } from "../bashRemote";

describe("a control plane whose kubelet is stopped without a drain", () => {
    const host = bashHost();
    const calls = (pattern: RegExp) =>
        host()
            .calls()
            .filter((call) => pattern.test(call));
    const OURS = "2027-01-04T10:00:00.000000Z";
    const KUBELETS = "2027-01-04T10:00:07.481516Z";

    /** @returns the warnings */
    async function stop(kubectl: string, options: object = { keepsNodeReady: true }) {
        const programs = { systemctl: "", "systemd-run": "", pkill: "", pgrep: "exit 1", curl: "echo 200", kubectl };
        for (const [name, body] of Object.entries(programs)) host().fake(name, body);
        const hosts = openHostControl(new DetachedHost(bashRemote(host)), { inventory: sampleInventory() });
        const warnings: string[] = [];
        const warn = (line: string) => void warnings.push(line);
        await hosts.stopApiServer("cp1", { withIngress: false, acceptDowntime: true, warn, ...options });
        return warnings;
    }

    /** Runs the unit that the stop has started; its pauses return immediately. @returns the number of renewals */
    function runUnit() {
        const file = /bash (\S+)$/.exec(calls(/^systemd-run .*node-lease/)[0])[1];
        host().write("/calls", "");
        assert.equal(host().run(`sleep() { SECONDS=$((SECONDS + $1)); }; . ${file}`).code, 0);
        assert.equal(host().exists(file), false);
        return calls(/ patch lease cp1 /).length;
    }
    const afterRenewals = (count: number, then: string, before: string) =>
        `if (($(grep -c ' patch ' ${host().at("/calls")}) >= ${count})); then ${then}; else ${before}; fi`;

    it("has its Lease renewed from before the stop until kubelet renews it again", async () => {
        assert.deepEqual(await stop(afterRenewals(15, `echo ${KUBELETS}`, `echo ${OURS}`)), []);
        assert.match(calls(/node-lease-\d|stop kubelet$/).join("\n"), /^systemd-run .*\nsystemctl stop kubelet$/);
        assert.equal(runUnit(), 15);
    });

    it("does not mistake a renewal from before kubelet's stop for kubelet's return", async () => {
        await stop(afterRenewals(2, afterRenewals(15, `echo ${KUBELETS}`, `echo ${OURS}`), `echo ${KUBELETS}`));
        assert.equal(runUnit(), 15);
    });

    it("uses another control plane if admin.conf names the stopped API server, as with Kubespray", async () => {
        const onlyCp3 = `[[ $* == *--server=https://10.89.0.23:6443* ]] || exit 1`;
        assert.deepEqual(await stop(onlyCp3), []);
        assert.deepEqual(
            calls(/^kubectl/).map((call) => /--server=(\S+)/.exec(call)?.[1]),
            [undefined, "https://10.89.0.22:6443", "https://10.89.0.23:6443"],
        );
    });

    it("becomes NotReady if kubelet never returns @slow", async function () {
        this.timeout(120_000);
        await stop(`echo ${OURS}`);
        const renewals = runUnit();
        assert.ok(renewals > 100 && renewals <= 153, `${renewals}`);
    });

    it("is stopped with a warning if its Lease cannot be renewed", async () => {
        assert.match((await stop("exit 1")).join(), /Lease cannot be renewed.*NotReady/);
        assert.equal(calls(/stop kubelet$/).length, 1);
    });

    for (const [action, sequence, isKept] of [
        [CERTS, "control-plane", true],
        [UPGRADE, "control-plane-in-place", true],
        [UPGRADE, "control-plane", false],
    ])
        it(`is ${isKept ? "" : "not "}kept Ready in the sequence ${sequence} of ${action.name}`, async () => {
            const { scope } = new RebootingHost("cp1");
            scope.settings.upgrade = { hosts: { cp1: {} } };
            const keptReady: boolean[] = [];
            scope.ports.hosts.stopApiServer = async (_, { keepsNodeReady = false }) =>
                void keptReady.push(keepsNodeReady);
            await action.sequences[sequence].away
                .flat()
                .find(({ name }) => name === "stop-api-server")
                .run(scope);
            assert.deepEqual(keptReady, [isKept]);
        });

    it("is kept Ready by a rollback that restarts the control plane, and by no other", async () => {
        const remote = new FakeRemote({ "roll-back-release": {} });
        const releases = openReleaseControl(new DetachedHost(remote), { inventory: sampleInventory() });
        for (const restarts of [["kubelet", "control-plane"], []])
            await releases.rollBack("cp1", "run-1", restarts, () => undefined);
        assert.deepEqual(
            remote.requests.map(({ command }) => command.includes("renew_node_lease")),
            [true, false],
        );
    });

    it("is not kept Ready after a drain", async () => {
        await stop("", {});
        assert.deepEqual(calls(/lease/), []);
    });
});
