import { Duration } from "../../../model/duration";
import {
    API_SERVER_STOP_DEADLINE,
    STOP_API_SERVER_UNIT,
    stopApiServerScript,
} from "../../../steps/apiServer/apiServerScripts";
import {
    adoptOwnScript,
    FORGET_KEYS,
    keepOwnScript,
    RENEW_DEADLINE,
    renewSecretsScript,
} from "../../../steps/restore/otherClusterScripts";
import type { AdoptionChanges } from "../../cluster/restore";
import type { HostScripts } from "./hostScripts";

/** For all that a large cluster has of its own. */
const PATIENT = Duration.parse("10m");

/** What a restore does besides when the snapshot is another cluster's. */
export function adoptionControl({ run, change }: HostScripts): AdoptionChanges {
    return {
        async keepOwn(host, id) {
            await run(host, keepOwnScript(id), "keeping what is this cluster's own", PATIENT);
        },
        async adoptOwn(host, id, revision) {
            // Followed to its end: what is left of it when its connection breaks must not meet the cluster's own data, put back.
            await change(host, {
                unit: "quorate-adopt-own",
                script: adoptOwnScript(id, revision),
                what: "putting back what is this cluster's own",
                deadline: PATIENT,
            });
        },
        async renewSecrets(host, revision) {
            await change(host, {
                unit: "quorate-renew-secrets",
                script: renewSecretsScript(revision),
                what: "writing Secrets anew",
                deadline: RENEW_DEADLINE,
            });
        },
        stopServer: (host, report) =>
            change(
                host,
                {
                    unit: STOP_API_SERVER_UNIT,
                    script: stopApiServerScript([]),
                    what: "stopping the API server",
                    deadline: API_SERVER_STOP_DEADLINE,
                },
                report,
            ),
        async forgetKeys(host) {
            await run(host, FORGET_KEYS, "forgetting the other cluster's keys");
        },
    };
}
