import type { ClusterConfig } from "../../model/clusterConfig";
import { daemonStep, type HostScript, LIBRARY_DIRECTORY, loadScript } from "../hostScript";

/** The watchdog's systemd unit, without its suffix. */
export const WATCHDOG_UNIT = "quorate-etcd-watchdog";

const UNIT = `${WATCHDOG_UNIT}.service`;
const PROGRAM = `${LIBRARY_DIRECTORY}/etcd-watchdog`;

/** The step that runs the watchdog of external etcd on a control plane; see watchdog.sh. It restarts nothing else. */
export function renderEtcdWatchdog({ etcd }: ClusterConfig): HostScript {
    // The watchdog's timeout follows etcd's election timeout, which sites with slow disks or networks have raised.
    const seconds = etcd.electionTimeout.wholeSeconds;
    const unit = `[Unit]
Description=Keeps the API server away from unresponsive etcd members
StartLimitIntervalSec=0

[Service]
# Any group but the API server's: the packet filter recognizes the probes by it.
Group=daemon
RuntimeDirectory=${WATCHDOG_UNIT}
ExecStart=${PROGRAM} ${seconds}
Restart=always
RestartSec=1

[Install]
WantedBy=multi-user.target
`;
    return daemonStep("etcd-watchdog", UNIT, unit, [
        { path: PROGRAM, mode: "0755", content: loadScript(__dirname, "watchdog.sh") },
    ]);
}
