import type { EtcdReadings, EtcdView } from "../../cluster/etcd";
import { RefusedError } from "../../base/refusedError";

/**
 * Members on no host of the inventory keep their data in a restore. If they are most of all, they go on serving the old cluster beside the
 * restored one.
 * @throws RefusedError while etcd answers and lists one
 */
export async function refuseUnknownMembers(subject: string, etcd: EtcdReadings): Promise<void> {
    const view = await etcd.view().catch((): Pick<EtcdView, "members"> => ({ members: [] }));
    const unknown = view.members.filter(({ host }) => host === "").map(({ id }) => id);
    if (unknown.length === 0) return;
    throw new RefusedError(
        subject,
        unknown.map((id) => `etcd's member ${id} is on no host of the inventory, and would go on with the old data`),
        `nothing was changed; finish \`pulumi up\` if it broke off, or take out a member that is gone: \`quorate etcd remove ${unknown[0]}\``,
    );
}
