import { Duration } from "../../../model/duration";
import { layoutOf } from "../../../model/hostLayout";
import { type ClusterInventory, inventoryHosts } from "../../../model/inventory";
import {
    BALANCER_CERTIFICATES,
    BALANCER_DEADLINE,
    balancerRequestScript,
    installBalancerScript,
    keepForBalancerScript,
    signForBalancerScript,
} from "../../../steps/certificates/balancerScripts";
import {
    IN_PLACE_DEADLINE,
    INSTALL_DEADLINE,
    installKubeletScript,
    keepCertificateScript,
    keepChainScript,
    type KubeadmHost,
    type KubeadmSettings,
    kubeletRequestScript,
    RENEWAL_DEADLINE,
    renewControlPlaneScript,
    renewInPlaceScript,
    renewMemberScript,
    REQUIRE_MEMBER_AUTHORITY,
    SHOW_RENEWAL_CONFIG,
    signKubeletScript,
} from "../../../steps/certificates/certificateScripts";
import { profileOf } from "../../../steps/hostProfile";
import { shellQuote } from "../../../steps/shellQuote";
import type { Clock } from "../../base/clock";
import type { CertificateControl } from "../../ports/certificates";
import type { Report } from "../../ports/report";
import type { ApiCaller } from "../kubernetes/client/apiCaller";
import { parseKubeadmSettings, readKubeadmSettings } from "../kubernetes/kubeadmSettings";
import { signKubeletRequest } from "../kubernetes/kubeletSigning";
import type { DetachedStep } from "../ssh/detachedStep";
import type { Remote } from "../ssh/remote";
import { certificatesIn, isRotatedCa, readCertificateFiles } from "./certificateFiles";
import { openHostScripts } from "./hostScripts";

const SHORT = Duration.seconds(30);

const BALANCER_TIMEOUT = Duration.seconds(15);

const RENEWAL: Omit<DetachedStep, "script"> = {
    unit: "quorate-renew-certificates",
    what: "renewing its certificates",
    deadline: RENEWAL_DEADLINE,
};

/** Certificates of hosts, over SSH; the cluster's API signs those of kubelets. */
export function openCertificateControl(
    remote: Remote,
    {
        inventory,
        api,
        clock,
    }: { readonly inventory: ClusterInventory; readonly api?: ApiCaller; readonly clock: Clock },
): CertificateControl {
    const { run, change, perform, at } = openHostScripts(remote, inventory, SHORT);
    const isMemberAlone = (name: string) => at(name).role === "etcd";
    let kubeadm: KubeadmSettings | undefined;
    /** The settings are read once, before an API server stops. Without an API, kubeadm's defaults apply. */
    const kubeadmHost = async (name: string): Promise<KubeadmHost | undefined> => {
        if (profileOf(at(name)).hasManagedPki) return undefined;
        kubeadm ??= api === undefined ? {} : await readKubeadmSettings(api);
        return { address: at(name).address, layout: layoutOf(at(name)), kubeadm };
    };
    /**
     * Falls back to the settings that `prepare` has left on the host, because a run may resume while its own renewal
     * keeps the API down.
     */
    const preparedHost = (name: string): Promise<KubeadmHost | undefined> =>
        kubeadmHost(name).catch(async (error: unknown) => {
            const { stdout } = await remote.exec(at(name), SHOW_RENEWAL_CONFIG, { timeout: SHORT });
            if (stdout === "") throw error;
            return { address: at(name).address, layout: layoutOf(at(name)), kubeadm: parseKubeadmSettings(stdout) };
        });
    const renewServers = async (name: string, report?: Report) => {
        const script = isMemberAlone(name)
            ? renewMemberScript(inventory)
            : renewControlPlaneScript(inventory, await preparedHost(name));
        await change(name, { ...RENEWAL, script }, report);
    };
    return {
        onHost: (name) => readCertificateFiles(remote, at(name)),
        async prepare(name) {
            if (isMemberAlone(name)) return perform(name, REQUIRE_MEMBER_AUTHORITY, "checking for the etcd CA");
            if (at(name).role === "load-balancer") return prepareBalancer(remote, inventory, name);
            if (at(name).role === "control-plane") {
                await run(name, signKubeletScript(name, await kubeadmHost(name)), "signing its kubelet certificate");
                if (!profileOf(at(name)).hasManagedPki) await copyChain(remote, inventory, name);
                return;
            }
            if (api === undefined) throw new Error(`only the API can sign a certificate for the worker ${name}`);
            const request = await run(name, kubeletRequestScript(name), "requesting its kubelet certificate");
            const certificate = await signKubeletRequest(api, name, request, clock);
            await run(name, keepCertificateScript(certificate), "saving its new kubelet certificate");
        },
        async renewKubelet(name, report) {
            const step = {
                unit: "quorate-renew-kubelet",
                script: installKubeletScript(name, at(name).layout),
                what: "installing its new kubelet certificate",
                deadline: INSTALL_DEADLINE,
            };
            await change(name, step, report);
        },
        async renewBalancer(name, report) {
            const step = {
                unit: "quorate-renew-balancer",
                script: installBalancerScript(inventory.endpoint),
                what: "installing new certificates for Pound and HAProxy",
                deadline: BALANCER_DEADLINE,
            };
            await change(name, step, report);
        },
        renewServers,
        async renewInPlace(name, report) {
            if (isMemberAlone(name)) return renewServers(name, report);
            const step = {
                unit: "quorate-renew-in-place",
                script: renewInPlaceScript(name, inventory, await preparedHost(name)),
                what: "renewing its certificates and restarting its servers",
                deadline: IN_PLACE_DEADLINE,
            };
            await change(name, step, report);
        },
    };
}

/** `kubeadm join` copies the CAs of a rotation, but not their cross-certificates. `quorate status` reports what stays missing. */
async function copyChain(remote: Remote, inventory: ClusterInventory, name: string): Promise<void> {
    const { run, at } = openHostScripts(remote, inventory, SHORT);
    const inPki = (host: string, command: string) =>
        run(host, `cd ${shellQuote(layoutOf(at(host)).pkiDirectory)} && ${command}`, "reading its CA");
    const [ca] = certificatesIn(await inPki(name, "{ [ -e cross.pem ] || cat ca.crt; }"));
    if (ca === undefined || !isRotatedCa(ca)) return;
    for (const other of inventoryHosts(inventory, "control-plane")) {
        const chain = certificatesIn(await inPki(other.name, "cat cross.pem").catch(() => ""));
        if (!chain[0]?.publicKey.equals(ca.publicKey)) continue;
        await run(name, keepChainScript(layoutOf(at(name)), chain.join("")), "saving the cross-certificates");
        return;
    }
}

/**
 * Stages new certificates next to a load balancer's current ones. Their keys never leave it; a control plane signs
 * them.
 */
async function prepareBalancer(remote: Remote, inventory: ClusterInventory, name: string): Promise<void> {
    const { run } = openHostScripts(remote, inventory, BALANCER_TIMEOUT);
    const [signer] = inventoryHosts(inventory, "control-plane");
    if (signer === undefined) throw new Error(`no control plane in the inventory; expected one to sign for ${name}`);
    for (const certificate of BALANCER_CERTIFICATES) {
        const what = `the certificate ${certificate.name}`;
        const request = await run(name, balancerRequestScript(certificate), `requesting ${what}`);
        const signed = await run(signer.name, signForBalancerScript(certificate, request), `signing ${what}`);
        await run(name, keepForBalancerScript(certificate, signed), `keeping ${what}`);
    }
}
