import { createHash } from "node:crypto";
import { hasKubeProxy, hasKubeProxyFields } from "../../model/cluster/kubeProxy";
import { hasOwnCni } from "../../model/cluster/network";
import { optionalAddons, securityOf } from "../../model/cluster/security";
import { type ClusterConfig, balancerHosts, etcdHosts, hostsWithRole } from "../../model/clusterConfig";
import { isInService, nodesInService, outOfServiceNames } from "../../model/hosts";
import { type ClusterInventory, INVENTORY_RECORD } from "../../model/inventory";
import { STATUS_PORT } from "../../model/ports";
import { isRecordedMachine, machine } from "../machines";
import { type HostScript, loadScript, type ShellSettings } from "../hostScript";
import { ADDON_LABEL } from "../network/addonObjects";
import { renderAddons } from "../network/addonsScript";
import { dnsAddress } from "../network/coredns";
import { kubeProxyDigest } from "../network/kubeProxy";

/**
 * The last step of `pulumi up`: waits until the cluster matches the configuration, and reports what does not at the
 * timeout.
 * @param recorded by the last `up`; a worker that is out of service counts as verified only if it is recorded there
 */
export function renderVerify(config: ClusterConfig, recorded?: ClusterInventory): HostScript {
    const controlPlanes = hostsWithRole(config, "control-plane");
    const members = etcdHosts(config);
    const outOfService = outOfServiceNames(config);
    const changesKubeProxy = hasKubeProxyFields(config) || (config.endpoint.localBalancer && hasKubeProxy(config));
    return {
        step: "verify",
        settings: {
            etcd_endpoints: members.map((host) => `https://${host.address}:2379`).join(","),
            etcd_members: members.map((host) => host.name),
            balancers: balancerHosts(config).map((host) => host.address),
            status_port: STATUS_PORT,
            servers: controlPlanes.map((host) => host.name),
            names: nodesInService(config).map((host) => host.name),
            machines: config.hosts
                .filter((host) => isInService(host) || isRecordedMachine(recorded, host))
                .map(machine),
            out_of_service: outOfService,
            // With workers out of service, a DaemonSet's rollout stalls unless this step runs again after a change.
            ...(outOfService.length > 0 && { daemon_sets: daemonSetsDigest(config) }),
            // A change to these settings reruns the step, which then waits for the new pods.
            ...(config.endpoint.localBalancer && { local_balancer: true }),
            ...(config.dns?.replicas !== undefined && { dns_replicas: config.dns.replicas }),
            kube_proxy_digest: changesKubeProxy ? kubeProxyDigest(config) : "",
            inventory_record: INVENTORY_RECORD.name,
            ...dnsSettings(config),
            addons: optionalAddons(config).flatMap(({ name, isEnabled }) => (isEnabled ? [name] : [])),
            addon_label: ADDON_LABEL,
        },
        body: ["dnsAnswers.sh", "../release/inSystem.sh", "../release/rollout.sh", "verify.sh"]
            .map((name) => loadScript(__dirname, name))
            .join("\n"),
        output: "own",
    };
}

function daemonSetsDigest(config: ClusterConfig): string {
    const inputs = JSON.stringify([renderAddons(config), config.endpoint.localBalancer]);
    return createHash("sha256").update(inputs).digest("hex").slice(0, 16);
}

/** Follows {@link renderVerify} on every node, for what only the node can see. */
export function renderVerifyNode(config: ClusterConfig): HostScript {
    return {
        step: "verify-node",
        settings: { ...dnsSettings(config), has_certificate: securityOf(config).verifyKubelets },
        body: ["dnsAnswers.sh", "verifyNode.sh"].map((name) => loadScript(__dirname, name)).join("\n"),
    };
}

function dnsSettings(config: ClusterConfig): ShellSettings {
    return {
        pod_network: !hasOwnCni(config),
        dns_address: dnsAddress(config),
        dns_question: dnsQuestion(`kubernetes.default.svc.${config.network.domain}`),
    };
}

/**
 * The configuration, reduced to the machines that the verification step has printed, because `pulumi up --target` may
 * skip that step. If a host's new machine is not listed, the recorded one is kept, for a later `up` to remove. Earlier
 * versions printed no hosts, or only names and keys.
 */
export function verifiedConfig(config: ClusterConfig, output: string, recorded?: ClusterInventory): ClusterConfig {
    const seen = output.split("\n").flatMap((line) => (line.startsWith(VERIFIED) ? [line.slice(VERIFIED.length)] : []));
    if (seen.length === 0) return config;
    const hosts = config.hosts.flatMap((host) => {
        if (seen.includes(machine(host))) return [host];
        const before = recorded?.hosts.find(({ name }) => name === host.name);
        if (before === undefined) return seen.includes(machine(host).split(" ", 3).join(" ")) ? [host] : [];
        const { address, ssh, instanceId } = before;
        return [{ ...host, address, sshAddress: ssh.address, hostKey: ssh.hostKey ?? host.hostKey, instanceId }];
    });
    return { ...config, hosts };
}

/** The prefix of each host's line; see verify.sh. */
const VERIFIED = "verified ";

/** A DNS query for an A record as `printf %b` escapes (RFC 1035): id 0x5152, recursion desired, one question. */
export function dnsQuestion(name: string): string {
    const escape = (byte: number) => `\\x${byte.toString(16).padStart(2, "0")}`;
    const labels = name.split(".").flatMap((label) => [label.length, ...Buffer.from(label)]);
    return [0x51, 0x52, 0x01, 0x00, 0, 1, 0, 0, 0, 0, 0, 0, ...labels, 0, 0, 1, 0, 1].map(escape).join("");
}
