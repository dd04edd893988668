import { Duration } from "../../model/duration";
import { errorLine } from "../../maintenance/base/errors";
import { until } from "../../maintenance/base/until";
import { type EventLog, during } from "./eventLog";
import type { HandPorts } from "./handPorts";

const INTERVAL = Duration.milliseconds(250);
const DEADLINE = Duration.parse("10m");

/**
 * Requests a reboot. The returned `back` records when the host has booted and its node is Ready, even if nothing awaits
 * it, to show how much of a fixed wait was needed.
 */
export async function rebootHost(
    host: string,
    ports: HandPorts,
    log: EventLog,
): Promise<{ readonly back: Promise<void> }> {
    const before = await ports.hosts.bootId(host);
    log.record(host, "reboot", "started");
    try {
        await ports.hosts.reboot(host);
    } catch (error) {
        log.record(host, "reboot", "failed");
        throw error;
    }
    const back = watch(host, before, ports, log);
    // Avoids an unhandled rejection until the caller awaits it.
    back.catch(() => undefined);
    return { back };
}

async function watch(host: string, before: string, ports: HandPorts, log: EventLog): Promise<void> {
    const bootId = await newBoot(host, before, ports).catch((error: unknown) => {
        log.record(host, "reboot", "failed");
        throw error;
    });
    log.record(host, "reboot", "finished");
    await during(log, host, "node-back", () => nodeReady(host, bootId, ports));
}

/** The result of polling a host. */
type BootIdResult = { readonly bootId: string } | { readonly unreachable: string };

async function newBoot(host: string, before: string, { hosts, uninterruptibleClock }: HandPorts): Promise<string> {
    const seen = await until<BootIdResult>({
        what: `${host} to respond with a new boot ID`,
        deadline: DEADLINE,
        interval: INTERVAL,
        clock: uninterruptibleClock,
        observe: () =>
            hosts.bootId(host).then(
                (bootId) => ({ bootId }),
                (error: unknown) => ({ unreachable: errorLine(error) }),
            ),
        satisfied: (answer) => "bootId" in answer && answer.bootId !== before,
        describe: (answer) => ("bootId" in answer ? "it has not rebooted yet" : answer.unreachable),
    });
    return "bootId" in seen ? seen.bootId : "";
}

async function nodeReady(host: string, bootId: string, { nodes, uninterruptibleClock }: HandPorts): Promise<void> {
    await until({
        what: `node ${host} to be Ready in its present boot`,
        deadline: DEADLINE,
        interval: INTERVAL,
        clock: uninterruptibleClock,
        observe: async () => {
            try {
                const node = await nodes.node(host);
                if (node === undefined) return "there is no such node";
                if (node.bootId !== bootId) return "its kubelet has not reported since the boot";
                return node.ready ? "" : node.notReadyReason || "it is not Ready";
            } catch (error) {
                return errorLine(error);
            }
        },
        satisfied: (missing) => missing === "",
        describe: (missing) => missing,
    });
}
