import type { Sample } from "./sample";

/** What one kind of client saw. */
export interface ClientImpact {
    readonly sent: number;
    readonly failed: number;
    /** The longest time that a client, retrying after each failure, had no successful response. */
    readonly outageSeconds: number;
}

/** What clients saw during a span of time. */
export interface Impact {
    /** Reads and writes. */
    readonly api: ClientImpact;
    readonly ingress: ClientImpact;
    /** Events that a watch should have delivered. */
    readonly watch: ClientImpact;
    /** The lowest share of conclusive requests among the kinds of request. */
    readonly conclusiveShare: number;
}

/** Milliseconds since 1970. */
export interface Span {
    readonly start: number;
    readonly end: number;
}

/** @param samples of the targets that count, from the whole run: an outage may outlast the span */
export function impactOf(samples: readonly Sample[], span: Span): Impact {
    // A request that was in flight at the start is affected, too.
    const isIn = ({ planned, end }: Sample) => end >= span.start && planned < span.end;
    const of = (...kinds: readonly Sample["kind"][]): ClientImpact => {
        const own = samples.filter(({ kind, judged, end }) => judged && kinds.includes(kind) && end >= span.start);
        const within = own.filter(isIn);
        return {
            sent: within.length,
            failed: within.filter(({ ok }) => !ok).length,
            outageSeconds: Math.round(longestWait(own, isIn, span.start) / 100) / 10,
        };
    };
    const kinds = [...Map.groupBy(samples.filter(isIn), ({ kind }) => kind).values()];
    const shares = kinds.map((own) => own.filter(({ judged }) => judged).length / own.length);
    return {
        api: of("api-read", "api-write"),
        ingress: of("ingress"),
        watch: of("api-watch"),
        conclusiveShare: shares.length === 0 ? 0 : Math.min(...shares),
    };
}

/** The number of acknowledged writes that a read in this span did not show. */
export function lostWritesIn(samples: readonly Sample[], { start, end }: Span): number {
    const lost = samples.filter((sample) => sample.error === "lost" && sample.end >= start && sample.end < end);
    return new Set(lost.map(({ detail }) => detail)).size;
}

/** A failed request is followed by the next one that was sent after its failure, so a hang counts as much as refusals. */
function longestWait(samples: readonly Sample[], counts: (sample: Sample) => boolean, from: number): number {
    const sent = samples.toSorted((a, b) => a.start - b.start);
    const runEnd = sent.reduce((last, { end }) => Math.max(last, end), 0);
    const servedAt = new Array<number>(sent.length);
    let longest = 0;
    for (const [index, sample] of [...sent.entries()].reverse()) {
        let next = index + 1;
        while (!sample.ok && (sent[next]?.start ?? Infinity) < sample.end) next++;
        const served = sample.ok ? sample.end : (servedAt[next] ?? runEnd);
        servedAt[index] = served;
        if (counts(sample)) longest = Math.max(longest, served - Math.max(sample.start, from));
    }
    return longest;
}
