import type { InventoryHost } from "../../../model/inventory";
import type { Remedies } from "../../../model/remedies";
import { profileOf } from "../../../steps/hostProfile";
import {
    type CertificateFacts,
    type HostCertificates,
    isAmong,
    isRenewable,
    renewerOf,
    API_SERVING_CERTIFICATE,
} from "../../ports/certificates";

/** The certificates that quorate does not renew on another installer's hosts, and how the operator renews them. */

/** The names of the hosts that have such an unmanaged certificate, as a list; empty if there are none. */
function hostsWithUnmanaged(
    hosts: readonly InventoryHost[],
    found: HostCertificates,
    isMeant: (path: string) => boolean,
): string {
    const matches = ({ path, isUnmanaged }: CertificateFacts) => isUnmanaged === true && isMeant(path);
    const has = (certificates: HostCertificates[string] = []) =>
        Array.isArray(certificates) && certificates.some(matches);
    return hosts.flatMap(({ name }) => (has(found[name]) ? name : [])).join(", ");
}

/** Why no renewal starts if a control plane lacks the key of a CA. */
export function externalCaProblems(hosts: readonly InventoryHost[], found: HostCertificates): string[] {
    const controlPlanes = hosts.filter(({ role }) => role === "control-plane");
    const names = hostsWithUnmanaged(controlPlanes, found, (path) => isAmong([API_SERVING_CERTIFICATE], path));
    if (names === "") return [];
    return [
        `ca.key or front-proxy-ca.key is missing on ${names}, so an external CA must sign: create the requests with \`kubeadm certs generate-csr\`, install the signed certificates, then restart the servers with \`quorate reboot\``,
    ];
}

/** Whether a renewal has nothing to do on this host, as on one of another installer's external etcd. */
export function isAllUnmanaged(host: InventoryHost, found: HostCertificates): boolean {
    const certificates = found[host.name];
    if (profileOf(host).hasManagedPki) return false;
    return host.role === "etcd" || (typeof certificates === "object" && !certificates.some(isRenewable));
}

/** Warns about the hosts whose etcd certificates are not renewed. */
export function etcdWarnings(remedies: Remedies, hosts: readonly InventoryHost[], found: HostCertificates): string[] {
    const names = hostsWithUnmanaged(
        hosts,
        found,
        (path) => path.includes("etcd") && renewerOf(path) !== "not renewable",
    );
    return names === "" ? [] : [`etcd's certificates on ${names} are not renewed; ${remedies.renewEtcdCertificates}`];
}
