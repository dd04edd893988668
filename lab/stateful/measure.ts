import { databaseAccess, timeline } from "./database";
import { type MetallbRequests, probeMetallb } from "./metallbRequests";
import { type PrimaryChanges, primaryChanges, watchPrimary } from "./primaryChanges";
import { lostRows, resetTable, writeRows } from "./writer";

/** Ingress requests a second. The database and the operators need the CPU time that more would take. */
export const STATEFUL_RATE = 20;
const SHOWN_FAILURES = 20;

/** What the clients of the database and of MetalLB noticed. */
export interface StatefulFigures extends PrimaryChanges {
    readonly acknowledged: number;
    readonly lost: number;
    /** In seconds. */
    readonly longestPause: number;
    readonly metallb: MetallbRequests;
}

/** Runs `work` while rows are written and requests are sent through MetalLB. @throws LabError if the database is unreachable before or afterwards */
export async function underWrites<T>(work: () => Promise<T>): Promise<{ result: T; stateful: StatefulFigures }> {
    const access = await databaseAccess();
    await resetTable(access);
    const firstTimeline = await timeline(access);
    const stop = new AbortController();
    const clients = Promise.all([writeRows(access, stop.signal), watchPrimary(stop.signal), probeMetallb(stop.signal)]);
    const result = await work().finally(() => stop.abort());
    const [writes, history, metallb] = await clients;
    const stateful = {
        acknowledged: writes.acknowledged.length,
        lost: await lostRows(access, writes),
        longestPause: writes.longestPause,
        ...primaryChanges(history, (await timeline(access)) - firstTimeline),
        metallb,
    };
    return { result, stateful };
}

/** Why a run with these figures has failed; empty if it has not. Failed requests through MetalLB are only reported. */
export function statefulFailures({ acknowledged, lost, failovers }: StatefulFigures): string[] {
    return [
        ...(acknowledged === 0 ? ["the database acknowledged no row"] : []),
        ...(lost > 0 ? ["the database lost acknowledged rows"] : []),
        ...(failovers > 0 ? ["the database failed over; expected switchovers only"] : []),
    ];
}

/** The figures as lines of text. */
export function renderStateful(figures: StatefulFigures): string {
    const { acknowledged, lost, longestPause, switchovers, failovers, metallb } = figures;
    const onNew = metallb.failures.filter(({ connection }) => connection === "new").length;
    const failures = metallb.failures
        .slice(0, SHOWN_FAILURES)
        .map(({ time, connection, error }) => `MetalLB failure:  ${time}, ${connection} connection, ${error}\n`);
    return (
        failures.join("") +
        `Database rows:    ${acknowledged} acknowledged, ${lost} lost; longest pause of writes ${longestPause.toFixed(1)} s\n` +
        `Database primary: switchovers ${switchovers}, failovers ${failovers}\n` +
        `MetalLB:          ${metallb.failed} of ${metallb.sent} requests failed: ` +
        `${onNew} on new connections, ${metallb.failed - onNew} on keep-alive connections\n`
    );
}
