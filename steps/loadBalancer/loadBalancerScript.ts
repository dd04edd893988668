import { dirname } from "node:path/posix";
import { type ClusterConfig, type HostConfig, balancerHosts, hostsWithRole } from "../../model/clusterConfig";
import { Duration } from "../../model/duration";
import { isNode } from "../../model/hosts";
import { STATUS_PORT } from "../../model/ports";
import { PREFERENCE_FILE } from "../../model/preferenceFile";
import { END_QUIETLY } from "../connections/connectionScripts";
import { type HostFile, type HostScript, loadScript } from "../hostScript";
import { machines } from "../machines";
import { balancerRules, balancingNodeRules, packetFilterBody, packetFilterFiles } from "../packetFilter/packetFilter";
import { CERTIFICATE_USER } from "./behindPound";
import { END_SESSIONS, endSessionsFile } from "./endSessions";
import { ADMIN_SOCKET, CHROOT, RELOAD_DEFERRED, renderHaproxyConfig } from "./haproxyConfig";
import { renderKeepalivedConfig } from "./keepalivedConfig";
import { renderPoundConfig, THREADS } from "./poundConfig";
import { ENSURE_HAPROXY } from "./reloadHaproxy";

/** The version in Debian trixie, whose behaviour was verified. */
const OLDEST_POUND = "4.16";

/**
 * Pound needs two open files per connection, and more threads than systemd allows by default. It cannot serve without
 * HAProxy, so it stops and restarts with it.
 */
const POUND_UNIT = `[Unit]
After=haproxy.service
PartOf=haproxy.service
[Service]
LimitNOFILE=${THREADS * 4}
TasksMax=infinity
Restart=always
`;

/** The step that writes and validates the configurations, and activates them with a reload. */
export function renderLoadBalancer(host: HostConfig, config: ClusterConfig): HostScript {
    const loadBalancers = balancerHosts(config);
    const keepalived = renderKeepalivedConfig({ self: host, loadBalancers, endpoint: config.endpoint });
    const hasPound = config.endpoint.kind === "pound";
    const rules = isNode(host) ? balancingNodeRules(config) : balancerRules(host, config);
    return {
        step: "load-balancer",
        hasBaseline: true,
        settings: {
            address: host.address,
            vip: config.endpoint.address,
            endpoint_port: config.endpoint.port,
            status_port: STATUS_PORT,
            end_sessions: END_SESSIONS,
            chroot: CHROOT,
            admin_socket: ADMIN_SOCKET,
            reload_deferred: RELOAD_DEFERRED,
            api_machines: hostsWithRole(config, "control-plane").map((each) => `${each.name} ${machines([each])}`),
            ...(hasPound && { oldest_pound: OLDEST_POUND, preference_file: PREFERENCE_FILE }),
        },
        files: [
            restartDropIn("haproxy.service", ADMIN_FOLDER),
            restartDropIn("keepalived.service", keepalivedLines(config.endpoint)),
            endSessionsFile(END_SESSIONS),
            { path: "/etc/haproxy/quorate/haproxy.cfg", mode: "0644", content: renderHaproxyConfig(config) },
            { path: "/etc/haproxy/quorate/keepalived.conf", mode: "0640", content: keepalived },
            ...(hasPound ? poundFiles(config) : []),
            ...packetFilterFiles(rules),
        ],
        body: [
            packetFilterBody(),
            ...(hasPound ? ["stepAside.sh", "pound.sh"].map((name) => loadScript(__dirname, name)) : []),
            ENSURE_HAPROXY,
            END_QUIETLY,
            loadScript(__dirname, "loadBalancer.sh"),
        ].join(""),
    };
}

function poundFiles(config: ClusterConfig): readonly HostFile[] {
    return [
        { path: CERTIFICATE_USER, mode: "0644", content: loadScript(__dirname, "certificateUser.lua") },
        { path: "/etc/haproxy/quorate/pound.cfg", mode: "0644", content: renderPoundConfig(config) },
        { path: "/etc/systemd/system/pound.service.d/quorate.conf", mode: "0644", content: POUND_UNIT },
    ];
}

/**
 * A killed keepalived leaves the VIP on its host. These lines remove it once another load balancer has taken over,
 * within four advertisements. keepalived does so at startup only since 2.3.2 (acassen/keepalived, vrrp_init_state in
 * vrrp_scheduler.c). The host-scoped copy that a VIP move keeps on `lo` stays.
 */
function keepalivedLines({ address, advertInterval }: ClusterConfig["endpoint"]): readonly string[] {
    return [
        `RestartSec=${advertInterval.times(4).plus(Duration.seconds(1))}`,
        `ExecStartPre=-ip -4 address flush scope global to ${address}/32`,
    ];
}

/** Debian's package creates the directory of HAProxy's admin socket at each boot, but Red Hat's does not. */
const ADMIN_FOLDER = [`ExecStartPre=/usr/bin/mkdir -p ${dirname(ADMIN_SOCKET)}`];

/**
 * A drop-in that makes systemd always restart a unit, which Debian's keepalived unit and Red Hat's HAProxy unit do not.
 * It takes effect without a restart.
 */
function restartDropIn(unit: string, lines: readonly string[]): HostFile {
    const content = ["[Unit]", "StartLimitIntervalSec=0", "[Service]", "Restart=always", ...lines, ""].join("\n");
    return { path: `/etc/systemd/system/${unit}.d/quorate.conf`, mode: "0644", content };
}
