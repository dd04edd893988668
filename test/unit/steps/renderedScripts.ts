import assert from "node:assert/strict";
import { Duration } from "../../../model/duration";
import { layoutOf } from "../../../model/hostLayout";
import {
    readyzScript,
    START_API_SERVER,
    STOP_KUBELET,
    stopApiServerScript,
} from "../../../steps/apiServer/apiServerScripts";
import { watchedStopScript, SHOW_API_ROUTE } from "../../../steps/apiServer/watchedStopScript";
import { holdScript, startUnitScript } from "../../../steps/drain/drainScripts";
import { DISCONNECT_KUBELET, RECONNECT_KUBELET } from "../../../steps/kubelet/disconnectScripts";
import { keepingNodeReady, keepNodeReadyScript } from "../../../steps/kubelet/nodeLeaseScripts";
import { pauseKubeletScript, RESUME_KUBELET } from "../../../steps/kubelet/pauseScripts";
import { betweenCommand, FIND_API_SERVERS, pauseCommand } from "../../../steps/apiServer/pauseCommands";
import { renderEtcdInstall, renderInstall } from "../../../steps/release/installScript";
import * as balancer from "../../../steps/certificates/balancerScripts";
import * as certificates from "../../../steps/certificates/certificateScripts";
import { renderInventoryRecord } from "../../../steps/cluster/inventoryRecord";
import { renderNodes } from "../../../steps/cluster/nodesScript";
import { renderVerify, renderVerifyNode } from "../../../steps/cluster/verifyScript";
import { drainScript, restartPendingScript } from "../../../steps/apiDrain/apiDrainScripts";
import {
    adminScript,
    busyConnectionsScript,
    endServerConnectionsScript,
} from "../../../steps/connections/connectionScripts";
import * as kubeVip from "../../../steps/kubeVip/kubeVipScripts";
import * as handWritten from "../../../steps/handWritten/handWrittenScripts";
import { renderRegistries } from "../../../steps/containerRuntime/registries";
import { renderImages, renderRuntime } from "../../../steps/containerRuntime/runtimeScript";
import {
    renderFinalize,
    renderBootstrap,
    renderIdentity,
    renderInitialise,
    renderMember,
    renderPki,
} from "../../../steps/controlPlane/controlPlaneScripts";
import {
    DESCRIBE_MANIFESTS,
    describeScript,
    listMembersScript,
    resolveScript,
} from "../../../steps/discover/discoverScripts";
import { connectScript, dnsScript, examineScript, runtimeQueryScript } from "../../../steps/doctor/doctorScripts";
import { COMPARE, RECONCILE_CONTROL_PLANE, reconcileScript } from "../../../steps/drift/driftScripts";
import { CLEAR_FAULT, faultScript, injectScript } from "../../../steps/drill/faultScripts";
import { renderEtcdBootstrap, renderEtcdIdentity, renderEtcdRollingUpdate } from "../../../steps/etcd/etcdHostScripts";
import { showDiskScript, showFillScript } from "../../../steps/etcd/etcdScripts";
import { defragmentScript } from "../../../steps/members/defragmentScript";
import { renderAccept } from "../../../steps/host/acceptScript";
import { renderPrepare } from "../../../steps/host/prepareScript";
import { renderFirewall } from "../../../steps/firewall/firewallScript";
import type { HostScript } from "../../../steps/hostScript";
import { renderEtcdWatchdog } from "../../../steps/etcd/watchdogScript";
import { renderKernel } from "../../../steps/kernel/kernelScript";
import { renderApprover } from "../../../steps/kubelet/approverScript";
import { renderKubelet } from "../../../steps/kubelet/kubeletScript";
import { activateKubeletScript, rollBackKubeletScript } from "../../../steps/kubelet/stagedSettings";
import { renderMakeCertificates, renderTakeCertificates } from "../../../steps/loadBalancer/balancerCertificates";
import { renderForgetPeer } from "../../../steps/loadBalancer/forgetPeer";
import { renderLoadBalancer } from "../../../steps/loadBalancer/loadBalancerScript";
import {
    renderEndLocalBalancer,
    renderKubeletServer,
    renderLocalBalancer,
    renderProxyServer,
} from "../../../steps/localBalancer/localBalancerScripts";
import { renderAddons } from "../../../steps/network/addonsScript";
import { closedPortsScript, ingressChoiceScript, ingressScript } from "../../../steps/proofs/ingressScripts";
import { respondsScript, SHOW_PREVIOUS_KERNEL_LOG } from "../../../steps/power/powerScripts";
import { signingKeyScript } from "../../../steps/controlPlane/signingKeyScript";
import { FORCE_POWER_OFF, resumeScript } from "../../../steps/power/shutdownScripts";
import { networkScript } from "../../../steps/proofs/networkScript";
import { showProxiesScript } from "../../../steps/proofs/proxyScripts";
import { inPodScript, SHOW_SANDBOX_IMAGE } from "../../../steps/proofs/podScripts";
import {
    bootIdScript,
    volumeUsageScript,
    REBOOT_REQUIRED,
    rebootObstaclesScript,
    rebootScript,
    restartObstaclesScript,
} from "../../../steps/reboot/rebootScripts";
import { kubernetesPackagesScript } from "../../../steps/packages/kubernetesScripts";
import { packageScript, SHOW_LOCK_HOLDER } from "../../../steps/packages/packageScript";
import { SHOW_PACKAGE_STATE, SHOW_AUTOMATIC_REBOOTS } from "../../../steps/packages/packageState";
import { declaredRelease } from "../../../steps/release/declaredRelease";
import * as packaged from "../../../steps/kubeadmUpgrade/upgradeScripts";
import * as release from "../../../steps/release/releaseScripts";
import * as members from "../../../steps/members/memberScripts";
import * as recover from "../../../steps/recover/recoverScripts";
import * as database from "../../../steps/restore/databaseScripts";
import * as fromOther from "../../../steps/restore/otherClusterScripts";
import * as restore from "../../../steps/restore/restoreScripts";
import { renderSnapshotCredentials } from "../../../steps/snapshot/snapshotScripts";
import { SHOW_API_VERSION, uninstalledProgram } from "../../../steps/snapshot/uninstalledProgram";
import * as teardown from "../../../steps/teardown/teardownScripts";
import { showServicesScript } from "../../../steps/host/showServices";
import { SHOW_RUNNING_STEP } from "../../../steps/host/runningStep";
import * as address from "../../../steps/virtualAddress/addressScripts";
import { renderWorkerJoin } from "../../../steps/workers/joinScript";
import { renderJoinToken, renderWithdrawTokens } from "../../../steps/workers/joinTokenScripts";
import { populatedPools } from "../../../steps/workers/pools";
import { etcdctlScript } from "../../../steps/etcd/etcdctlCommand";
import { kubeadmInventory } from "../../fakes/kubeadmCluster";
import { inventoryWithExternalEtcd, sampleInventory } from "../../fakes/sampleCluster";
import { configWith, withExternalEtcd } from "../model/sampleConfig";
import { snapshotStep } from "./snapshot/program";
import * as rotation from "../../../steps/rotation/rotationScripts";

/** Every step that exists, for hosts of every role, by name. */
export function steps(): readonly HostScript[] {
    const config = configWith();
    const [lb1, , cp1, , , w1] = config.hosts;
    const [pool] = populatedPools(config);
    assert.ok(lb1 && cp1 && w1 && pool);
    const bundle = configWith(
        (input) => (input.artifacts = { source: "bundle", directory: "/it's here", sha256sums: "a".repeat(64) }),
    );
    const withExternal = configWith(withExternalEtcd);
    const e1 = withExternal.hosts.find(({ name }) => name === "e1");
    assert.ok(e1);
    const pound = configWith((input) => (input.endpoint.kind = "pound"));
    return [
        renderAccept(e1, withExternal, { founding: "0a" }),
        renderPrepare(e1, withExternal),
        renderEtcdInstall(withExternal, e1),
        renderEtcdInstall(bundle, e1),
        renderPki(withExternal, cp1),
        renderEtcdIdentity(),
        renderEtcdBootstrap(withExternal, e1),
        renderEtcdRollingUpdate(withExternal, e1),
        renderBootstrap(withExternal, cp1),
        renderMember(withExternal, cp1),
        ...[lb1, cp1, w1].map((host) => renderAccept(host, config, { founding: "0a" })),
        ...[lb1, cp1, w1].map((host) => renderPrepare(host, config)),
        renderFirewall(w1, config),
        renderFirewall(w1, { ...config, security: { firewall: false } }),
        renderInstall("control-plane", config),
        renderInstall("worker", bundle),
        renderRuntime("control-plane", config),
        renderRegistries(config),
        renderImages("worker", bundle),
        renderLoadBalancer(lb1, config),
        renderLoadBalancer(lb1, pound),
        renderMakeCertificates(pound, 0),
        renderTakeCertificates(config),
        renderLocalBalancer(w1, config),
        renderKubeletServer(config),
        renderEndLocalBalancer(config),
        renderProxyServer(config),
        renderForgetPeer("10.89.0.12"),
        renderPki(config, cp1),
        renderIdentity(),
        renderBootstrap(config, cp1),
        renderMember(config, cp1),
        renderInitialise(config, cp1),
        renderFinalize(config),
        RECONCILE_CONTROL_PLANE,
        renderJoinToken("1"),
        renderWithdrawTokens("1"),
        renderWorkerJoin(config, w1, pool.pool),
        renderAddons(config),
        renderNodes(config),
        renderNodes(configWith((input) => (input.hosts.at(-1)!.outOfService = true))),
        renderVerify(config),
        renderKubelet(
            configWith((input) => (input.failureDetection = { preset: "fast" })),
            w1,
        ),
        renderKernel(config, w1),
        renderApprover(config, cp1),
        renderEtcdWatchdog(config),
        renderVerifyNode(config),
        snapshotStep(),
        renderSnapshotCredentials(),
        renderInventoryRecord(sampleInventory()),
    ];
}

const target = {
    through: "10.89.0.21:80",
    reference: "10.89.0.22:80",
    nobody: "http://nobody/",
    urls: ["http://a/b?c=d'e", "http://a/(.*)"],
};
const moving = {
    address: "10.89.0.10",
    apiPort: 6443,
    adminSocket: "/run/haproxy/admin.sock",
    ingressPorts: [80, 443],
};

const [sampleMember] = sampleInventory().etcd.members;
assert.ok(sampleMember);

const kubeadm = kubeadmInventory();
const controlPlane = sampleInventory().hosts.find(({ name }) => name === "cp1")!;
const to = declaredRelease(configWith());
const change = { runId: "1", from: { ...to, kubernetes: "1.35.4" }, to, restarts: release.SERVICES };

/** Every script that the CLI sends to hosts, fully rendered, by name. */
export const SENT: readonly string[] = [
    faultScript({ kind: "hang", units: ["haproxy"] }, "10.89.0.11"),
    injectScript({ kind: "reset" }, "10.89.0.11", Duration.seconds(30)),
    CLEAR_FAULT,
    COMPARE,
    reconcileScript(["prepare"], ["kubelet.service"]),
    DESCRIBE_MANIFESTS,
    describeScript("10.89.0.21"),
    resolveScript(["api.example.org"], 5),
    examineScript(sampleInventory(), { isNode: true, units: ["kubelet"] }),
    dnsScript(sampleInventory()),
    runtimeQueryScript(layoutOf({})),
    showServicesScript(["kubelet"], true),
    connectScript("10.244.1.2", 80),
    FORCE_POWER_OFF,
    resumeScript(controlPlane),
    signingKeyScript(controlPlane),
    respondsScript("192.0.2.31", [22, 10250]),
    SHOW_PREVIOUS_KERNEL_LOG,
    pauseCommand("12 13", 1000),
    pauseKubeletScript({ shortest: 8000, longest: 12_000, leaseDeadline: 1 }),
    DISCONNECT_KUBELET,
    RECONNECT_KUBELET,
    RESUME_KUBELET,
    betweenCommand("etcdctl move-leader 1", 1000, 2000),
    stopApiServerScript([{ uid: "7b0f0e0c-1111-4222-8333-444444444444", graceSeconds: 30 }]),
    STOP_KUBELET,
    START_API_SERVER,
    ...[sampleInventory(), kubeadmInventory()].flatMap((inventory) => {
        const host = inventory.hosts.find(({ role }) => role === "control-plane")!;
        return [
            rotation.inspectScript(host, true),
            rotation.createScript(host, "id", "all"),
            rotation.packScript(host, "id", "worker"),
            rotation.unpackScript(host, "id"),
            rotation.applyScript(host, "id", "trust"),
            rotation.markScript(host, "id", "trust"),
            rotation.publishScript(host, "id", true),
            rotation.leaveOldKeysScript(inventory, host, "id", { keyName: "new", resources: ["secrets"] }),
            rotation.forgetScript(host, "id"),
        ];
    }),
    rotation.SHOW_PROGRESS,
    fromOther.keysOnlyScript("id"),
    certificates.SHOW_CERTIFICATES,
    certificates.keepChainScript(layoutOf({}), "chain"),
    certificates.signKubeletScript("cp1"),
    certificates.kubeletRequestScript("w1"),
    certificates.keepCertificateScript("-----BEGIN CERTIFICATE-----"),
    certificates.installKubeletScript("w1"),
    certificates.REQUIRE_MEMBER_AUTHORITY,
    certificates.showCertificatesScript(layoutOf({})),
    certificates.signKubeletScript("cp1", { address: "10.89.0.21", layout: layoutOf({}), kubeadm: {} }),
    uninstalledProgram(["create"], kubeadm, kubeadm.hosts[0]!),
    uninstalledProgram(["prune"], kubeadm, kubeadm.hosts[0]!),
    SHOW_API_VERSION,
    restore.exchangeDataScript(kubeadm, "0a", kubeadm.hosts[0]),
    restore.rollBackDataScript(kubeadm, "0a", kubeadm.hosts[0]),
    restore.settleScript(kubeadm, "0a", 7, kubeadm.hosts[0]),
    certificates.renewControlPlaneScript(sampleInventory()),
    certificates.renewMemberScript(sampleInventory()),
    certificates.renewInPlaceScript("cp1", sampleInventory()),
    ...balancer.BALANCER_CERTIFICATES.flatMap((certificate) => [
        balancer.balancerRequestScript(certificate),
        balancer.signForBalancerScript(certificate, "-----BEGIN CERTIFICATE REQUEST-----"),
        balancer.keepForBalancerScript(certificate, "-----BEGIN CERTIFICATE-----"),
    ]),
    balancer.installBalancerScript(sampleInventory().endpoint),
    etcdctlScript(kubeadm.hosts[0]!, "alarm list"),
    showDiskScript(controlPlane),
    showFillScript({ name: "cp1" }, "/registry"),
    defragmentScript(kubeadm, kubeadm.hosts[0]!),
    keepNodeReadyScript(sampleInventory(), "cp1"),
    keepingNodeReady(sampleInventory(), "cp1", STOP_KUBELET),
    inPodScript("10.244.1.2", "true"),
    SHOW_SANDBOX_IMAGE,
    showProxiesScript(["10.89.0.31"]),
    SHOW_API_ROUTE,
    watchedStopScript({ url: "https://10.89.0.10:6443", address: "10.89.0.10", failoverSeconds: 10 }, "true"),
    networkScript([{ pod: "a/b", address: "10.244.1.2", port: 80 }], "10.96.0.10", "cluster.local"),
    ingressScript([target]),
    ingressChoiceScript([target]),
    closedPortsScript(["192.0.2.31/80"]),
    REBOOT_REQUIRED,
    SHOW_PACKAGE_STATE,
    SHOW_AUTOMATIC_REBOOTS,
    SHOW_LOCK_HOLDER,
    kubernetesPackagesScript("download", "v1.36.3"),
    SHOW_RUNNING_STEP,
    rebootScript(controlPlane),
    volumeUsageScript([{ directory: "/var/lib/kubelet/pods" }], "/tmp"),
    holdScript(["keepalived"]),
    startUnitScript("keepalived"),
    bootIdScript(kubeadm.hosts[0]!),
    rebootObstaclesScript(controlPlane, ["kubelet"], Duration.seconds(30)),
    restartObstaclesScript(["kubelet"], Duration.seconds(30)),
    readyzScript(controlPlane),
    release.showRunningScript(sampleInventory(), controlPlane),
    release.inspectScript(sampleInventory(), controlPlane, to),
    release.prepareScript(sampleInventory(), controlPlane, change),
    release.activateScript(sampleInventory(), controlPlane, change),
    release.useLocalBalancerScript(sampleInventory()),
    release.restartScript(release.SERVICES),
    release.rollBackScript("1", release.SERVICES),
    release.canaryScript(controlPlane),
    release.verifyLeadersScript(controlPlane),
    release.SHOW_ACTIVE,
    activateKubeletScript({ runId: "1", hasNewReleaseSettings: false }),
    rollBackKubeletScript({ runId: "1", hasNewReleaseSettings: false }),
    release.SHOW_CLUSTER,
    release.rolloutScript("flannel", ["w3"]),
    release.END_ADDON_CANARY,
    release.addonCanaryScript("flannel", "flannel:v1", "cp1"),
    release.CONFIGURE_CLUSTER,
    packaged.SHOW_NODE,
    packaged.listImagesScript("1.36.3"),
    packaged.setImageScript("coredns", "coredns:v1"),
    packaged.showProgressScript("1"),
    packaged.renderScript(),
    packaged.renderAddonScript("coredns"),
    packaged.pullScript(["coredns:v1"]),
    packaged.tryKubeletScript("1.36.3"),
    packaged.TRY_IMAGES,
    packaged.prepareScript(change, 1),
    packaged.activateScript(controlPlane, change, false),
    packaged.rollBackScript("1", release.SERVICES),
    packaged.showRunningScript(sampleInventory(), controlPlane),
    packaged.verifyLeadersScript(controlPlane),
    packaged.configureClusterScript("1.36.3"),
    packageScript("install", "security", sampleInventory(), controlPlane),
    restore.stopControlPlaneScript(sampleInventory(), true),
    restore.markDrainedScript(true),
    restore.stopMemberScript(inventoryWithExternalEtcd()),
    restore.acquireLockScript("{}", ""),
    restore.releaseScript("{}", "0a"),
    restore.SHOW_RESTORES,
    database.readDatabaseScript({ database: "/db", offset: 0, bytes: 7 }),
    database.previousDataScript("0a"),
    database.DELETE_DATABASES,
    fromOther.installKeysScript("0a"),
    database.takeDatabaseScript("0a", { offset: 0, size: 7 }),
    database.makeDataScript("0a", { own: sampleMember, members: "cp1=x", token: "x", bump: 7, sha256: "0a" }),
    restore.keepNodesScript("0a"),
    restore.showSavedScript("0a"),
    restore.holdApiServerScript(),
    restore.holdApiServerScript(kubeadm.hosts[0]),
    restore.readKeysScript(sampleInventory(), ["jobs/"]),
    restore.writeKeysScript(sampleInventory()),
    restore.settleScript(sampleInventory(), "0a", 7),
    fromOther.saveOwnObjectsScript(sampleInventory(), "0a"),
    fromOther.startControlPlaneScript(),
    fromOther.writeOwnObjectsScript(sampleInventory(), "0a", 7),
    fromOther.renewSecretsScript(sampleInventory(), 7),
    fromOther.WAIT_FOR_TOKENS,
    restore.waitForLeadersScript(undefined),
    restore.waitForLeadersScript(kubeadm.hosts[0]),
    fromOther.FORGET_KEYS,
    restore.recreateNodesScript("0a"),
    restore.podNetworkScript("10.244.3.0/24"),
    restore.restoreNodesScript("0a", ["w1"], ["w2"]),
    restore.forgetApiServersScript(["10.89.0.21"]),
    ...[sampleInventory(), inventoryWithExternalEtcd()].flatMap((inventory) => [
        restore.exchangeDataScript(inventory, "0a"),
        restore.rollBackDataScript(inventory, "0a"),
        fromOther.startMemberScript(inventory),
        members.checkDiskSpaceScript(0),
        FIND_API_SERVERS,
        members.setDataAsideScript(inventory, "0a"),
        members.startNewMemberScript(inventory, "cp1=https://10.89.0.21:2380"),
        members.showReplacementScript(inventory, "0a"),
        recover.inspectDataScript(inventory),
        recover.showLastEntryScript(inventory),
        recover.startStoppedMemberScript(inventory),
        recover.saveBinaryScript(inventory, "0a"),
        recover.recoverDataScript("0a", { own: sampleMember, topology: inventory, token: "x", revision: 7 }),
    ]),
    ...[kubeadmInventory(), kubeadmInventory({ etcdUnit: "etcd" })].flatMap((inventory) => {
        const host = inventory.hosts.find(({ role }) => role === "control-plane")!;
        return [
            restore.stopMemberScript(inventory, host),
            members.startNewMemberScript(inventory, "cp1=https://10.89.0.21:2380", host),
            members.finishJoinScript(inventory, host),
            recover.inspectDataScript(inventory, host),
            recover.hasDataScript(inventory, host),
            recover.saveBinaryScript(inventory, "0a", host),
            listMembersScript(host.layout!),
        ];
    }),
    recover.SHOW_ETCD_SERVERS,
    recover.setEtcdServersScript(["https://10.89.0.15:2379"]),
    teardown.SHOW_STORED_STATE,
    teardown.resetScript(["sample", "0f1e"]),
    teardown.STOP_KUBELET,
    teardown.MARK_REMOVAL,
    teardown.STOP_KEEPALIVED,
    restartPendingScript("0a"),
    drainScript("/run/haproxy/admin.sock", "k8s-api", "cp1"),
    endServerConnectionsScript("/run/haproxy/admin.sock", [{ backend: "k8s-api", server: "cp1", ports: [6443] }], 15),
    busyConnectionsScript("/run/haproxy/admin.sock", [443], 30),
    adminScript("/run/haproxy/admin.sock"),
    handWritten.showHaproxyScript(6443),
    handWritten.SHOW_KEEPALIVED,
    handWritten.SHOW_NODE,
    handWritten.showProxyScript(6443),
    handWritten.tryReadyzScript(7, "backend api", 1),
    handWritten.SHOW_ADDRESSES,
    handWritten.stopKeepalivedScript("keepalived"),
    handWritten.POSTPONE_KEEPALIVED,
    handWritten.showListenerScript(moving.address, 6443),
    handWritten.startKeepalivedScript("keepalived"),
    handWritten.closeConnectionsScript(
        { ...moving, master: 7, apiPorts: [6443], tcpPorts: [443], httpPorts: [80] },
        15,
        30,
    ),
    address.CAN_TAKE_ADDRESS,
    address.unservedScript(moving),
    address.startForwardingScript(moving, "10.89.0.12", "10.89.0.11"),
    address.leaveElectionScript(51),
    address.reconnectScript(moving),
    address.closeSocketsScript({ address: moving.address, port: 6443 }, 30, 15),
    address.STOP_PASSING_ON,
    address.resetConnectionsScript(moving),
    address.CHECK_FORWARDING,
    kubeVip.SHOW_KUBE_VIP,
    kubeVip.stopKubeVipScript(7, 30, moving.address),
    kubeVip.withoutKubeVipScript(stopApiServerScript([])),
    kubeVip.extendAddressScript(moving.address),
    kubeVip.restartKubeVipScript(moving.address),
    address.keepServingScript(moving, "10.89.0.11", true),
    address.keepServingScript(moving, "10.89.0.11"),
    address.stopServingScript(moving, "10.89.0.11"),
    address.endConnectionsScript(moving, 15, 30),
];
