import type { ApiSession } from "./apiSession";
import type { Canary } from "./canary";
import { openCaller } from "./caller";
import type { Call, HttpRequest } from "./httpExchange";
import { type KeptWrites, type State, writtenData } from "./keptWrites";
import type { Lane } from "./openLoop";
import type { Sample } from "./sample";
import { TOO_MANY_REQUESTS } from "./servedStatuses";
import type { Moment } from "./stallWatch";
import type { HttpTarget, Target } from "./target";
import { toSample } from "./toSample";
import type { AcknowledgedWrite } from "./writeLedger";
import { attempt } from "../../model/attempt";

/** A lane with open connections. */
export interface OpenLane extends Lane {
    close(): void;
}

/** Collects samples, and provides the clock that tracks stalls of this process. */
export interface Recorder {
    add(sample: Sample): void;
    readonly moment: () => Moment;
    /** Whether the run is working on the node with this address. */
    readonly isTaken?: (address: string) => boolean;
}

/** The state that the API lanes share: the session, the prober's ConfigMaps, and the writes to them. */
export interface Api {
    readonly session: ApiSession;
    readonly canary: Canary;
    readonly kept: KeptWrites;
    nextSequence(): number;
}

/** Sends the same request every time. @param session provides the cluster's CA, for requests to API servers */
export function httpLane(target: HttpTarget, recorder: Recorder, session?: ApiSession): OpenLane {
    const request: HttpRequest = { method: "GET", secureContext: session?.secureContext, ...target.endpoint };
    return lane(target, recorder, request.secure, async (call) => recorder.add((await call(request)).sample));
}

/** Reads the canary ConfigMaps in rotation. Each must contain every write to it that was acknowledged earlier. */
export function readLane(target: Target, api: Api, recorder: Recorder): OpenLane {
    let reads = 0;
    return lane(target, recorder, true, async (call) => {
        const name = api.canary.nameAt(reads++);
        const { sample, answer } = await call({
            ...api.session,
            method: "GET",
            path: `${api.canary.collection}/${name}`,
        });
        recorder.add(sample.ok ? { ...sample, ...readFailure(answer, name, api) } : sample);
    });
}

/** Writes to the canary ConfigMaps, each time with a new sequence number. */
export function writeLane(
    target: Target,
    api: Api,
    recorder: Recorder,
    onAcknowledged: (write: AcknowledgedWrite) => void,
): OpenLane {
    return lane(target, recorder, true, async (call) => {
        const sequence = api.nextSequence();
        const { sample, answer } = await call({
            ...api.session,
            headers: { ...api.session.headers, "content-type": "application/merge-patch+json" },
            method: "PATCH",
            path: `${api.canary.collection}/${api.canary.nameAt(sequence)}`,
            body: JSON.stringify({ data: writtenData(sequence) }),
        });
        recorder.add(sample);
        if (sample.ok) onAcknowledged({ sequence, sent: answer.start, acknowledged: answer.end });
    });
}

type Send = (request: HttpRequest) => Promise<{ readonly sample: Sample; readonly answer: Call }>;

function lane(target: Target, recorder: Recorder, secure: boolean, perform: (call: Send) => Promise<void>): OpenLane {
    const caller = openCaller(target, secure, recorder.moment, recorder.isTaken);
    const isChosen = target.workload !== undefined;
    let isLimited = false;
    return {
        name: target.name,
        rate: target.rate,
        channels: target.channels,
        isSparse: isChosen,
        isOver: () => isLimited,
        send: (request) =>
            perform(async (outgoing) => {
                const answer = await caller.call(outgoing, request.channel, request.timeoutMs);
                // More requests would use up the limit that its users share.
                isLimited ||= isChosen && answer.status === TOO_MANY_REQUESTS;
                return { sample: toSample(target, request, answer), answer };
            }),
        close: () => caller.close(),
    };
}

/** Checks a successful read for a wrong object or a lost write. A GET without a resource version is a quorum read. */
function readFailure({ body, start }: Call, name: string, { kept, canary }: Api): Partial<Sample> {
    const state = stateIn(body, name);
    if (state === undefined) {
        return { ok: false, judged: true, error: "protocol", detail: `the response is not ConfigMap ${name}` };
    }
    const missing = kept.missing(state, start.at, (sequence) => canary.nameAt(sequence) === name);
    if (missing === undefined) return {};
    const { sequence, acknowledged } = missing;
    const when = new Date(acknowledged).toISOString();
    return { ok: false, judged: true, error: "lost", detail: `acknowledged write ${sequence} was lost (${when})` };
}

function stateIn(body: string, name: string): State | undefined {
    const object = attempt(() => JSON.parse(body) as { metadata?: { name?: string }; data?: State } | null);
    return object?.metadata?.name === name ? (object.data ?? {}) : undefined;
}
