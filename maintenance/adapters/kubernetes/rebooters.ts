import type { V1Container, V1DaemonSet } from "@kubernetes/client-node";
import type { Rebooter } from "../../ports/nodes";
import { ApiError, NOT_FOUND, orUndefined, FORBIDDEN } from "../../ports/apiErrors";
import type { ApiCaller } from "./client/apiCaller";
import { listedIn, readJson } from "./client/apiRequests";
import type { ClusterReads } from "../../ports/clusterReads";

const UPGRADE_API = "/apis/upgrade.cattle.io/v1";
const PLANS = `${UPGRADE_API}/plans`;

/** A Plan of system-upgrade-controller. */
interface UpgradePlan {
    readonly metadata: { readonly namespace: string; readonly name: string };
    readonly status?: { readonly applying?: readonly string[] };
}

/** Every kured that has pods, and every Plan of system-upgrade-controller that is being applied. */
export async function readRebooters(api: ApiCaller, reads: Pick<ClusterReads, "list">): Promise<Rebooter[]> {
    const [daemonSets, plans] = await Promise.all([reads.list("apps/v1/daemonsets"), readPlans(api)]);
    const applying = plans.filter(({ status }) => (status?.applying ?? []).length > 0);
    return [
        ...daemonSets.filter(isActiveKured).map(({ metadata }) => rebooter("kured", metadata)),
        ...applying.map(({ metadata }) => rebooter("system-upgrade-controller", metadata)),
    ];
}

async function readPlans(api: ApiCaller): Promise<readonly UpgradePlan[]> {
    try {
        return listedIn<UpgradePlan>(await readJson(api, PLANS), PLANS);
    } catch (error) {
        if (!(error instanceof ApiError) || ![NOT_FOUND, FORBIDDEN].includes(error.code)) throw error;
        // Authorization comes first, so a restricted user gets 403 also where the resource does not exist. Discovery is
        // open to every user.
        if (error.code === NOT_FOUND || (await orUndefined(readJson(api, UPGRADE_API))) === undefined) return [];
        throw new Error(
            "could not check whether system-upgrade-controller is rebooting a node; allow these credentials to list plans.upgrade.cattle.io",
            { cause: error },
        );
    }
}

function isActiveKured({ spec, status }: V1DaemonSet): boolean {
    const isKured = ({ image = "", command = [] }: V1Container) =>
        [image, ...command.slice(0, 1)].some((text) => /(^|\/)kured([:@][^/]*)?$/.test(text));
    const hasPods = (status?.desiredNumberScheduled ?? 0) + (status?.numberMisscheduled ?? 0) > 0;
    return hasPods && (spec?.template.spec?.containers ?? []).some(isKured);
}

function rebooter(kind: Rebooter["kind"], metadata: V1DaemonSet["metadata"]): Rebooter {
    return { kind, namespace: metadata?.namespace ?? "", name: metadata?.name ?? "" };
}
