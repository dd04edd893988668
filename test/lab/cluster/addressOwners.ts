import { labNetwork } from "../../../lab/topology";
import { type ClusterLab, untilPrinted } from "../clusterLab";

const ADDRESS = labNetwork.virtualAddress;
const RECORD = "/run/address-changes";

/** Moves the VIP to a load balancer, by briefly stopping keepalived on the other. */
export async function moveAddressTo(lab: ClusterLab, owner: string): Promise<void> {
    const other = owner === "lb1" ? "lb2" : "lb1";
    await lab.on(other, "systemctl stop keepalived");
    const queryAddress = () => lab.lab("ssh", owner, `ip -o addr show to ${ADDRESS}`);
    await untilPrinted(`${owner} to hold the address`, 20_000, queryAddress, /inet/);
    await lab.on(other, "systemctl start keepalived");
}

/**
 * Where the VIP was before some work and after each change, such as `["lb1/host0", "lb2/lo"]`. The kernel reports every
 * change, so no gap is missed. Lab hosts share one clock, so the times are comparable.
 */
export async function vipLocationsDuring(
    lab: ClusterLab,
    balancers: readonly string[],
    work: () => Promise<unknown>,
): Promise<string[][]> {
    const onAll = async (command: string) =>
        (await Promise.all(balancers.map(async (host) => changesIn(await lab.on(host, command), host)))).flat();
    const monitor = `systemd-run --quiet --unit address-changes -p Type=exec -p StandardOutput=truncate:${RECORD}`;
    const before = await onAll(`${monitor} ip -4 -o -ts monitor address; ip -4 -o address`);
    await work();
    const changes = await onAll(`systemctl stop address-changes; cat ${RECORD}`);
    const locations = new Set(before.map(({ place }) => place));
    const seen = [[...locations]];
    for (const { place, isGone } of changes.toSorted((one, other) => one.time.localeCompare(other.time))) {
        if (isGone) locations.delete(place);
        else locations.add(place);
        seen.push([...locations]);
    }
    return seen;
}

function changesIn(text: string, host: string) {
    return [...text.matchAll(/^(?:\[(\S+)\] )?(Deleted )?\d+: (\S+) +inet ([\d.]+)\//gm)]
        .filter(([, , , , address]) => address === ADDRESS)
        .map(([, time = "", deleted, device]) => ({ time, isGone: deleted !== undefined, place: `${host}/${device}` }));
}
