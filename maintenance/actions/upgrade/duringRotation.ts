import { inventoryHosts } from "../../../model/inventory";
import { blocker, type Finding } from "../../base/check";
import { FINISH_ROTATION } from "../../ports/rotation";
import { queryEach } from "../../base/concurrently";
import type { RollingContext } from "../../phases/hostScope";
import type { UpgradeSettings } from "./settings";

/**
 * A new release is refused while a key rotation is unfinished: kubeadm would undo the rotation's flag and kubeconfigs.
 * Package updates continue.
 */
export async function rotationFindings(
    { inventory, ports }: RollingContext,
    { hosts, kubeadm }: UpgradeSettings["upgrade"],
): Promise<Finding[]> {
    if (kubeadm === undefined && Object.values(hosts).every(({ from }) => from === undefined)) return [];
    const controlPlanes = inventoryHosts(inventory, "control-plane").map(({ name }) => name);
    // The health checks report a control plane that is unreachable.
    const { answers } = await queryEach(controlPlanes, (host) => ports.rotation.progress(host));
    const isRotating = Object.values(answers).some((progress) => progress !== undefined);
    return isRotating ? [blocker("a key rotation is not finished", FINISH_ROTATION)] : [];
}
