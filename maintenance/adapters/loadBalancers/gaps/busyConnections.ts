import type { InventoryHandWritten, InventoryHost } from "../../../../model/inventory";
import { busyConnectionsScript } from "../../../../steps/connections/connectionScripts";
import { describedBy } from "../../host/described";
import type { Remote } from "../../ssh/remote";
import type { AvailabilityGap } from "../../../ports/gaps";
import { AGE_LIMIT_ADVICE } from "../connectionAge";
import { LAST_REQUESTS_SECONDS } from "../forwarding";
import { type HaproxySetup, portsByUse } from "../haproxy/haproxySetup";

/**
 * Reports the ports in `tcp` mode whose connections outlast a run's wait, as the running HAProxy has them now. Without an admin
 * socket their age is unknown, which is a gap of its own.
 */
export async function busyConnectionGaps(
    remote: Remote,
    host: InventoryHost,
    balancer: InventoryHandWritten,
    haproxy: HaproxySetup | undefined,
): Promise<AvailabilityGap[]> {
    const ports = haproxy ? portsByUse(haproxy, balancer).tcpPorts : [];
    if (haproxy?.adminSocket === undefined || ports.length === 0) return [];
    const script = busyConnectionsScript(haproxy.adminSocket, ports, LAST_REQUESTS_SECONDS);
    const busy = (await describedBy(remote, host, script, "counting long-lived connections")).values("busy");
    return busy.toSorted().map((line) => {
        const [port, count] = line.split(" ").map(Number);
        const backends = balancer.frontends.filter((each) => each.port === port).map(({ backend }) => backend);
        const nodes = balancer.backends
            .filter(({ name }) => backends.includes(name))
            .flatMap(({ servers }) => servers.map(({ name }) => name));
        const connections = count === 1 ? "1 busy connection" : `${count} busy connections`;
        const cause = nodes.length > 0 ? "a move of the VIP, or the drain of an ingress host," : "a move of the VIP";
        return {
            id: "connection-age",
            hosts: [balancer.host],
            affects: [balancer.host, ...nodes],
            problem:
                `port ${port} has ${connections} older than ${LAST_REQUESTS_SECONDS}s; HAProxy cannot ask a client ` +
                `to leave in tcp mode, so ${cause} cuts such a connection with its requests`,
            edits: [],
            next: AGE_LIMIT_ADVICE,
        };
    });
}
