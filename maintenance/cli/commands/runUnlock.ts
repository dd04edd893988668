import { EXIT } from "../../base/exitCodes";
import type { Io } from "../../base/io";
import { withCluster } from "../../command/maintenanceCluster";
import { isDeadHere } from "../../engine/lock/runLockOf";
import { AVOIDED_TAINT } from "../../adapters/kubernetes/nodeControl";
import { systemClock } from "../../base/clock";
import { unlock } from "../../engine/lock/unlock";
import type { UnlockOptions } from "./unlockCommand";

/** Takes the lock from a silent run and tells what it may have left. @throws ConfigError, RefusedError */
export function runUnlock(options: UnlockOptions, io: Io): Promise<number> {
    return withCluster(options, io, async (cluster) => {
        const ports = cluster.ports(undefined, () => undefined);
        const left = await ports.mirror.read();
        const holder = await unlock({
            store: ports.lease,
            clock: systemClock,
            runId: options.run,
            isDead: isDeadHere,
            report: (line) => io.stderr.write(`quorate: ${line}\n`),
        });
        const text = holder === undefined ? "nobody has the lock" : `the lock was taken from ${holder}`;
        io.stdout.write(`${text}\n`);
        if (left !== undefined) {
            io.stderr.write(
                `quorate: the run's last words: ${left}\nquorate: hosts that are not done may be cordoned, tainted ${AVOIDED_TAINT}, or set to maint or drain on the balancers: see \`quorate status\`\n`,
            );
        }
        return EXIT.ok;
    });
}
