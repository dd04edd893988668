import { mkdirSync, mkdtempSync, readFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { hasCluster } from "../../lab/cluster/quorate";
import { applicationHost } from "../../lab/cluster/workloadsConfig";
import { down } from "../../lab/commands/down";
import { up } from "../../lab/commands/up";
import { stageRelease } from "../../lab/commands/upgrade";
import { LabError, exitCode } from "../../lab/errors";
import { type Detail, Progress } from "../../lab/progress";
import { execOk } from "../../maintenance/adapters/ssh/remote";
import { startProber } from "../../maintenance/cli/proberProcess";
import { probeReportSchema } from "../../maintenance/probe/reportShape";
import { Duration } from "../../model/duration";
import { abortableClock } from "../reboot/abortableClock";
import { type EventLog, openEventLog } from "../reboot/eventLog";
import { requestsOf } from "../reboot/figures";
import { type LabCluster, withLabCluster } from "../reboot/labCluster";
import { proberOptions } from "../reboot/measureWay";
import { quorate, quorateReboot } from "../reboot/quorateProgram";
import { awaitHealthy, awaitNodes } from "../reboot/whole";
import { upgradeWithKubeadm } from "./kubeadmByHand";
import { type Figures, METHODS, type MethodName } from "./report";

export interface BenchOptions {
    readonly rounds: number;
    readonly methods: readonly MethodName[];
    readonly stop: AbortSignal;
    /** Called as soon as a method is measured. @param round counted from 0 */
    readonly measured: (round: number, method: MethodName, figures: Figures) => void;
}

interface Run {
    readonly cluster: LabCluster;
    readonly log: EventLog;
    readonly stop: AbortSignal;
    readonly detail: Detail;
}

/** The methods that share a lab, in order. */
const LABS: readonly (readonly MethodName[])[] = [["reboot", "upgrade"], ["kubeadm"]];
const UPDATES = path.join(__dirname, "../../test/lab/cluster/updates.sh");

const WORK: Readonly<Record<MethodName, (run: Run) => Promise<void>>> = {
    reboot: (run) => quorateReboot({ ...run, run: quorate }),
    upgrade: (run) =>
        quorateReboot({ ...run, run: quorate }, [
            "upgrade",
            "--no-snapshot",
            "--packages",
            "all",
            "--reboot",
            "always",
        ]),
    kubeadm: ({ cluster, log, stop }) => upgradeWithKubeadm(cluster, log, stop),
};

/** Measures each upgrade on a new lab of the older release, and removes that lab. @throws LabError if a lab is up */
export async function measure({ rounds, methods, stop, measured }: BenchOptions): Promise<void> {
    if (hasCluster()) throw new LabError("a lab is up; remove it first: npm run lab -- down");
    const progress = new Progress();
    const results = mkdtempSync(path.join(os.tmpdir(), "quorate-bench-upgrade-"));
    progress.note(`events and availability reports: ${results}`);
    const labs = LABS.map((names) => names.filter((name) => methods.includes(name))).filter(({ length }) => length > 0);
    for (let round = 0; round < rounds; round++) {
        for (const names of labs) {
            try {
                if ((await up({ release: "older" })) !== exitCode.ok) throw new LabError("the new lab is not healthy");
                for (const name of names) {
                    stop.throwIfAborted();
                    if (name !== "reboot") await stage(progress);
                    const directory = path.join(results, `round-${round + 1}-${name}`);
                    const found = await progress.during(`round ${round + 1} of ${rounds}, ${METHODS[name]}`, (detail) =>
                        withLabCluster((cluster) => underLoad(name, directory, { cluster, stop, detail })),
                    );
                    const failed = found.ingress.failed + found.api.failed;
                    progress.note(`${METHODS[name]}: ${failed} failed requests, ${found.seconds.toFixed(0)} s`);
                    measured(round, name, found);
                }
            } finally {
                await down();
            }
        }
    }
}

/** Not timed, for either method: every host gets the new binaries and images, and a repository with package updates. */
async function stage(progress: Progress): Promise<void> {
    await stageRelease("current", progress);
    const options = { what: "publishing package updates", timeout: Duration.parse("5m") };
    await withLabCluster(({ inventory, remote }) =>
        Promise.all(inventory.hosts.map((host) => execOk(remote, host, readFileSync(UPDATES, "utf8"), options))),
    );
}

async function underLoad(name: MethodName, directory: string, run: Omit<Run, "log">): Promise<Figures> {
    const clock = abortableClock(run.stop);
    mkdirSync(directory, { recursive: true });
    await awaitHealthy(clock);
    const log = openEventLog(path.join(directory, "events.ndjson"), clock);
    const prober = await startProber(directory, proberOptions(applicationHost), (line) => run.detail(line.trim()));
    const start = Date.now();
    let seconds: number;
    try {
        await WORK[name]({ ...run, log });
        seconds = (Date.now() - start) / 1000;
        await awaitNodes(run.cluster, clock);
    } finally {
        await prober.stop();
    }
    const text = readFileSync(path.join(directory, "availability", "report.json"), "utf8");
    const report = probeReportSchema.parse(JSON.parse(text));
    return { ingress: requestsOf(report, "ingress"), api: requestsOf(report, "api"), seconds, invalid: report.invalid };
}
