import { blocker } from "../../base/check";
import { expiringToken } from "../../engine/expiringToken";
import type { PreflightCheck } from "./check";

/** The kubeconfig's token outlasts the first host. The engine checks it again before each host. */
export const tokenLifetime: PreflightCheck = {
    name: "the expiry of your token",
    evaluate(run) {
        const why = expiringToken(run);
        return why === undefined ? [] : [blocker(why, "get a new token")];
    },
};
