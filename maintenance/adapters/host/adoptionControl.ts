import { Duration } from "../../../model/duration";
import type { ClusterInventory } from "../../../model/inventory";
import { stopApiServerScript } from "../../../steps/apiServer/apiServerScripts";
import { keepingNodeReady } from "../../../steps/kubelet/nodeLeaseScripts";
import {
    writeOwnObjectsScript,
    FORGET_KEYS,
    installKeysScript,
    keysOnlyScript,
    saveOwnObjectsScript,
    RENEW_DEADLINE,
    renewSecretsScript,
    WAIT_FOR_TOKENS,
} from "../../../steps/restore/otherClusterScripts";
import type { AdoptionChanges } from "../../ports/restore";
import { STOP } from "./apiServerStop";
import type { HostScripts } from "./hostScripts";

/** Long enough to copy a large cluster's own objects. */
const LONG = Duration.parse("10m");

/** The additional steps for restoring another cluster's snapshot. */
export function adoptionControl(
    { run, change, perform, detach }: HostScripts,
    inventory: ClusterInventory,
): AdoptionChanges {
    return {
        saveOwnObjects: async (host, id, keysOnly) =>
            perform(
                host,
                keysOnly ? keysOnlyScript(id) : saveOwnObjectsScript(inventory, id),
                "saving this cluster's nodes and system objects",
                LONG,
            ),
        installKeys: (host, id) =>
            perform(host, installKeysScript(id), "installing the other cluster's encryption keys"),
        async writeOwnObjects(host, id, revision) {
            // A detached step, so that it is awaited even if the connection breaks. Otherwise it could keep running
            // after a rollback, and write into the cluster's own data.
            await change(host, {
                unit: "quorate-adopt-own",
                script: writeOwnObjectsScript(inventory, id, revision),
                what: "restoring this cluster's nodes and system objects",
                deadline: LONG,
            });
        },
        renewSecrets: async (host, revision, id) =>
            detach(host, {
                unit: "quorate-renew-secrets",
                script: renewSecretsScript(inventory, revision, id),
                what: "re-encrypting Secrets",
                deadline: RENEW_DEADLINE,
            }),
        async waitForTokens(host) {
            const empty = await run(host, WAIT_FOR_TOKENS, "waiting for new service account tokens", LONG);
            return empty.match(/\S+/g) ?? [];
        },
        async stopServer(host, report) {
            const script = keepingNodeReady(inventory, host, stopApiServerScript([]));
            await change(host, { ...STOP, script }, report);
        },
        removeKeys: (host) => perform(host, FORGET_KEYS, "removing the other cluster's encryption keys"),
    };
}
