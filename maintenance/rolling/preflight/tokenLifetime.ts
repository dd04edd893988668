import { Duration } from "../../../model/duration";
import { blocker } from "../../base/check";
import type { PreflightCheck } from "./check";

/** The default of `--health-timeout`, for which one step may wait. */
const MINUTES_PER_STEP = 30;

/** The kubeconfig's token outlasts the run. Without the API, a run can neither return a host to service nor roll back. */
export const tokenLifetime: PreflightCheck = {
    name: "the expiry of your token",
    evaluate({ plan, ports, tokenExpiry }) {
        if (tokenExpiry === undefined) return [];
        const minutes = plan.steps.length * MINUTES_PER_STEP;
        const end = ports.clock.now().getTime() + Duration.seconds(minutes * 60).milliseconds;
        if (tokenExpiry.getTime() >= end) return [];
        return [
            blocker(
                `the token in your kubeconfig expires at ${tokenExpiry.toISOString().slice(0, 19)}Z, and this run may take ${minutes / 60} h`,
                "pass --kubeconfig with the admin kubeconfig, or with a new one from `quorate users add NAME --role cluster-admin`",
            ),
        ];
    },
};
