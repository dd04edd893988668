import { inventoryHosts } from "../../model/inventory";
import { API_SERVING_CERTIFICATE, isAmong } from "../ports/certificates";
import { hasReached, REPLACE_KUBECONFIGS } from "../ports/rotation";
import { remediesFor } from "../ports/distributions/distribution";
import type { Observation } from "./facts/clusterFacts";
import { valueOf } from "./facts/queryResult";
import { type Check, type Finding, problem, warning } from "../base/check";

/** An unfinished rotation is only a warning, because the cluster works at every stage. */
export const rotation: Check<Observation> = {
    name: "rotation",
    title: "no key rotation is unfinished",

    findings({ inventory, facts }) {
        const hosts = inventoryHosts(inventory, "control-plane").map(({ name }) => valueOf(facts.rotation?.[name]));
        const progress = hosts.find((each) => each !== undefined);
        if (progress === undefined) return missingChains({ inventory, facts });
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

/** kubeadm's own join and renewal leave out the cross-certificates that the other API servers present. */
function missingChains({ inventory, facts }: Pick<Observation, "inventory" | "facts">): Finding[] {
    const serving = inventoryHosts(inventory, "control-plane").flatMap(({ name }) =>
        (valueOf(facts.certificates[name]) ?? [])
            .filter(({ path }) => isAmong([API_SERVING_CERTIFICATE], path))
            .map(({ hasChain }) => ({ name, hasChain })),
    );
    if (!serving.some(({ hasChain }) => hasChain)) return [];
    return serving
        .filter(({ hasChain }) => !hasChain)
        .map(({ name }) =>
            problem({
                subject: name,
                found: "pods from before the key rotation cannot verify its API server",
                expected: "the chain to the old CA in apiserver.crt",
                next: `run \`quorate certs renew --host ${name}\``,
            }),
        );
}
