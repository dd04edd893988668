import { rebooted } from "../cluster/rebooted";
import { renewed } from "../cluster/renewed";
import { suiteCluster } from "../clusterLab";
import { RATE } from "../probing";

/** For a quiet machine; `npm run test:lab` has the same under a light load. */
describe("maintenance under full load", function () {
    this.timeout(20 * 60_000);
    const lab = suiteCluster();

    describe("a reboot", () => rebooted(lab, RATE.full));
    describe("a certificate renewal", () => renewed(lab, RATE.full));
});
