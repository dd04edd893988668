import assert from "node:assert/strict";
import { rebootJob } from "../../../../maintenance/actions/reboot/reboot";
import { upgradeJob } from "../../../../maintenance/actions/upgrade/upgrade";
import { fakeIo } from "../../../fakes/fakeIo";
import { sampleInventory } from "../../../fakes/sampleCluster";
import { OLD_RELEASE } from "../../../fakes/sampleReleases";
import { REBOOT_W1 } from "../actions/reboot/sampleRebootOptions";
import { simCluster } from "../cli/simExecution";
import { random } from "./simulation/random";
import { simPorts } from "./simulation/simPorts";
import { stage } from "./simulation/simReleases";
import { idleWorld } from "./simulation/world";

const RELEASE = { ...OLD_RELEASE, kubernetes: "1.35.5" };
const reachableFrom = (host) => ({ pods: [`shop/peer-of-${host}`], dns: host !== "w2" });

/** Plans a run, and returns its settings as a resumed run reads them. */
async function plan(job, mode, request, reachable = async (host) => reachableFrom(host)) {
    const sample = sampleInventory();
    const world = idleWorld({ ...sample, release: RELEASE, network: { ...sample.network, mode } });
    stage(world, OLD_RELEASE, RELEASE);
    const ports = simPorts(world, random(1), () => undefined);
    ports.hosts.reachable = reachable;
    const { io, printed } = fakeIo();
    const upgradeOptions = { ...REBOOT_W1, reboot: "required", snapshot: true, ...request };
    const { action, context } = await job(simCluster(world, ports), upgradeOptions, io).plan(undefined, "run-1");
    const stored = JSON.parse(JSON.stringify(action.journal.write(context.settings)));
    return { settings: action.journal.read(stored), err: printed().err };
}

describe("what hosts reach on the network of the operator's CNI plugin", () => {
    it("is recorded for all nodes of a reboot before the first changes, also with --strict", async () => {
        for (const strict of [false, true]) {
            const { settings, err } = await plan(rebootJob, "none", { host: ["w1", "w2", "lb1"], strict });
            assert.deepEqual(settings.reachable, { w1: reachableFrom("w1"), w2: reachableFrom("w2") });
            assert.match(err, /cluster DNS does not respond to w2, so it is not required afterwards/);
        }
    });

    it("is recorded for the control plane that checks the add-ons of an upgrade", async () => {
        const { settings } = await plan(upgradeJob, "none", { host: [], role: ["control-plane"] });
        assert.deepEqual(settings.reachable?.cp1, reachableFrom("cp1"));
    });

    it("is probed again only from a node whose probe has failed", async () => {
        const probed: string[] = [];
        const { settings, err } = await plan(rebootJob, "none", { host: ["w1", "w2"] }, async (host) => {
            if (probed.push(host) === 1) throw new Error("connection reset");
            return reachableFrom(host);
        });
        assert.deepEqual(settings.reachable, { w1: reachableFrom("w1"), w2: reachableFrom("w2") });
        assert.deepEqual(probed, ["w1", "w2", "w1"]);
        assert.match(err, /waiting: the pod network of w1 cannot be probed: connection reset/);
    });

    it("refuses the run if a node cannot be probed", async () => {
        const planning = plan(rebootJob, "none", {}, () => Promise.reject(new Error("no SSH")));
        await assert.rejects(planning, /the pod network of w1 cannot be probed: no SSH/);
    });

    it("is not recorded with flannel", async () => {
        assert.equal((await plan(rebootJob, "host-gw", {})).settings.reachable, undefined);
    });
});
