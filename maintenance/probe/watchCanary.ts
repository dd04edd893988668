import { isConclusive, type Sample } from "./sample";
import type { KeptWrite, State } from "./keptWrites";
import type { Dispatch } from "./measurement";
import type { Api, Recorder } from "./runLanes";
import { stalledBetween } from "./stallWatch";
import type { Target } from "./target";
import { openWatchStream, type WatchStream } from "./watchStream";
import { type AcknowledgedWrite, type SettledWrite, writeLedger } from "./writeLedger";

/** Expects an event for every write that the API has acknowledged. */
export interface WatchCanary {
    readonly stream: WatchStream;
    /** To be called with every acknowledged write. */
    written(write: AcknowledgedWrite): void;
    /** Waits until every write is seen or overdue, closes the watch, and returns the number of expected events. */
    finish(): Promise<Dispatch>;
}

/** How often to check for overdue writes. */
const POLL_MS = 100;

/** @param deadline milliseconds from an acknowledgement to its event */
export function openWatchCanary(target: Target, api: Api, deadline: number, recorder: Recorder): WatchCanary {
    let expected = 0;
    /** A watch without a resource version starts with the current state, one object at a time. */
    let present: State = {};
    const ledger = writeLedger(deadline, (write) => recorder.add(sampleOf(target, write, deadline)));
    const stream = openWatchStream({
        session: api.session,
        path: `${api.canary.collection}?watch=1&labelSelector=${encodeURIComponent(api.canary.selector)}`,
        onData(data, isInitial) {
            if (!isInitial) return ledger.see(Number(data["sequence"] ?? "0"), recorder.moment());
            present = { ...present, ...data };
            ledger.catchUp((write) => api.kept.shows(present, keptWrite(write)), recorder.moment());
        },
    });
    const timer = setInterval(() => ledger.expire(recorder.moment()), POLL_MS);
    return {
        stream,
        written(write) {
            expected += 1;
            api.kept.acknowledge(keptWrite(write));
            ledger.acknowledge(write);
        },
        async finish() {
            while (ledger.awaited > 0) await new Promise((resolve) => setTimeout(resolve, POLL_MS));
            clearInterval(timer);
            stream.close();
            return { planned: expected, crowded: 0, missed: 0 };
        },
    };
}

function keptWrite({ sequence, sent, acknowledged }: AcknowledgedWrite): KeptWrite {
    return { sequence, sent: sent.at, acknowledged: acknowledged.at };
}

function sampleOf({ name, kind }: Target, write: SettledWrite, deadline: number): Sample {
    const { sequence, acknowledged, settled, seen } = write;
    const outcome = {
        start: acknowledged.at,
        end: settled.at,
        stalled: stalledBetween(acknowledged, settled),
        ok: seen,
        error: seen ? null : ("unseen" as const),
    };
    return {
        ...{ target: name, kind, channel: 0, planned: acknowledged.at },
        ...outcome,
        judged: isConclusive(outcome, deadline),
        status: null,
        detail: seen ? "" : `the watch did not deliver write ${sequence} within ${deadline} ms`,
        connection: "reused",
        retriedOnFreshConnection: false,
        pod: null,
    };
}
