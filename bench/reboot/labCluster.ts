import { readFile } from "node:fs/promises";
import { outputsPath } from "../../lab/cluster/cluster";
import { kubeconfigPath } from "../../lab/environment";
import { privateKeyPath } from "../../lab/hosts";
import type { ClusterPorts } from "../../maintenance/ports/clusterPorts";
import { type ApiCaller, openApiCaller } from "../../maintenance/adapters/kubernetes/client/apiCaller";
import { readKubeconfig } from "../../maintenance/adapters/kubernetes/client/kubeconfig";
import { openClusterPorts } from "../../maintenance/adapters/open/openClusterPorts";
import type { Remote } from "../../maintenance/adapters/ssh/remote";
import { openSsh } from "../../maintenance/adapters/ssh/ssh";
import { readStackOutputs } from "../../maintenance/adapters/pulumi/stackOutputs";
import { systemClock } from "../../maintenance/base/clock";
import { Duration } from "../../model/duration";
import type { ClusterInventory } from "../../model/inventory";
import { type Kubectl, openKubectl } from "./kubectl";

/** The timeout of each API request. */
const TIMEOUT = Duration.seconds(10);

/** The lab's cluster. Its connections survive an interrupt, so that changes can be rolled back. */
export interface LabCluster {
    readonly inventory: ClusterInventory;
    readonly ports: ClusterPorts;
    /** For commands that no port offers. */
    readonly remote: Remote;
    /** Through the endpoint, like users' requests. */
    readonly api: ApiCaller;
    readonly kubectl: Kubectl;
}

/** Works on the lab's cluster. @throws ConfigError, LabError when the lab holds none */
export async function withLabCluster<T>(work: (cluster: LabCluster) => Promise<T>): Promise<T> {
    const { inventory } = await readStackOutputs({ kind: "file", path: outputsPath() });
    const access = readKubeconfig({ subject: kubeconfigPath(), text: await readFile(kubeconfigPath(), "utf8") });
    const kubectl = await openKubectl();
    const remote = openSsh({ identity: { privateKey: await readFile(privateKeyPath(), "utf8") } });
    try {
        const ports = openClusterPorts(remote, access, {
            inventory,
            route: undefined,
            clock: systemClock,
            timeout: TIMEOUT,
        });
        return await work({ inventory, ports, remote, api: openApiCaller(access, [access.server], TIMEOUT), kubectl });
    } finally {
        remote.close();
    }
}
