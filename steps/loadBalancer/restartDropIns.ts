import { dirname } from "node:path/posix";
import type { ClusterConfig } from "../../model/clusterConfig";
import { Duration } from "../../model/duration";
import type { HostFile } from "../hostScript";
import { ADMIN_SOCKET } from "./haproxyConfig";

type Endpoint = Pick<ClusterConfig["endpoint"], "address" | "advertInterval">;

/**
 * Drop-ins that make systemd always restart HAProxy and keepalived, which Debian's keepalived unit and Red Hat's
 * HAProxy unit do not. They take effect without a restart.
 */
export function restartDropIns(endpoint: Endpoint): readonly HostFile[] {
    return [dropIn("haproxy.service", ADMIN_FOLDER), dropIn("keepalived.service", keepalivedLines(endpoint))];
}

/**
 * A killed keepalived leaves the VIP on its host. These lines remove it once another load balancer has taken over,
 * within four advertisements. keepalived does so at startup only since 2.3.2 (acassen/keepalived, vrrp_init_state in
 * vrrp_scheduler.c). The host-scoped copy that a VIP move keeps on `lo` stays.
 */
function keepalivedLines({ address, advertInterval }: Endpoint): readonly string[] {
    return [
        `RestartSec=${advertInterval.times(4).plus(Duration.seconds(1))}`,
        `ExecStartPre=-ip -4 address flush scope global to ${address}/32`,
    ];
}

/** Debian's package creates the directory of HAProxy's admin socket at each boot, but Red Hat's does not. */
const ADMIN_FOLDER = [`ExecStartPre=/usr/bin/mkdir -p ${dirname(ADMIN_SOCKET)}`];

function dropIn(unit: string, lines: readonly string[] = []): HostFile {
    const content = ["[Unit]", "StartLimitIntervalSec=0", "[Service]", "Restart=always", ...lines, ""].join("\n");
    return { path: `/etc/systemd/system/${unit}.d/quorate.conf`, mode: "0644", content };
}
