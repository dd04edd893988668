import { hostsWithRole } from "../../model/clusterConfig";
import { labNetwork } from "../topology";
import { aptInstall, onHost, putFile } from "./hostShell";
import type { Part } from "./part";

const CHECK_SCRIPT = "/etc/keepalived/check_api.sh";

/** The endpoint is a VIP on one of the control planes, without a load balancer. */
export const keepalivedOnControlPlanes: Part = {
    async beforeInit({ config }) {
        const hosts = hostsWithRole(config, "control-plane");
        await Promise.all(
            hosts.map((host, index) => onHost(host, keepalivedScript(config.endpoint.address, index === 0))),
        );
    },
};

/** Sets up keepalived with the choices of kubeadm's guide: a check with a weight, and a MASTER that takes the VIP back. */
export function keepalivedScript(vip: string, isFirst: boolean, checked = "https://127.0.0.1:6443"): string {
    const check = `#!/bin/sh\nexec curl --silent --fail --insecure --max-time 2 --output /dev/null ${checked}/healthz`;
    return [
        aptInstall("keepalived", "curl"),
        putFile(CHECK_SCRIPT, check, "0755"),
        putFile("/etc/keepalived/keepalived.conf", renderKeepalived(vip, isFirst)),
        "systemctl enable keepalived",
        "systemctl restart keepalived",
    ].join("\n");
}

function renderKeepalived(vip: string, isFirst: boolean): string {
    return `vrrp_script check_api {
    script "${CHECK_SCRIPT}"
    interval 3
    weight -2
    fall 10
    rise 2
}

vrrp_instance kube_api {
    state ${isFirst ? "MASTER" : "BACKUP"}
    interface ${labNetwork.hostInterface}
    virtual_router_id ${vip.split(".")[3]}
    priority ${isFirst ? 101 : 100}
    authentication {
        auth_type PASS
        auth_pass lab
    }
    virtual_ipaddress {
        ${vip}
    }
    track_script {
        check_api
    }
}
`;
}
