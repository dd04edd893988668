import type { RebootRequest } from "../../../../../maintenance/actions/reboot/reboot";
import type { RunOptions } from "../../../../../maintenance/cli/options/runOptions";
import { Duration } from "../../../../../model/duration";

const limit = Duration.seconds(60);

/** What the command line gives for `quorate reboot --host w1 --no-probe`, with other time limits. */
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
