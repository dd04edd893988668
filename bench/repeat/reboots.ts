import assert from "node:assert/strict";
import { suiteCluster } from "../../test/lab/clusterLab";
import { countedInRun, countedText } from "../../test/lab/probing";
import { attack, ensureVegeta, type Attack, type VegetaResults } from "../../test/lab/vegeta";

const REBOOTS = 10;
/** The minimum number of requests in each reboot. */
const REQUESTS = 20_000;
/** The settings of the independent load generator, which is rerun until the reboot has finished. */
const ATTACK = { rate: 10, seconds: 20 };
const CONNECTIONS: readonly Attack["connection"][] = ["new", "reused"];

/** `npm run bench:repeat`, for a quiet machine. It runs in mocha, to create its lab as the long tests do. */
describe(`${REBOOTS} reboots of all hosts in a row`, function () {
    this.timeout(20 * 60_000);
    // Stop at the first failure: the failed run may keep its lock, and the series is no longer consecutive.
    this.bail(true);
    const lab = suiteCluster();
    let program: string;

    before(async () => {
        program = await ensureVegeta();
    });

    /** What an independent load generator sees until the work has finished. */
    async function seenBeside(work: Promise<unknown>): Promise<VegetaResults[]> {
        const seen: VegetaResults[] = [];
        let hasEnded = false;
        const ended = work.finally(() => (hasEnded = true));
        const attacks = CONNECTIONS.map(async (connection) => {
            while (!hasEnded) seen.push(await attack(lab, program, { ...ATTACK, connection }));
        });
        await Promise.all([ended, ...attacks]);
        return seen;
    }

    for (let round = 1; round <= REBOOTS; round++) {
        it(`fail no request, as another load generator agrees: ${round}`, async () => {
            // A large error budget, so that a failed request does not stop the reboot early.
            const options = ["--probe-rate", "100", "--budget-failed", "100000"];
            const reboot = lab.program("npm", "run", "--silent", "lab", "--", "reboot", ...options);
            const seen = await seenBeside(reboot);
            const { status, stdout, stderr } = await reboot;
            const sum = (key: "sent" | "failed") => seen.reduce((total, one) => total + one[key], 0);
            console.log(`      ${countedText(lab)}; the other generator: ${sum("failed")} of ${sum("sent")}`);
            assert.equal(status, 0, stderr + stdout);
            const { sent, failed } = countedInRun(lab);
            assert.ok(sent >= REQUESTS, `${sent} requests`);
            assert.deepEqual([failed, sum("failed")], [0, 0]);
        });
    }
});
