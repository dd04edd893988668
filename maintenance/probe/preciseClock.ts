import os from "node:os";

/** Clocks of a machine, in milliseconds. */
export interface MachineClocks {
    /** Never adjusted. On Linux it stops while the machine is suspended. */
    monotonic(): number;
    /** Adjusted by NTP, by hand, and after a suspend. */
    wall(): number;
    /** Time since boot, including suspends. Never adjusted, but may have a resolution of one second. */
    uptime(): number;
}

/** Smaller differences are rounding or NTP slewing. No suspend is that short. */
const MIN_JUMP_MS = 1000;

/**
 * A clock that is never adjusted and keeps running during a suspend. It starts at the monotonic clock's time.
 *
 * If the wall clock jumps relative to the monotonic clock, either the machine was suspended or the wall clock was
 * corrected. Uptime distinguishes the two: it includes suspends (CLOCK_BOOTTIME on Linux), but not corrections. On
 * macOS and Windows, the monotonic clock already includes suspends (libuv#2894).
 */
export function steadyClock({ monotonic, wall, uptime }: MachineClocks): () => number {
    const uptimeAhead = uptime() - monotonic();
    let wallAhead = wall() - monotonic();
    let slept = 0;
    return () => {
        const now = monotonic();
        const ahead = wall() - now;
        if (Math.abs(ahead - wallAhead) >= MIN_JUMP_MS) {
            // Read the monotonic clock last, so that a delay between the reads underestimates the suspend.
            const asleep = uptime() - monotonic() - uptimeAhead;
            if (asleep - slept >= MIN_JUMP_MS) slept = asleep;
        }
        wallAhead = ahead;
        return now + slept;
    };
}

const steadyNow = steadyClock({
    monotonic: () => performance.timeOrigin + performance.now(),
    wall: () => Date.now(),
    uptime: () => os.uptime() * 1000,
});

/** Milliseconds since 1970, to a tenth. Unaffected by corrections of the clock, and includes time in suspend. */
export function preciseNow(): number {
    return Math.round(steadyNow() * 10) / 10;
}
