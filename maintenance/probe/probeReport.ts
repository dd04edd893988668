import { suspectPhases } from "./suspectPhases";
import { exceeded, invalidReasons, type Budget } from "./budget";
import { closedLoop } from "./closedLoop";
import { groupBy } from "../../model/groupBy";
import { acceptedFailures } from "./acceptedDowntime";
import { announcedOutages } from "./announcedOutages";
import type { Measurement } from "./measurement";
import { percentiles } from "./percentiles";
import { PROBE_SCHEMA_VERSION, type ProbeReport, type ReportedFailure, type TargetReport } from "./reportShape";
import { laneSpans, phaseSpans, type PhaseSpan } from "./spans";
import { summarise } from "./targetSummary";
import { timeline } from "./timeline";

const NOTHING = { planned: 0, crowded: 0, missed: 0 };

/** Evaluates a measurement against the error budget. A disturbed measurement is inconclusive, whatever it found. */
export function probeReport(run: Measurement, budget: Budget): ProbeReport {
    const byTarget = groupBy(run.samples, ({ target }) => target);
    const summaries = targetSummaries(run, byTarget);
    const targets = summaries.map(({ reported }) => reported);
    const invalid = invalidReasons(run, targets, budget);
    const outages = announcedOutages(run.events.outages, run);
    const over = [
        ...outages.flatMap(({ workload, state }) =>
            state === "overdue" ? `the outage of ${workload} did not end` : [],
        ),
        ...exceeded(
            summaries.map(({ budgeted }) => budgeted),
            budget,
        ),
    ];
    // The events of a resumed run start with those of its earlier attempts.
    const isMeasured = ({ end }: { readonly end: number }) => end > run.start;
    const phases = phaseSpans(run.events.phases, run.end).filter(isMeasured);
    const countedNames = new Set(targets.filter(({ counted }) => counted).map(({ name }) => name));
    const lag = percentiles(run.samples.map(({ planned, start }) => Math.max(0, start - planned)));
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
        ...(outages.length > 0 && { announcedOutages: outages }),
        closedLoop: closedLoops(run, byTarget),
        watch: run.watch === null ? null : { opened: run.watch.opened, gaps: [...run.watch.gaps] },
        stalls: [...run.stalls],
        sendLag: { p99: lag.p99, max: lag.max },
        cost: run.cost,
        failures: failures(run, phases, countedNames),
        phases,
        lanes: laneSpans(run.events.lanes, run.end).filter(isMeasured),
        unreadableEventLines: run.events.unreadableLines,
        timeline: timeline(
            run.samples.filter(({ target }) => countedNames.has(target)),
            run,
        ),
    };
}

/** Each target as it was measured, and as the error budget sees it: without the accepted failures. */
function targetSummaries(
    run: Measurement,
    byTarget: ReadonlyMap<string, Measurement["samples"]>,
): { reported: TargetReport; budgeted: TargetReport }[] {
    const isAccepted = acceptedFailures(run, run.events);
    return run.targets.map((target) => {
        const [samples, dispatch] = [byTarget.get(target.name) ?? [], run.dispatch.get(target.name) ?? NOTHING];
        const all = summarise(target, samples, dispatch, run);
        const accepted = samples.filter(isAccepted).length;
        if (accepted === 0) return { reported: all, budgeted: all };
        const excused = samples.map((sample) => (isAccepted(sample) ? { ...sample, ok: true } : sample));
        return { reported: { ...all, accepted }, budgeted: summarise(target, excused, dispatch, run) };
    });
}

function closedLoops(run: Measurement, byTarget: ReadonlyMap<string, Measurement["samples"]>) {
    return run.targets
        .filter(({ counted, connection, kind }) => counted && connection === "new" && kind !== "api-watch")
        .filter(({ protocol }) => protocol !== "WebSocket")
        .map(({ name }) =>
            closedLoop(
                name,
                (byTarget.get(name) ?? []).filter(({ judged }) => judged),
            ),
        );
}

function failures(run: Measurement, phases: readonly PhaseSpan[], counted: ReadonlySet<string>): ReportedFailure[] {
    return run.samples
        .filter(({ ok, judged }) => judged && !ok)
        .toSorted((left, right) => left.planned - right.planned)
        .map((sample) => {
            const { target, planned, end, status, error, detail, connection } = sample;
            const phasesOf = suspectPhases(sample, phases);
            return {
                ...{ target, planned, end, status, error, detail, connection },
                counted: counted.has(target),
                phases: phasesOf,
            };
        });
}
