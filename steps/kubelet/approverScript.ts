import { type ClusterConfig, type HostConfig, nodeHosts } from "../../model/clusterConfig";
import { PORTS } from "../../model/ports";
import { SETTINGS_DIRECTORY } from "../controlPlane/componentFiles";
import { daemonStep, type HostScript, LIBRARY_DIRECTORY, loadScript } from "../hostScript";

const UNIT = "quorate-approver.service";
const PROGRAM = `${LIBRARY_DIRECTORY}/approver`;
const NODES = `${SETTINGS_DIRECTORY}/approved-nodes`;

/**
 * The step that runs the approver of kubelet serving certificates on a control plane. It reads the list of nodes from a
 * file, because a kubelet can edit the addresses of its own Node, and a restore reverts the API's data.
 */
export function renderApprover(config: ClusterConfig, host: HostConfig): HostScript {
    const unit = `[Unit]
Description=Approves the serving certificates of this cluster's kubelets
StartLimitIntervalSec=0

[Service]
Environment=HOME=/root
UnsetEnvironment=HTTPS_PROXY https_proxy
ExecStart=${PROGRAM} https://${host.address}:${PORTS.apiServer} ${NODES}
Restart=always
RestartSec=3

[Install]
WantedBy=multi-user.target
`;
    const lines = nodeHosts(config).map((node) => `${node.name} ${subjectAltName(node)}\n`);
    return daemonStep("approver", UNIT, unit, [
        { path: NODES, mode: "0600", content: lines.join("") },
        { path: PROGRAM, mode: "0755", content: loadScript(__dirname, "approver.sh") },
    ]);
}

/** A sequence of one dNSName and one iPAddress (RFC 5280, 4.2.1.6). A name has at most 63 bytes, so each length takes one byte. */
function subjectAltName({ name, address }: HostConfig): string {
    const names = [0x82, name.length, ...Buffer.from(name), 0x87, 4, ...address.split(".").map(Number)];
    return Buffer.from([0x30, names.length, ...names])
        .toString("hex")
        .toUpperCase();
}
