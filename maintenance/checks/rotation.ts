import { inventoryHosts } from "../../model/inventory";
import { hasReached, REPLACE_KUBECONFIGS } from "../ports/rotation";
import { remediesFor } from "../ports/distributions/distribution";
import type { Observation } from "./facts/clusterFacts";
import { valueOf } from "./facts/queryResult";
import { type Check, warning } from "../base/check";

/** Only a warning: the cluster works at every stage of a rotation. */
export const rotation: Check<Observation> = {
    name: "rotation",
    title: "no key rotation is unfinished",

    findings({ inventory, facts }) {
        const hosts = inventoryHosts(inventory, "control-plane").map(({ name }) => valueOf(facts.rotation?.[name]));
        const progress = hosts.find((each) => each !== undefined);
        if (progress === undefined) return [];
        const finding = (state: string, next: string) => [
            warning({
                subject: "keys",
                found: `rotation ${progress.id} is not finished: ${state}`,
                expected: "",
                next,
            }),
        ];
        const finish = "run `quorate rotate --finish`";
        if (hosts.some((each) => each?.applied === "retire")) return finding("the old keys are being retired", finish);
        const again = `run \`quorate rotate${progress.scope === "all" ? "" : " --only-encryption"}\``;
        if (!hosts.every((each) => hasReached(each, "switched")))
            return finding("not every host uses the new keys yet", again);
        if (progress.scope !== "all") return finding("the old keys still work", finish);
        const isFetched = progress.newCaHash === inventory.caHash;
        const fetch = isFetched ? "" : `${remediesFor(inventory).fetchRotatedKeys(progress.generation)}; `;
        return finding("the old keys still work", `${fetch}${REPLACE_KUBECONFIGS}; then ${finish}`);
    },
};
