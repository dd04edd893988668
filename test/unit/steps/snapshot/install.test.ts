import assert from "node:assert/strict";
import { renderFinalize } from "../../../../steps/controlPlane/controlPlaneScripts";
import { renderSnapshotCredentials, SNAPSHOT_PROGRAM } from "../../../../steps/snapshot/snapshotScripts";
import { RECIPIENTS } from "../../../fakes/ageKeys";
import { configWith } from "../../model/sampleConfig";
import { bashHost } from "../bashHost";
import { fakeSystemd } from "../fakeServices";
import { snapshotStep } from "./program";

const STATE = "/var/lib/quorate/snapshots";
const METRICS = "/var/lib/prometheus/node-exporter/quorate-snapshot.prom";
const CREDENTIALS = 'url = "https://hooks.example.org/"\n[offsite]\nsecret_access_key = a\n';

describe("the installation of snapshots", () => {
    const host = bashHost();
    beforeEach(() => fakeSystemd(host(), {}));

    it("starts a timer, once", () => {
        assert.ok(host().changes(snapshotStep()).includes("quorate-snapshot.timer started"));
        assert.equal(host().mode(SNAPSHOT_PROGRAM), "0755");
        assert.deepEqual(host().changes(snapshotStep()), []);
    });

    it("waits for the first snapshot, also the first for a new key, and for no later one", () => {
        const starts = () =>
            host()
                .calls()
                .filter((call) => call === "systemctl start quorate-snapshot.service");
        host().changes(snapshotStep());
        assert.equal(starts().length, 1);
        host().write(`${STATE}/state`, "looked 1\n");
        host().changes(snapshotStep());
        assert.equal(starts().length, 1);
        host().changes(snapshotStep({ recipients: [RECIPIENTS[1]] }));
        assert.equal(starts().length, 2);
    });

    it("says why the first snapshot has failed, and leaves the next attempt to the timer", () => {
        const fail = `echo "failure offsite cannot be listed" >"${host().at(`${STATE}/state`)}"; exit 1`;
        host().fake("systemctl", `if [ "$*" = "start quorate-snapshot.service" ]; then ${fail}; fi`);
        const { code, stderr } = host().step(snapshotStep());
        assert.equal(code, 0);
        assert.match(stderr, /warning: the first snapshot is missing: offsite cannot be listed; /);
    });

    it("staggers the control planes' checks", () => {
        const firstLook = (place: number) => {
            const timer = snapshotStep({}, place).files?.find(({ path }) => path.endsWith("quorate-snapshot.timer"));
            return /^OnActiveSec=(.*)$/m.exec(timer?.content ?? "")?.[1];
        };
        assert.deepEqual([0, 1, 2].map(firstLook), ["10s", "40s", "70s"]);
    });

    it("keeps credentials from other users, and removes those that are no longer needed", () => {
        host().changes(renderSnapshotCredentials(), CREDENTIALS);
        assert.deepEqual([host().mode(`${STATE}/stores.conf`), host().mode(`${STATE}/webhook`)], ["0600", "0600"]);
        assert.equal(host().read(`${STATE}/stores.conf`), "[offsite]\nsecret_access_key = a\n");
        assert.deepEqual(host().changes(renderSnapshotCredentials(), CREDENTIALS), []);
        host().changes(snapshotStep());
        assert.deepEqual([host().exists(`${STATE}/stores.conf`), host().exists(`${STATE}/webhook`)], [false, false]);
    });

    it("is removed with the settings, but the snapshots stay", () => {
        host().changes(renderSnapshotCredentials(), CREDENTIALS);
        host().changes(snapshotStep());
        const snapshot = "/var/backups/quorate/sample-0f1e2d3c-20261128T100000Z-cp1.json";
        for (const path of [METRICS, snapshot]) host().write(path, "");
        host().write("/etc/kubernetes/kubelet.conf", "client-certificate: /var/lib/kubelet/pki/current.pem\n");
        host().write("/etc/kubernetes/quorate/formed", "");
        const finalize = renderFinalize(configWith());
        assert.deepEqual(host().changes(finalize), ["snapshots ended"]);
        const left = [SNAPSHOT_PROGRAM, STATE, METRICS, snapshot].map((path) => host().exists(path));
        assert.deepEqual(left, [false, false, false, true]);
        assert.ok(host().calls().includes("systemctl disable --now quorate-snapshot.timer"));
        assert.deepEqual(host().changes(finalize), []);
    });
});
