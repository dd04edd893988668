import { Duration } from "../../../model/duration";
import { inventoryHosts, type ClusterInventory } from "../../../model/inventory";
import {
    BALANCER_CERTIFICATES,
    balancerRequestScript,
    keepForBalancerScript,
    signForBalancerScript,
} from "../../../steps/certificates/balancerScripts";
import { inventoryHost } from "../ssh/inventoryHost";
import { execOk, type Remote } from "../ssh/remote";

const SHORT = Duration.seconds(15);

/**
 * Stages new certificates next to a load balancer's current ones. Their keys never leave it; a control plane signs
 * them.
 */
export async function prepareBalancer(remote: Remote, inventory: ClusterInventory, name: string): Promise<void> {
    const balancer = inventoryHost(inventory, name);
    const [signer] = inventoryHosts(inventory, "control-plane");
    if (signer === undefined) throw new Error(`no control plane in the inventory; expected one to sign for ${name}`);
    for (const certificate of BALANCER_CERTIFICATES) {
        const what = (work: string) => ({ timeout: SHORT, what: `${work} the certificate ${certificate.name}` });
        const request = await execOk(remote, balancer, balancerRequestScript(certificate), what("requesting"));
        const signed = await execOk(remote, signer, signForBalancerScript(certificate, request), what("signing"));
        await execOk(remote, balancer, keepForBalancerScript(certificate, signed), what("keeping"));
    }
}
