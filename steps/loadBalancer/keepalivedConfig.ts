import type { ClusterConfig, HostConfig } from "../../model/clusterConfig";
import { STATUS_PORT } from "../../model/ports";
import { PREFERENCE_FILE } from "../../model/preferenceFile";

export interface KeepalivedArgs {
    readonly self: HostConfig;
    readonly loadBalancers: readonly HostConfig[];
    readonly endpoint: ClusterConfig["endpoint"];
}

/** Leaves room for the preference to raise or lower the priority. */
const PRIORITY = 150;

/**
 * keepalived's configuration. The VIP follows a healthy HAProxy, not one API server (TRAPS 30). It uses VRRP 3 for
 * sub-second intervals, and unicast because many networks drop multicast. Only peers are accepted, also by the packet
 * filter. The host fills in its interface and the previously configured peers (loadBalancer.sh).
 *
 * All load balancers have the same priority, so the VIP stays where it is when another one returns: a backup preempts
 * only a lower priority (RFC 9568, 6.4.2). Unlike `nopreempt`, this lets a number in {@link PREFERENCE_FILE} move the
 * VIP: -1 away, and 1 here. The new owner then announces it while the old one still has it (TRAPS 70). A boot clears
 * the file.
 */
export function renderKeepalivedConfig({ self, loadBalancers, endpoint }: KeepalivedArgs): string {
    const peers = loadBalancers.filter((host) => host.name !== self.name);
    return `global_defs {
    router_id ${self.name}
    vrrp_version 3
    vrrp_garp_master_refresh 60
    vrrp_garp_master_repeat 3
    vrrp_check_unicast_src
    enable_script_security
    script_user root
}

vrrp_script haproxy_answers {
    script "/usr/bin/curl --fail --silent --max-time 1 --output /dev/null http://127.0.0.1:${STATUS_PORT}/healthz"
    interval 1
    timeout 2
    fall 2
    rise 2
}

track_file preference {
    file ${PREFERENCE_FILE}
    weight 50
    init_file 0
}

vrrp_instance api {
    state BACKUP
    interface @INTERFACE@
    virtual_router_id ${endpoint.virtualRouterId}
    priority ${PRIORITY}
    advert_int ${endpoint.advertInterval.milliseconds / 1000}
${unicast(self, peers)}@FORMER_PEERS@
    virtual_ipaddress {
        ${endpoint.address}/32
    }
    track_script {
        haproxy_answers
    }
    track_file {
        preference
    }
}
`;
}

/**
 * A single load balancer lists itself as its peer, and its packet filter drops those packets. keepalived would release
 * the VIP for seconds if a reload added its first peer or removed its last.
 */
function unicast(self: HostConfig, peers: readonly HostConfig[]): string {
    const unicastPeers = peers.length === 0 ? [self] : peers;
    const addresses = unicastPeers.map(({ address }) => `        ${address}\n`).join("");
    return `    unicast_src_ip ${self.address}\n    unicast_peer {\n${addresses}    }\n`;
}
