import pLimit from "p-limit";
import type { Duration } from "../../../model/duration";
import { systemClock } from "../../base/clock";
import { SessionRefusedError } from "./remote";

/** Runs a command when its connection has a free session. @throws SessionRefusedError if sshd still has none after `timeout` */
export type SessionLimit = <T>(command: () => Promise<T>, timeout: Duration) => Promise<T>;

/** sshd's default MaxSessions is 10; two are left for people. */
const MAX_SESSIONS = 8;
/** sshd may free a session some time after its command has exited. */
const RETRY_MS = 500;

/** For one connection. sshd does not announce a lower MaxSessions, so a refused command is retried when another has finished. */
export function sessionLimit(): SessionLimit {
    const limit = pLimit(MAX_SESSIONS);
    const waiting = new Set<() => void>();
    const sessionFreed = () =>
        new Promise<void>((resolve) => {
            const wake = (): void => {
                waiting.delete(wake);
                clearTimeout(timer);
                resolve();
            };
            const timer = setTimeout(wake, RETRY_MS);
            waiting.add(wake);
        });
    return (command, timeout) =>
        limit(async () => {
            const end = systemClock.monotonic() + timeout.milliseconds;
            for (;;) {
                try {
                    const result = await command();
                    [...waiting][0]?.();
                    return result;
                } catch (error) {
                    if (!(error instanceof SessionRefusedError) || systemClock.monotonic() >= end) throw error;
                }
                await sessionFreed();
            }
        });
}
