import { kubectl } from "../../lab/cluster/kubectl";
import { DATABASE, awaitDatabase } from "../../lab/stateful/database";
import { database } from "../../lab/stateful/objects";

/** Switches the database over to its instance on a node. The number of switchovers in a reboot depends on where the primary starts. */
export async function movePrimary(node: string): Promise<void> {
    await awaitDatabase();
    const instance = await kubectl([
        ...["get", "pods", `--namespace=${database.namespace}`, "--selector=cnpg.io/podRole=instance"],
        ...[`--field-selector=spec.nodeName=${node}`, "--output=jsonpath={.items[0].metadata.name}"],
    ]);
    if ((await kubectl(["get", ...DATABASE, "--output=jsonpath={.status.currentPrimary}"])) === instance) return;
    const status = {
        targetPrimary: instance,
        targetPrimaryTimestamp: new Date().toISOString().replace("Z", "000Z"),
        phase: "Switchover in progress",
    };
    await kubectl([
        "patch",
        ...DATABASE,
        "--subresource=status",
        "--type=merge",
        "--patch",
        JSON.stringify({ status }),
    ]);
    await kubectl(["wait", ...DATABASE, `--for=jsonpath={.status.currentPrimary}=${instance}`, "--timeout=5m"]);
    await awaitDatabase();
}
