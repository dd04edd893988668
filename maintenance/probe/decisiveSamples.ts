import { RECOVERY } from "./announcedOutages";
import { isFailure, type Sample } from "./sample";

/**
 * Drops the samples before `cutoff` that cannot change a verdict, whatever events are learned later. What remains is
 * each failure, the success that ended its outage on its connection, and the last success that is early enough to show
 * that the application had recovered from an announced outage before it.
 * @param samples of one target, by planned time
 */
export function decisiveSamples(samples: readonly Sample[], cutoff: number): Sample[] {
    const successes = samples.filter(({ ok }) => ok);
    const needed = new Set<Sample | undefined>();
    const failingChannels = new Set<number>();
    let early = 0;
    for (const sample of samples) {
        if (isFailure(sample)) {
            failingChannels.add(sample.channel);
            while ((successes[early]?.planned ?? Infinity) + RECOVERY.afterSuccess <= sample.planned) early += 1;
            needed.add(successes[early - 1]);
        } else if (sample.judged && failingChannels.delete(sample.channel)) needed.add(sample);
    }
    return samples.filter((sample) => sample.planned >= cutoff || isFailure(sample) || needed.has(sample));
}
