import { alarmAge, takesSnapshots } from "./cluster/snapshots";
import type { ClusterConfig } from "./clusterFields";
import { type ConfigProblem, problem } from "./configError";
import { repeated } from "./repeated";

/** Store names must be unique, because secrets and listings refer to a store by name. */
export function uniqueStores({ snapshots: { stores } }: ClusterConfig): ConfigProblem[] {
    return repeated("snapshots.stores", stores, "name");
}

/** `alarmAge` must exceed the interval, or a snapshot would be reported as overdue before the next one is due. */
export function alarmOutlastsInterval({ snapshots }: ClusterConfig): ConfigProblem[] {
    const age = alarmAge(snapshots);
    if (age.isLongerThan(snapshots.interval)) return [];
    const message = `${age} is not longer than snapshots.interval ${snapshots.interval}, so each snapshot would be late; write ${snapshots.interval.times(2)}, or leave it out`;
    return [problem("snapshots.alarmAge", message)];
}

export function recipientsForStores({ snapshots }: ClusterConfig): ConfigProblem[] {
    if (snapshots.stores.length === 0 || takesSnapshots({ snapshots })) return [];
    const message = "there is nobody who could open a snapshot; write a public key that `age-keygen` has made";
    return [problem("snapshots.recipients", message)];
}
