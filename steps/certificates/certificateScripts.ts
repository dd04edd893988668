import { Duration } from "../../model/duration";
import {
    API_SERVER_START_DEADLINE,
    API_SERVER_STOP_DEADLINE,
    START_API_SERVER,
    stopApiServerScript,
} from "../apiServer/apiServerScripts";
import { ETCD_CONFIG } from "../controlPlane/etcdCertificates";
import { loadScript } from "../hostScript";
import { HOST_LOCK, maintenanceScript, RETRY } from "../maintenanceScript";
import { AS_POD, AS_UNIT, type EtcdTopology } from "../members/memberProcess";

const load = (name: string) => loadScript(__dirname, name);

/** Where a kubelet's certificates lie; the new one is called `prepared` until kubelet uses it, and its key as well. */
const KUBELET = { pki: "/var/lib/kubelet/pki", prepared: "quorate-renewal" };

/** Prints every Kubernetes and etcd certificate of a host, and no private key. */
export const SHOW_CERTIFICATES = maintenanceScript("show-certificates", {}, load("show.sh"));

/** Prints the request for a kubelet's client certificate, in PEM. */
export function kubeletRequestScript(host: string): string {
    return maintenanceScript("request-for-kubelet", { ...KUBELET, host }, load("requestForKubelet.sh"));
}

/** As long as the cluster's own signer gives. */
const KUBELET_DAYS = 365;

/**
 * Signs the request where it is made, and keeps the certificate: a control plane has the key of the authority, and needs no API that
 * answers. Fails, in words, where kubeadm can renew nothing.
 */
export function signKubeletScript(host: string): string {
    return maintenanceScript(
        "sign-for-kubelet",
        { ...KUBELET, host, days: KUBELET_DAYS, authorities: ["ca", "etcd/ca", "front-proxy-ca"] },
        load("requireAuthorities.sh"),
        `request() {\n${load("requestForKubelet.sh")}}`,
        load("signForKubelet.sh"),
    );
}

/** Fails, in words, where kubeadm can renew nothing of an etcd member that is alone on its host. */
export const REQUIRE_MEMBER_AUTHORITY = maintenanceScript(
    "require-authority",
    { authorities: ["etcd/ca"] },
    load("requireAuthorities.sh"),
);

/** Puts the signed certificate beside its key. @param certificate PEM; no secret */
export function keepCertificateScript(certificate: string): string {
    const settings = { ...KUBELET, certificate: certificate.trim() };
    return maintenanceScript("keep-for-kubelet", settings, load("keepForKubelet.sh"));
}

/** Until the API has taken the new certificate, on a busy host. */
const PROOF_SECONDS = 60;
/** For the whole step. */
export const INSTALL_DEADLINE = Duration.seconds(2 * PROOF_SECONDS);

/** Gives a kubelet its prepared certificate, and the old one back when that does not work. */
export function installKubeletScript(host: string): string {
    const settings = { ...KUBELET, host, seconds: PROOF_SECONDS };
    return maintenanceScript("install-for-kubelet", settings, HOST_LOCK, RETRY, load("installForKubelet.sh"));
}

/** Until an etcd member has ended that was told to, or one on a host of its own has begun anew. */
const ETCD_STOP_SECONDS = 60;
/** For the whole step. */
export const RENEWAL_DEADLINE = Duration.seconds(2 * ETCD_STOP_SECONDS);

/**
 * By what kubeadm has made the certificates: where etcd has hosts of its own, the cluster's configuration says so, and kubeadm leaves out what
 * is etcd's by that (kubernetes' cmd/kubeadm/app/phases/certs/renewal/manager.go).
 */
const renewalOf = ({ etcd }: EtcdTopology) => ({
    configuration: `/etc/kubernetes/${etcd.topology === "external" ? ETCD_CONFIG : "quorate/cluster.yaml"}`,
    seconds: ETCD_STOP_SECONDS,
});

/** Renews the certificates of a control plane whose kubelet and API server are stopped, and ends its etcd member, if it has one. */
export function renewControlPlaneScript(inventory: EtcdTopology): string {
    const texts = [HOST_LOCK, ...AS_POD.functions, load("renewAll.sh"), load("renewControlPlane.sh")];
    return maintenanceScript("renew-control-plane", { ...AS_POD.settings, ...renewalOf(inventory) }, ...texts);
}

/** Renews the certificates of an etcd member that has a host of its own, and starts it anew. */
export function renewMemberScript(inventory: EtcdTopology): string {
    const texts = [HOST_LOCK, ...AS_UNIT.functions, load("renewAll.sh"), load("renewMember.sh")];
    return maintenanceScript("renew-member", { ...AS_UNIT.settings, ...renewalOf(inventory) }, ...texts);
}

/** For the whole of a renewal in place. */
export const IN_PLACE_DEADLINE = [API_SERVER_STOP_DEADLINE, INSTALL_DEADLINE, RENEWAL_DEADLINE].reduce(
    (sum, deadline) => sum.plus(deadline),
    API_SERVER_START_DEADLINE,
);

/** All of it in one go, for nobody can be asked meanwhile. Whatever comes of the renewal, the servers begin again. */
export function renewInPlaceScript(host: string, inventory: EtcdTopology): string {
    return maintenanceScript(
        "renew-in-place",
        {},
        HOST_LOCK,
        `(${stopApiServerScript([])}) && (${installKubeletScript(host)}) && (${renewControlPlaneScript(inventory)})`,
        "renewed=$?",
        `(${START_API_SERVER}) && exit $renewed`,
    );
}
