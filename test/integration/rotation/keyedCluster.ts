import assert from "node:assert/strict";
import { mkdirSync, symlinkSync } from "node:fs";
import path from "node:path";
import { stringify } from "yaml";
import { ensureArtifact } from "../../../lab/artifacts/artifact";
import { clusterArtifacts } from "../../../lab/artifacts/catalogue";
import { intermediateCaScript } from "../../../lab/kubeadm/companyCa";
import { Progress } from "../../../lab/progress";
import { openCertificateControl } from "../../../maintenance/adapters/host/certificateControl";
import { keyHashes } from "../../../maintenance/adapters/host/keyHashes";
import { openRotationControl } from "../../../maintenance/adapters/host/rotationControl";
import { systemClock } from "../../../maintenance/base/clock";
import { etcdTools } from "../../contract/steps/etcdTools";
import { DetachedHost } from "../../fakes/detachedHost";
import { kubeadmInventory } from "../../fakes/kubeadmCluster";
import { sampleInventory } from "../../fakes/sampleCluster";
import { BashHost } from "../../unit/steps/bashHost";

export const PKI = "/etc/kubernetes/pki";
export const ENCRYPTION = "/etc/kubernetes/quorate/encryption.yaml";
const CONFIG = "/etc/kubernetes/quorate/cluster.yaml";
const SHARED = ["ca", "front-proxy-ca", "etcd/ca"].flatMap((name) => [`${name}.crt`, `${name}.key`]);

/** As the step `pki` writes it. */
const FIRST_ENCRYPTION = `apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources:
  - resources: [secrets]
    providers:
      - secretbox:
          keys:
            - name: founding
              secret: ${Buffer.alloc(32, "f").toString("base64")}
      - identity: {}
`;

/** Hosts made of directories, whose keys, kubeconfigs and manifests the real kubeadm has written. Nothing runs on them. */
export class KeyedCluster {
    readonly hosts = new Map<string, BashHost>();
    /** Every command that was sent, and all that it printed as an error. */
    readonly sent: string[] = [];
    /** Replaced in every command, for servers on other ports. */
    readonly replacements = new Map<string, string>();
    inventory;
    programs: ReadonlyMap<string, string>;

    /** @param names the first is a control plane */
    static async create(installer: "quorate" | "kubeadm", ...names: string[]): Promise<KeyedCluster> {
        const cluster = new KeyedCluster();
        const artifact = clusterArtifacts.find(({ name }) => name === "kubernetes")!;
        const directory = await ensureArtifact(artifact, new Progress());
        const binaries = ["kubeadm", "kubectl", "kube-apiserver", "kube-controller-manager"];
        cluster.programs = new Map([
            ...(await etcdTools()),
            ...binaries.map((name) => [name, path.join(directory, name)]),
        ]);
        const all = installer === "quorate" ? sampleInventory() : kubeadmInventory({ encryptionFile: ENCRYPTION });
        const hosts = names.map(
            (name) => all.hosts.find((host) => host.name === name) ?? { ...all.hosts[0], name, role: "etcd" },
        );
        for (const { name, role } of hosts) cluster.addHost(name, role, installer);
        cluster.inventory = { ...all, hosts, caHash: keyHashes(cluster.on(names[0]!).read(`${PKI}/ca.crt`))[0] };
        return cluster;
    }

    on(name: string): BashHost {
        return this.hosts.get(name)!;
    }

    /** Runs a command that must succeed. */
    run(name: string, command: string): string {
        const { code, stdout, stderr } = this.on(name).run(this.replaced(command));
        assert.equal(code, 0, stderr);
        return stdout;
    }

    private readonly remote = new DetachedHost({
        exec: async ({ name }, command, options) => {
            const result = await this.on(name).start(this.replaced(command), options?.stdin);
            this.sent.push(command, result.stderr);
            return result;
        },
        close() {},
    });

    /** The real port. @param user of the operator's kubeconfig */
    rotation(user = {}) {
        return openRotationControl(this.remote, this.inventory, user);
    }

    /** What a stage does on a host while its servers are stopped. */
    async change(name: string, id: string, stage): Promise<void> {
        await this.rotation().apply(name, id, stage);
        if (this.on(name).exists(CONFIG)) await this.renew(name);
    }

    /** What `quorate certs renew` does for the servers of a host. */
    renew(name: string): Promise<void> {
        return openCertificateControl(this.remote, { inventory: this.inventory, clock: systemClock }).renewServers(
            name,
        );
    }

    remove(): void {
        for (const host of this.hosts.values()) host.remove();
    }

    private replaced(command: string): string {
        return [...this.replacements].reduce((text, [from, to]) => text.replaceAll(from, to), command);
    }

    private addHost(name: string, role: string, installer: string): void {
        const [first] = this.hosts.values();
        const host = new BashHost();
        this.hosts.set(name, host);
        const root = host.at("");
        // kubeadm sees the host's directory as its root, and finds it there under its real path, too.
        mkdirSync(host.at(path.dirname(root)), { recursive: true });
        symlinkSync(path.relative(path.dirname(root), "/"), host.at(root));
        host.fake("kubeadm", `exec ${this.programs.get("kubeadm")} "$@" --rootfs ${root}`);
        host.fake("kubectl", `exec ${this.programs.get("kubectl")} --cache-dir ${host.at("/cache")} "$@"`);
        for (const tool of ["etcdctl", "etcdutl"]) host.fake(tool, `exec ${this.programs.get(tool)} "$@"`);
        // No script finds a process or a unit of this machine.
        host.fake("pgrep", "exit 1");
        host.fake("systemctl", '[ "$1" != is-active ]');
        const copied = { "control-plane": [...SHARED, "sa.key", "sa.pub"], worker: ["ca.crt"], etcd: SHARED.slice(4) }[
            role
        ];
        for (const file of first ? copied : [])
            host.write(`${PKI}/${file}`, first.read(`${PKI}/${file}`), file.endsWith(".key") ? 0o600 : 0o644);
        if (role === "worker")
            host.write(
                "/etc/kubernetes/kubelet.conf",
                first.read("/etc/kubernetes/kubelet.conf").replace(/^ *client-.*\n/gm, ""),
            );
        if (role !== "control-plane") return;
        if (installer === "kubeadm" && first === undefined) this.run(name, intermediateCaScript(PKI));
        const apiVersion = "kubeadm.k8s.io/v1beta4";
        const documents = [
            {
                apiVersion,
                kind: "InitConfiguration",
                localAPIEndpoint: { advertiseAddress: "192.0.2.1" },
                nodeRegistration: { name, criSocket: "unix:///unused" },
            },
            {
                apiVersion,
                kind: "ClusterConfiguration",
                kubernetesVersion: this.run(name, "kubeadm version -o short").trim(),
                certificatesDir: host.at(PKI),
                encryptionAlgorithm: installer === "quorate" ? "ECDSA-P256" : "RSA-2048",
                apiServer: {
                    certSANs: ["127.0.0.1"],
                    extraArgs: [{ name: "encryption-provider-config", value: host.at(ENCRYPTION) }],
                },
            },
        ];
        host.write(CONFIG, documents.map((document) => stringify(document)).join("---\n"));
        host.write(ENCRYPTION, FIRST_ENCRYPTION, 0o600);
        for (const phase of ["certs all", "kubeconfig all", "control-plane all", "etcd local"])
            this.run(name, `kubeadm init phase ${phase} --config ${CONFIG}`);
    }
}
