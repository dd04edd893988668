import type { types } from "@pulumi/kubernetes";
import { z } from "zod";
import type { Duration } from "../../model/duration";
import { POD_END } from "../../model/podEnd";
import { secondsSchema, secondsWithDefault } from "./fields";
import { type Rule, problemIf } from "./rules";

/** How a pod ends: it serves on while the others forget it, then the application is told to stop, then it is killed. */
export const drainSchema = z
    .strictObject({
        /** Delay between the start of a pod's termination and SIGTERM. */
        preStop: secondsWithDefault(POD_END.preStop.toString()),
        /** Time that the application needs after SIGTERM to finish requests in flight. */
        app: secondsWithDefault(POD_END.app.toString()),
        /**
         * Total time until SIGKILL; defaults to `preStop` plus `app` plus 5 s. If a host shuts down without a drain,
         * pods get at most `kubelet.shutdownGracePeriod`.
         */
        grace: secondsSchema.optional(),
    })
    .prefault({});
export type Drain = z.output<typeof drainSchema>;

/** The kubelet counts the preStop hook into the grace period: one that fills it leaves the application no time to stop. */
export const graceOutlastsDrain: Rule<{ readonly drain: Drain }> = ({ drain: { preStop, app, grace } }) => {
    if (grace === undefined || grace.isLongerThan(preStop.plus(app))) return [];
    const message = grace.isLongerThan(preStop)
        ? `${grace} expires before preStop ${preStop} and the application's ${app} have passed`
        : `${grace} is not longer than preStop ${preStop}, so the application is killed without receiving SIGTERM`;
    return problemIf(true, "drain.grace", `${message}; write more than ${preStop.plus(app)}, or omit it`);
};

/** From the decision to end a pod until it is killed. */
export function gracePeriod({ preStop, app, grace }: Drain): Duration {
    return grace ?? preStop.plus(app).plus(POD_END.margin);
}

/** The pause before SIGTERM, by the kubelet itself (KEP-3960): the image needs no shell. */
export function pauseBeforeStop({ preStop }: Drain) {
    return {
        preStop: { sleep: { seconds: preStop.wholeSeconds } },
    } satisfies types.input.core.v1.Lifecycle;
}
