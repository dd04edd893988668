import { z } from "zod";

const server = z.object({
    url: z.string().optional(),
    service: z.string().optional(),
    bearerTokenFile: z.string().optional(),
    basicAuthFile: z.string().optional(),
    caFile: z.string().optional(),
});

/** The keys that make an entry of `healthChecks` a gate, as the inventory stores them. They hold no credentials. */
export const storedGate = z.object({
    prometheus: server.extend({ query: z.string() }).exactOptional(),
    alertmanager: server.extend({ matchers: z.array(z.string()).optional() }).exactOptional(),
    pods: z
        .object({ namespace: z.string().optional(), selector: z.record(z.string(), z.string()).optional() })
        .exactOptional(),
});

/** What a gate evaluates. Exactly one key is set. */
export type GateSource = z.output<typeof storedGate>;

/** How to reach Prometheus or Alertmanager. */
export type AlertServer = z.output<typeof server>;

/** The keys of {@link GateSource}. */
export const GATE_KINDS = storedGate.keyof().options;

/** Which kind of gate an entry of `healthChecks` is; undefined for a check on objects. */
export function gateKind(entry: Partial<Record<keyof GateSource, unknown>>): keyof GateSource | undefined {
    return GATE_KINDS.find((kind) => entry[kind] !== undefined);
}

/** Alerts that always fire, or that only a run can resolve. */
export const NEVER_BLOCKING: readonly string[] = [
    ...["Watchdog", "InfoInhibitor"],
    ...[
        "QuorateHostDrained",
        "QuorateHostFenced",
        "QuorateRebootOverdue",
        "QuorateScheduleBlocked",
        "QuorateTimerStopped",
    ],
];
