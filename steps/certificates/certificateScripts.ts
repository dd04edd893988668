import { Duration } from "../../model/duration";
import { type HostLayout, layoutOf } from "../../model/hostLayout";
import {
    API_SERVER_START_DEADLINE,
    API_SERVER_STOP_DEADLINE,
    START_API_SERVER,
    startApiServerScript,
    stopApiServerScript,
} from "../apiServer/apiServerScripts";
import { ETCD_CONFIG } from "../controlPlane/etcdCertificates";
import { profileOf } from "../hostProfile";
import { loadScript } from "../hostScript";
import { HOST_LOCK, maintenanceScript, RETRY } from "../maintenanceScript";
import { AS_OTHER_POD, AS_POD, AS_UNIT, type EtcdTopology } from "../members/memberProcess";
import { APPEND_CHAIN, EMBED_AUTHORITIES } from "../keys/keyFunctions";

const load = (name: string) => loadScript(__dirname, name);

/** The paths of kubelet's certificates. The new certificate and key are `prepared` until kubelet uses them. */
const KUBELET = { pki: "/var/lib/kubelet/pki", prepared: "quorate-renewal" };

const RENEW_ALL = [APPEND_CHAIN, EMBED_AUTHORITIES, load("renewAll.sh")];

const OWN_PKI = { ca_directory: layoutOf({}).pkiDirectory };

/** Prints every Kubernetes and etcd certificate of a host, and no private key. */
export const SHOW_CERTIFICATES = maintenanceScript("show-certificates", {}, load("show.sh"));

/** The fields of kubeadm's ClusterConfiguration that shape a new certificate. */
export type KubeadmSettings = Readonly<Record<string, unknown>>;

/** A control plane that another installer has set up. */
export interface KubeadmHost {
    readonly address: string;
    readonly layout: HostLayout;
    readonly kubeadm: KubeadmSettings;
}

const pkiOf = ({ pkiDirectory, etcdCaFile, etcdUnit = "" }: HostLayout) => ({
    ...AS_OTHER_POD.settings,
    ca_directory: pkiDirectory,
    etcd_ca: etcdCaFile,
    etcd_unit: etcdUnit,
});

/**
 * Like {@link SHOW_CERTIFICATES}, for any host. On another installer's host, the line `unmanaged` follows each
 * certificate that a renewal skips.
 */
export function showCertificatesScript(declared: HostLayout | undefined): string {
    const host = { layout: declared };
    if (profileOf(host).hasManagedPki) return SHOW_CERTIFICATES;
    const layout = layoutOf(host);
    const settings = { ...pkiOf(layout), etcd_client: layout.etcdCertFile };
    return maintenanceScript("show-certificates", settings, load("showKubeadm.sh"));
}

const RENEWAL_CONFIG = "/run/quorate-kubeadm.yaml";

/** Prints the ClusterConfiguration that {@link signKubeletScript} has left on another installer's host. */
export const SHOW_RENEWAL_CONFIG = `sed '1,/^---$/d' ${RENEWAL_CONFIG}`;

/** Writes kubeadm's configuration for a renewal, outside /etc. */
function configurationOf({ address, layout, kubeadm }: KubeadmHost) {
    const lines = Object.entries(kubeadm).map(([key, value]) => `${key}: ${JSON.stringify(value)}`);
    return {
        settings: {
            ...pkiOf(layout),
            address,
            configuration: RENEWAL_CONFIG,
            cluster_settings: lines.join("\n"),
        },
        texts: [load("kubeadmConfiguration.sh")],
    };
}

/** Prints the request for a kubelet's client certificate, in PEM. */
export function kubeletRequestScript(host: string): string {
    return maintenanceScript("request-for-kubelet", { ...KUBELET, host }, load("requestForKubelet.sh"));
}

/** The same lifetime as the cluster's own signer gives. */
const KUBELET_DAYS = 365;

/**
 * Signs kubelet's request locally and stores the certificate. A control plane has the CA's key, so this needs no API.
 * Fails with an explanation if kubeadm cannot renew certificates there.
 */
export function signKubeletScript(host: string, other?: KubeadmHost): string {
    const configuration = other && configurationOf(other);
    const authorities = other === undefined ? ["ca", "etcd/ca", "front-proxy-ca"] : ["ca", "front-proxy-ca"];
    return maintenanceScript(
        "sign-for-kubelet",
        { ...KUBELET, ...OWN_PKI, ...configuration?.settings, host, days: KUBELET_DAYS, authorities },
        load("requireAuthorities.sh"),
        ...(configuration === undefined ? [] : [...configuration.texts, load("requireKubeadm.sh")]),
        `request() {\n${load("requestForKubelet.sh")}}`,
        load("useRotated.sh"),
        load("signForKubelet.sh"),
    );
}

/** Fails with an explanation if kubeadm cannot renew the certificates of an external etcd member. */
export const REQUIRE_MEMBER_AUTHORITY = maintenanceScript(
    "require-authority",
    { ...OWN_PKI, authorities: ["etcd/ca"] },
    load("requireAuthorities.sh"),
);

/** Stores the signed certificate next to its key. @param certificate PEM; not secret */
export function keepCertificateScript(certificate: string): string {
    const settings = { ...KUBELET, certificate: certificate.trim() };
    return maintenanceScript("keep-for-kubelet", settings, load("keepForKubelet.sh"));
}

/** Stores another control plane's cross-certificates, which the next renewal appends. @param chain PEM; not secret */
export function keepChainScript({ pkiDirectory }: HostLayout, chain: string): string {
    return maintenanceScript(
        "keep-chain",
        { file: `${pkiDirectory}/cross.pem`, chain: chain.trim() },
        'echo "$chain" >"$file.new" && sync -d "$file.new" && mv -f "$file.new" "$file"',
    );
}

/** How long to wait until the API accepts the new certificate, on a busy host. */
const VERIFY_SECONDS = 60;
/** The timeout of the whole installation. */
export const INSTALL_DEADLINE = Duration.seconds(2 * VERIFY_SECONDS);

/**
 * Installs kubelet's prepared certificate, and rolls back if it does not work.
 * @param layout of another installer's host. Its kubelet keeps its serving certificate, because nothing may approve a
 * new one.
 */
export function installKubeletScript(host: string, layout?: HostLayout): string {
    const settings = {
        ...KUBELET,
        host,
        seconds: VERIFY_SECONDS,
        keeps_serving_certificate: profileOf({ layout }).keepsServingCertificate,
    };
    return maintenanceScript(
        "install-for-kubelet",
        settings,
        HOST_LOCK,
        RETRY,
        load("useRotated.sh"),
        load("installForKubelet.sh"),
    );
}

/** How long to wait for an etcd member to stop, or for an external one to restart. */
const ETCD_STOP_SECONDS = 60;
/** The timeout of the whole renewal. */
export const RENEWAL_DEADLINE = Duration.seconds(2 * ETCD_STOP_SECONDS);

/**
 * The kubeadm configuration to renew with. With external etcd, kubeadm skips etcd's certificates for the cluster's
 * configuration (kubernetes' cmd/kubeadm/app/phases/certs/renewal/manager.go).
 */
const renewalOf = ({ etcd }: EtcdTopology) => ({
    configuration: `/etc/kubernetes/${etcd.topology === "external" ? ETCD_CONFIG : "quorate/cluster.yaml"}`,
    seconds: ETCD_STOP_SECONDS,
});

/**
 * Renews the certificates of a control plane whose kubelet and API server are stopped, and stops its etcd member, if
 * any.
 */
export function renewControlPlaneScript(inventory: EtcdTopology, other?: KubeadmHost): string {
    const configuration = other && configurationOf(other);
    return maintenanceScript(
        "renew-control-plane",
        { ...AS_POD.settings, ...renewalOf(inventory), ...configuration?.settings },
        HOST_LOCK,
        ...AS_POD.functions,
        ...(configuration?.texts ?? []),
        ...RENEW_ALL,
        load("renewControlPlane.sh"),
        ...(other ? [load("reloadKubeVip.sh")] : []),
    );
}

/** Renews the certificates of an external etcd member, and restarts it. */
export function renewMemberScript(inventory: EtcdTopology): string {
    const texts = [HOST_LOCK, ...AS_UNIT.functions, ...RENEW_ALL, load("renewMember.sh")];
    return maintenanceScript("renew-member", { ...AS_UNIT.settings, ...renewalOf(inventory) }, ...texts);
}

/** The timeout of a whole renewal in place. */
export const IN_PLACE_DEADLINE = [API_SERVER_STOP_DEADLINE, INSTALL_DEADLINE, RENEWAL_DEADLINE].reduce(
    (sum, deadline) => sum.plus(deadline),
    API_SERVER_START_DEADLINE,
);

/**
 * Stops, renews and starts in one script, because the API is down meanwhile. The servers start again even if the
 * renewal fails.
 */
export function renewInPlaceScript(host: string, inventory: EtcdTopology, other?: KubeadmHost): string {
    return maintenanceScript(
        "renew-in-place",
        {},
        HOST_LOCK,
        `(${stopApiServerScript([], false, other)}) && (${installKubeletScript(host, other?.layout)}) && (${renewControlPlaneScript(inventory, other)})`,
        "renewed=$?",
        `(${other === undefined ? START_API_SERVER : startApiServerScript(other)}) && exit $renewed`,
    );
}
