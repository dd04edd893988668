import assert from "node:assert/strict";
import { automaticRebootWarnings } from "../../../../maintenance/doctor/hostWarnings";
import { querySucceeded } from "../../../../maintenance/checks/facts/queryResult";
import { statusReport } from "../../../../maintenance/report/statusReport";
import { observation } from "../../../fakes/sampleFacts";
import { CLEAN_PACKAGES } from "../../../fakes/sampleReleases";

describe("hosts that reboot themselves", () => {
    const enabled = { kind: "enabled", program: "unattended-upgrades", file: "/etc/apt/apt.conf" };
    const scheduled = { kind: "scheduled", action: "reboot", at: new Date("2027-01-05T02:00Z") };
    const state = (...automaticReboots) => querySucceeded({ ...CLEAN_PACKAGES, automaticReboots });

    it("leave the status healthy, and get one doctor warning for each cause", () => {
        const { inventory, facts } = observation();
        const packages = { ...facts.packages, cp1: state(enabled), cp2: state(enabled, scheduled) };
        const { healthy, findings } = statusReport({ inventory, facts: { ...facts, packages } });
        assert.equal(healthy, true);
        assert.deepEqual(
            automaticRebootWarnings(findings).map(({ subject, cause }) => `${subject}: ${cause}`),
            [
                "hosts cp1, cp2: unattended-upgrades may reboot the host without a drain, even while another host is down",
                "host cp2: a reboot is scheduled for 2027-01-05 02:00 UTC",
            ],
        );
    });
});
