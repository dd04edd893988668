import type { RebootRequest } from "../../../../../maintenance/actions/reboot/reboot";
import type { RunOptions } from "../../../../../maintenance/cli/options/runOptions";
import { Duration } from "../../../../../model/duration";

const limit = Duration.seconds(60);

/** The parsed options of `quorate reboot --host w1 --no-probe`, with timeouts for tests. */
export const REBOOT_W1: RebootRequest & RunOptions = {
    cwd: "/",
    json: false,
    timeout: limit,
    probe: false,
    host: ["w1"],
    role: [],
    onlyRequired: false,
    dryRun: false,
    maxParallelWorkers: 1,
    policy: "block",
    takeAddressBack: false,
    surge: false,
    sessionsTimeout: limit,
    drainTimeout: limit,
    volumesTimeout: limit,
    bootTimeout: limit,
    readyTimeout: limit,
};
