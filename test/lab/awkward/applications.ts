import { ordinaryObjects } from "../../../lab/cluster/ordinaryApplication";
import { labNetwork } from "../../../lab/topology";
import { until } from "../../../lab/wait";
import type { ClusterLab } from "../clusterLab";
import { applyObjects, kubectlOk } from "../cluster/pods";
import { request } from "../strangers/ingresses";

/**
 * Typical applications: behind the ingress, with their own preStop hook, and without a PDB. The replica count by name.
 */
export const APPLICATIONS: Readonly<Record<string, number>> = { alone: 1, pair: 2 };

const OTHERS = ["w1", "w2"];
/** Longer than ingress controllers take to notice a removed endpoint. */
const PRE_STOP_SECONDS = 8;

/** Creates the applications with all their pods on w3, and waits until each responds. */
export async function startApplications(lab: ClusterLab): Promise<void> {
    const items = Object.entries(APPLICATIONS).flatMap(([name, replicas]) => application(name, replicas));
    await kubectlOk(lab, "cordon", ...OTHERS);
    await applyObjects(lab, items);
    for (const name of Object.keys(APPLICATIONS)) {
        await kubectlOk(lab, "rollout", "status", `deployment/${name}`, "--timeout=120s");
    }
    await kubectlOk(lab, "uncordon", ...OTHERS);
    for (const name of Object.keys(APPLICATIONS)) {
        await until({
            what: `${name} to be served`,
            deadlineMs: 30_000,
            intervalMs: 500,
            observe: () => request(lab, name, "/hostname"),
            satisfied: (answer) => answer.startsWith(`200\n${name}-`),
            describe: (answer) => answer,
        });
    }
}

/** Options for `whileProbing`: 20 requests a second to one application, and none to the API. */
export function loadOn(name: string): readonly string[] {
    const url = `http://${labNetwork.virtualAddress}/hostname`;
    return ["--ingress-url", url, "--ingress-host-header", `${name}.lab.test`, "--rate", "20", "--no-api"];
}

/** The nodes of an application's pods. */
export async function nodesOf(lab: ClusterLab, name: string): Promise<readonly string[]> {
    const nodes = await kubectlOk(lab, "get", "pods", "-l", `app=${name}`, "-o", "jsonpath={.items[*].spec.nodeName}");
    return nodes.split(" ");
}

function application(name: string, replicas: number): readonly object[] {
    const container = { lifecycle: { preStop: { sleep: { seconds: PRE_STOP_SECONDS } } }, resources: {} };
    return ordinaryObjects({ namespace: "default", name, host: `${name}.lab.test` }, { replicas, container });
}
