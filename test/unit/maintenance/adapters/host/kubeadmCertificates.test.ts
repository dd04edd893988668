import assert from "node:assert/strict";
import { rmSync, symlinkSync } from "node:fs";
import { parseAllDocuments, stringify } from "yaml";
import { openCertificateControl } from "../../../../../maintenance/adapters/host/certificateControl";
import type { ApiCaller } from "../../../../../maintenance/adapters/kubernetes/client/apiCaller";
import { isRenewable } from "../../../../../maintenance/ports/certificates";
import type { HostLayout } from "../../../../../model/hostLayout";
import { installKubeletScript } from "../../../../../steps/certificates/certificateScripts";
import { DetachedHost } from "../../../../fakes/detachedHost";
import { fakeClock } from "../../../../fakes/fakeClock";
import { kubeadmInventory } from "../../../../fakes/kubeadmCluster";
import { testCa, type TestCa } from "../../../../fakes/testCertificates";
import { bashHost } from "../../../steps/bashHost";
import { bashRemote } from "../bashRemote";

const PKI = "/etc/kubernetes/ssl";
const KUBELET = "/var/lib/kubelet/pki";
const STATIC_POD = { pkiDirectory: PKI, etcdCaFile: `${PKI}/etcd/ca.crt` };
const UNIT = { pkiDirectory: PKI, etcdUnit: "etcd", etcdCaFile: "/etc/ssl/etcd/ssl/ca.pem" };

describe("the certificates of another installer's host", () => {
    const host = bashHost();
    let ca: TestCa;
    before(() => (ca = testCa()));

    beforeEach(() => {
        for (const name of ["ca", "front-proxy-ca", "etcd/ca", "apiserver", "apiserver-etcd-client", "etcd/peer"]) {
            host().write(`${PKI}/${name}.crt`, ca.pem);
            host().write(`${PKI}/${name}.key`, ca.key);
        }
        symlinkSync(host().at(PKI), host().at("/etc/kubernetes/pki"));
        for (const name of ["kubelet-client-current.pem", "kubelet-server-current.pem", "kubelet.crt"])
            host().write(`${KUBELET}/${name}`, ca.pem);
        const kubeconfig = `    server: https://localhost:6443\n    client-certificate: ${KUBELET}/kubelet-client-current.pem\n`;
        host().write("/etc/kubernetes/kubelet.conf", kubeconfig);
        for (const name of ["etcd", "kube-apiserver"]) host().write(`/etc/kubernetes/manifests/${name}.yaml`, "");
        host().fake(
            "kubeadm",
            'case $1 in version) echo v1.34.3 ;; config) echo "apiVersion: kubeadm.k8s.io/v1beta4" ;; esac',
        );
        host().fake("systemctl", '[ "$1" != is-active ]');
        host().fake("pgrep", "exit 1");
    });

    function open(layout: Partial<HostLayout>, failure?: Error, remote = bashRemote(host)) {
        const ClusterConfiguration = stringify({
            encryptionAlgorithm: "ECDSA-P256",
            certificateValidityPeriod: "2160h0m0s",
            apiServer: { extraArgs: [{ name: "token", value: "hunter2" }] },
        });
        const body = Buffer.from(JSON.stringify({ data: { ClusterConfiguration } }));
        const api = { call: () => (failure ? Promise.reject(failure) : Promise.resolve(body)) } as ApiCaller;
        const options = { inventory: kubeadmInventory(layout), api, clock: fakeClock() };
        return openCertificateControl(new DetachedHost(remote), options);
    }
    const renewable = async (layout: Partial<HostLayout>) =>
        (await open(layout).onHost("cp1")).filter(isRenewable).map(({ path }) => path.split("/").at(-1));
    const configuration = () => parseAllDocuments(host().read("/run/quorate-kubeadm.yaml"))[1].toJS();

    it("are listed once each, Kubespray's for etcd included, and without a key", async () => {
        for (const name of ["ca", "member-cp1"]) host().write(`/etc/ssl/etcd/ssl/${name}.pem`, ca.pem);
        host().write("/etc/ssl/etcd/ssl/ca-key.pem", ca.key);
        const paths = (await open(UNIT).onHost("cp1")).map(({ path }) => path);
        assert.deepEqual(
            paths.filter((path) => !path.startsWith(PKI) && !path.startsWith(KUBELET)),
            ["/etc/ssl/etcd/ssl/ca.pem", "/etc/ssl/etcd/ssl/member-cp1.pem"],
        );
    });

    it("are renewable only with kubeadm's own CA", async () => {
        const kubelet = "kubelet-client-current.pem";
        assert.deepEqual(await renewable(STATIC_POD), [
            "apiserver-etcd-client.crt",
            "peer.crt",
            "apiserver.crt",
            kubelet,
        ]);
        assert.deepEqual(await renewable(UNIT), ["apiserver.crt", kubelet]);
        rmSync(host().at(`${PKI}/ca.key`));
        assert.deepEqual(await renewable(STATIC_POD), [kubelet]);
    });

    it("are renewed with the cluster's settings, and nothing of quorate's is written under /etc", async () => {
        const etc = () => [...host().tree()].filter(([path]) => path.startsWith("/etc"));
        const [before, certificates] = [etc(), open(STATIC_POD)];
        await certificates.prepare("cp1");
        await certificates.renewKubelet("cp1");
        await certificates.renewServers("cp1");
        assert.ok(host().calls().includes("kubeadm certs renew all --config /run/quorate-kubeadm.yaml"));
        assert.deepEqual(configuration(), {
            apiVersion: "kubeadm.k8s.io/v1beta4",
            kind: "ClusterConfiguration",
            kubernetesVersion: "v1.34.3",
            certificatesDir: PKI,
            encryptionAlgorithm: "ECDSA-P256",
            certificateValidityPeriod: "2160h0m0s",
        });
        assert.deepEqual(etc(), before);
        assert.ok(host().exists(`${KUBELET}/kubelet-server-current.pem`) && host().exists(`${KUBELET}/kubelet.crt`));
    });

    it("are renewed with the prepared settings by a run that resumes while the API is down", async () => {
        const resumed = open(STATIC_POD, new Error("the API is down"));
        await assert.rejects(resumed.renewServers("cp1"), /the API is down/);
        await open(STATIC_POD).prepare("cp1");
        const prepared = configuration();
        await resumed.renewServers("cp1");
        assert.ok(host().calls().includes("kubeadm certs renew all --config /run/quorate-kubeadm.yaml"));
        assert.deepEqual(configuration(), prepared);
        await assert.rejects(resumed.prepare("cp1"), /the API is down/);
    });

    it("get the cross-certificates that kubeadm join has not copied, from a control plane with the same CA", async () => {
        const authority = (key) =>
            host().run(`openssl req -x509 -subj /CN=kubernetes-generation-1 -key ${PKI}/${key}`).stdout;
        host().write(`${PKI}/ca.crt`, authority("ca.key"));
        host().write(`${PKI}/other.key`, testCa().key);
        const chains = { cp2: authority("other.key"), cp3: authority("ca.key") };
        const own = bashRemote(host);
        const exec = async (on, command) =>
            on.name === "cp1" ? own.exec(on, command) : { code: 0, stdout: chains[on.name], stderr: "" };
        const certificates = open(STATIC_POD, undefined, { ...own, exec });
        const chained = async () => (await certificates.onHost("cp1")).filter((c) => c.hasChain).map((c) => c.path);
        assert.deepEqual(await chained(), []);
        await certificates.prepare("cp1");
        await certificates.renewServers("cp1");
        assert.ok(host().read(`${PKI}/apiserver.crt`).endsWith(chains.cp3));
        assert.deepEqual(await chained(), [`${PKI}/apiserver.crt`]);
    });

    it("leave out etcd's where it is a unit", async () => {
        await open(UNIT).renewServers("cp1");
        assert.ok(configuration().etcd.external);
    });

    it("are refused beforehand if kubeadm fails, or kubelet would not use the new one", async () => {
        host().fake("kubeadm", '[ "$1" != certs ] || { echo "invalid configuration" >&2; exit 1; }');
        await assert.rejects(open(STATIC_POD).prepare("cp1"), /invalid configuration/);
        host().write("/etc/kubernetes/kubelet.conf", "    client-certificate: /etc/own.pem\n");
        await assert.rejects(open(STATIC_POD).prepare("cp1"), /set its client-certificate and client-key/);
        assert.ok(!host().exists(`${KUBELET}/quorate-renewal.crt`));
    });

    it("are verified on a worker without kubectl", () => {
        for (const name of ["systemctl", "curl"]) host().fake(name);
        const script = installKubeletScript("w1", kubeadmInventory().hosts[0].layout);
        const { code, stderr } = host().runWith(["flock", "readlink", "cp", "timeout", "sed", "head"], script);
        assert.equal(code, 0, stderr);
        assert.match(
            host().calls().at(-1) ?? "",
            /--cert \S+current\.pem https:\/\/localhost:6443\/api\/v1\/nodes\/w1$/,
        );
    });
});
