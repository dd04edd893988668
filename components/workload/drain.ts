import type { types } from "@pulumi/kubernetes";
import { z } from "zod";
import type { Duration } from "../../model/duration";
import { POD_END } from "../../model/podEnd";
import { type Rule, problemIf } from "../../model/rules";
import { secondsSchema } from "./fields";

/** Graceful termination: a pod keeps serving while it is removed from endpoints, then gets SIGTERM, then SIGKILL. */
export const drainSchema = z
    .strictObject({
        /** Delay between the start of a pod's termination and SIGTERM, or the time that your own preStop hook needs. */
        preStop: secondsSchema.prefault(POD_END.preStop.toString()),
        /** Time that the application needs after SIGTERM to finish requests in flight. */
        app: secondsSchema.prefault(POD_END.app.toString()),
        /**
         * Total time until SIGKILL; defaults to `preStop` plus `app` plus 5 s. If a host shuts down without a drain,
         * pods get at most `kubelet.shutdownGracePeriod`.
         */
        grace: secondsSchema.optional(),
    })
    .prefault({});
export type Drain = z.output<typeof drainSchema>;

/** The preStop hook counts against the grace period, which must also leave the application time to stop. */
export const graceOutlastsDrain: Rule<{ readonly drain: Drain }> = ({ drain: { preStop, app, grace } }) => {
    if (grace === undefined || grace.isLongerThan(preStop.plus(app))) return [];
    const message = grace.isLongerThan(preStop)
        ? `${grace} expires before preStop ${preStop} and the application's ${app} have passed`
        : `${grace} is not longer than preStop ${preStop}, so the application is killed without receiving SIGTERM`;
    return problemIf(true, "drain.grace", `${message}; write more than ${preStop.plus(app)}, or omit it`);
};

/** The time from the start of a pod's termination until SIGKILL. */
export function gracePeriod({ preStop, app, grace }: Drain): Duration {
    return grace ?? preStop.plus(app).plus(POD_END.margin);
}

/** The preStop delay. kubelet does the sleeping (KEP-3960), so the image needs no shell. */
export function pauseBeforeStop({ preStop }: Drain) {
    return {
        preStop: { sleep: { seconds: preStop.wholeSeconds } },
    } satisfies types.input.core.v1.Lifecycle;
}
