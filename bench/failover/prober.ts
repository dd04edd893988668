import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { applicationHost } from "../../lab/cluster/workloadsConfig";
import { LabError } from "../../lab/errors";
import { labNetwork } from "../../lab/topology";
import { tail } from "../../maintenance/adapters/ssh/remote";
import { type ProbeReport, parseProbeReport } from "../../maintenance/probe/reportShape";
import type { Sample } from "../../maintenance/probe/sample";
import { quorate } from "../reboot/quorateProgram";

/** Requests a second, half of each on new and half on kept connections. On two processors the lab's API answers some 25. */
export const RATES = { application: 50, api: 20 } as const;

/**
 * The machine carries the cluster as well as its users: what the prober sends late is still sent, and a wait counts from when
 * it was sent.
 */
const LOAD = [
    ...["--ingress-url", `http://${labNetwork.virtualAddress}/hostname`, "--ingress-host-header", applicationHost],
    ...["--rate", `${RATES.application}`, "--api-rate", `${RATES.api}`, "--timeout", "5s", "--max-stall", "4s"],
];

/** What the prober has seen. */
export interface Seen {
    readonly report: ProbeReport;
    readonly samples: readonly Sample[];
}

/** `quorate probe`, which has begun to ask. */
export interface Prober {
    /** Ends it, and waits for its report. @throws LabError when it has left none */
    stop(): Promise<void>;
}

/** Starts it, and returns once it asks. @param out folder for its report @throws LabError when it ends before that */
export async function startProber(out: string): Promise<Prober> {
    const stop = new AbortController();
    let begun = (): void => undefined;
    const asking = new Promise<void>((resolve) => (begun = resolve));
    const ended = quorate("probe", [...LOAD, "--out", out], {
        stop: stop.signal,
        onStderrLine: (line) => line.includes("probing ") && begun(),
    });
    const early = await Promise.race([asking, ended]);
    if (early !== undefined) {
        throw new LabError(`quorate probe ended with status ${early.status} before it asked:\n${tail(early.stderr)}`);
    }
    return {
        async stop() {
            stop.abort();
            const { status, stderr } = await ended;
            if (existsSync(path.join(out, "report.json"))) return;
            throw new LabError(`quorate probe ended with status ${status} and left no report:\n${tail(stderr)}`);
        },
    };
}

/** Reads what a prober that was stopped has left. */
export function readSeen(out: string): Seen {
    const text = (name: string): string => readFileSync(path.join(out, name), "utf8");
    const lines = text("samples.ndjson").trimEnd().split("\n");
    return {
        report: parseProbeReport(text("report.json"), path.join(out, "report.json")),
        samples: lines.map((line) => JSON.parse(line) as Sample),
    };
}
