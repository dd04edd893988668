import { suspectFinder } from "./suspectPhases";
import { exceeded, invalidReasons, type Budget, type Spending } from "./budget";
import { acceptedFailures } from "./acceptedDowntime";
import type { Measurement } from "./measurement";
import { PROBE_SCHEMA_VERSION, type ProbeReport, type ReportedFailure, type TargetReport } from "./reportShape";
import { isFailure } from "./sample";
import { exceededByServices } from "./services/outages";
import { laneSpans, phaseSpans, type PhaseSpan } from "./spans";
import { spending, summarise } from "./targetSummary";

const NOTHING = { planned: 0, crowded: 0, missed: 0 };

/** Evaluates a measurement against the error budget. A disturbed measurement is inconclusive, whatever it found. */
export function probeReport(run: Measurement, budget: Budget): ProbeReport {
    const summaries = targetSummaries(run);
    const targets = summaries.map(({ reported }) => reported);
    const invalid = invalidReasons(run, targets, budget);
    const over = [
        ...exceededByServices(run.services, budget.outage),
        ...exceeded(
            summaries.map(({ budgeted }) => budgeted),
            budget,
        ),
    ];
    // The events of a resumed run start with those of its earlier attempts.
    const isMeasured = ({ end }: { readonly end: number }) => end > run.start;
    const phases = phaseSpans(run.events.phases, run.end).filter(isMeasured);
    const countedNames = new Set(targets.filter(({ counted }) => counted).map(({ name }) => name));
    const lag = run.tally.lag.percentiles();
    return {
        schemaVersion: PROBE_SCHEMA_VERSION,
        cluster: run.cluster,
        startedAt: new Date(run.start).toISOString(),
        endedAt: new Date(run.end).toISOString(),
        start: run.start,
        end: run.end,
        seed: run.seed,
        verdict: invalid.length > 0 ? "inconclusive" : over.length > 0 ? "over budget" : "within budget",
        invalid,
        exceeded: over,
        budget: { failed: budget.failed, outage: budget.outage?.milliseconds ?? null, minRate: budget.minRate },
        targets,
        ...(run.services && { services: run.services }),
        closedLoop: closedLoops(run),
        watch: run.watch === null ? null : { opened: run.watch.opened, gaps: [...run.watch.gaps] },
        stalls: [...run.stalls],
        sendLag: { p99: lag.p99, max: lag.max },
        cost: run.cost,
        failures: failures(run, phases, countedNames),
        phases,
        lanes: laneSpans(run.events.lanes, run.end).filter(isMeasured),
        unreadableEventLines: run.events.unreadableLines,
        timeline: run.tally.timeline.until(run.end),
    };
}

/** Each target as it was measured, and as the error budget sees it: without the accepted failures. */
function targetSummaries(run: Measurement): { reported: TargetReport; budgeted: Spending }[] {
    const isAccepted = acceptedFailures(run, run.events);
    return run.targets.map((target) => {
        const all = summarise(target, run.dispatch.get(target.name) ?? NOTHING, run);
        const budgeted = spending(target, run, isAccepted);
        const accepted = all.failed - budgeted.failed;
        return { reported: { ...all, ...(accepted > 0 && { accepted }) }, budgeted };
    });
}

function closedLoops(run: Measurement) {
    return run.targets
        .filter(({ counted, connection, kind }) => counted && connection === "new" && kind !== "api-watch")
        .filter(({ protocol }) => protocol !== "WebSocket")
        .map(({ name }) => {
            const { requests, failed } = run.tally.of(name).closedLoop();
            return { target: name, requests, failed };
        });
}

function failures(run: Measurement, phases: readonly PhaseSpan[], counted: ReadonlySet<string>): ReportedFailure[] {
    const suspectsOf = suspectFinder(phases);
    return run.targets
        .flatMap(({ name }) => run.tally.of(name).samples.filter(isFailure))
        .toSorted((left, right) => left.planned - right.planned)
        .map((sample) => {
            const { target, planned, end, status, error, detail, connection } = sample;
            return {
                ...{ target, planned, end, status, error, detail, connection },
                counted: counted.has(target),
                phases: suspectsOf(sample),
            };
        });
}
