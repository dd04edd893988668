import os from "node:os";
import { steadyClock } from "./steadyClock";

const now = steadyClock({
    monotonic: () => performance.timeOrigin + performance.now(),
    wall: () => Date.now(),
    uptime: () => os.uptime() * 1000,
});

/** Milliseconds since 1970, to a tenth. Unaffected by corrections of the clock, and includes time in suspend. */
export function preciseNow(): number {
    return Math.round(now() * 10) / 10;
}
