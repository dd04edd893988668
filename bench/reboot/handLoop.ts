import { WAIT_FOR_DATABASE } from "../../lab/stateful/database";
import { Duration } from "../../model/duration";
import { errorLine } from "../../maintenance/base/errors";
import { until } from "../../maintenance/base/until";
import { type EventLog, during } from "./eventLog";
import type { HandPorts } from "./handPorts";
import { rebootHost } from "./hostReturn";
import type { Window } from "./overhead";
import { type HandStep, handPlan } from "./ways";

/** The article's wait after the reboot command. */
const FIXED_WAIT = Duration.seconds(30);
const DRAIN = ["--ignore-daemonsets", "--delete-emptydir-data", "--force"];
const KUBECTL_DEADLINE = Duration.parse("10m");

export interface HandLoop {
    readonly steps: readonly HandStep[];
    readonly hosts: readonly string[];
    /** Between two hosts. */
    readonly pause: Duration;
}

interface HandBatch {
    readonly host: string;
    readonly pause: Duration;
    readonly ports: HandPorts;
    readonly log: EventLog;
    /** The requested boots, by host. */
    readonly returns: Map<string, Promise<void>>;
}

/**
 * Reboots hosts one at a time like a hand-written loop. Then waits for every host to be back, even after an interrupt
 * or a failure.
 * @returns the loop's start and end, without that last wait
 * @throws Error if a host or node does not come back, or kubectl does not succeed, within 10 minutes
 */
export async function handLoop({ steps, hosts, pause }: HandLoop, ports: HandPorts, log: EventLog): Promise<Window> {
    const returns = new Map<string, Promise<void>>();
    try {
        const start = ports.clock.now().getTime();
        for (const batch of handPlan(steps, hosts)) {
            for (const step of batch.steps) await STEPS[step]({ host: batch.host, pause, ports, log, returns });
        }
        const end = ports.clock.now().getTime();
        await Promise.all(returns.values());
        return { start, end };
    } finally {
        await Promise.allSettled(returns.values());
    }
}

const STEPS: Readonly<Record<HandStep, (batch: HandBatch) => Promise<void>>> = {
    "withdraw-ingress": (batch) => setIngress(batch, "withdraw-ingress", "maint"),
    "restore-ingress": (batch) => setIngress(batch, "restore-ingress", "ready"),
    drain: (batch) => kubectl(batch, "drain", [["drain", batch.host, ...DRAIN]]),
    uncordon: (batch) => kubectl(batch, "uncordon", [["uncordon", batch.host]]),
    "await-database": (batch) => kubectl(batch, "await-database", WAIT_FOR_DATABASE),
    "fixed-wait": ({ host, ports, log }) =>
        during(log, host, "fixed-wait", () => ports.clock.pause(FIXED_WAIT.milliseconds)),
    pause: ({ host, pause, ports, log }) => during(log, host, "pause", () => ports.clock.pause(pause.milliseconds)),
    async reboot({ host, ports, log, returns }) {
        returns.set(host, (await rebootHost(host, ports, log)).back);
    },
    async "await-node"({ host, returns }) {
        await returns.get(host);
    },
};

function setIngress({ host, ports, log }: HandBatch, phase: string, state: "maint" | "ready"): Promise<void> {
    return during(log, host, phase, () => ports.balancers.setIngress(host, state));
}

/** Retries a command that hit a stopping API server, as an operator would. This favours the loop. */
function kubectl(
    { host, ports, log }: HandBatch,
    phase: string,
    commands: readonly (readonly string[])[],
): Promise<void> {
    return during(log, host, phase, async () => {
        for (const args of commands) {
            await until({
                what: `kubectl ${args.slice(0, 2).join(" ")} to succeed`,
                deadline: KUBECTL_DEADLINE,
                clock: ports.clock,
                observe: () => ports.kubectl(args).then(() => "", errorLine),
                satisfied: (failure) => failure === "",
                describe: (failure) => failure,
            });
        }
    });
}
