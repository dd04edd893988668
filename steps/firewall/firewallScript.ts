import { hasFirewall } from "../../model/cluster/security";
import type { ClusterConfig, HostConfig } from "../../model/clusterConfig";
import { programPorts } from "../../model/ports";
import { type HostScript, loadScript } from "../hostScript";
import { firewallRules, TRIAL_TABLE } from "./firewallRules";
import { FIREWALL_DROP_IN, FIREWALL_RULES_FILE, FIREWALL_TABLE, FIREWALL_UNIT } from "../packetFilter/packetFilter";

/** Longer than Prometheus' default scrape interval, and than the period of TCP keep-alives in Go's servers. */
const TRIAL_SECONDS = 65;

/**
 * The step that turns the firewall on or off. Before it closes anything on a host that is in use, it watches the
 * traffic, and refuses if a client would be cut off. It restarts nothing.
 */
export function renderFirewall(host: HostConfig, config: ClusterConfig): HostScript {
    const isOn = hasFirewall(config);
    return {
        step: "firewall",
        hasBaseline: true,
        settings: {
            table: FIREWALL_TABLE,
            trial_table: TRIAL_TABLE,
            rules_file: FIREWALL_RULES_FILE,
            ...(!isOn && { drop_in: FIREWALL_DROP_IN.path }),
            ...(isOn && {
                rules: firewallRules(host, config, "enforce"),
                trial: config.security?.firewall === "force" ? "" : firewallRules(host, config, "trial"),
                trial_seconds: TRIAL_SECONDS,
                ports: programPorts(config, host).map(String),
                allow_from: config.security?.allowFrom ?? [],
            }),
        },
        ...(isOn && {
            prelude: loadScript(__dirname, "beforeFirewall.sh"),
            files: [
                { path: "/etc/systemd/system/quorate-ports.service", mode: "0644", content: FIREWALL_UNIT },
                FIREWALL_DROP_IN,
            ],
        }),
        body: loadScript(__dirname, isOn ? "firewall.sh" : "removeFirewall.sh"),
    };
}
