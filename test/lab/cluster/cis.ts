import assert from "node:assert/strict";
import type { ClusterLab } from "../clusterLab";

/** The host state that the CIS checks evaluate. */
interface Observed {
    /** The value of a flag of a running process; undefined if it is not set. */
    flag(process: string, name: string): string | undefined;
    /** The mode and `owner:group` of each file that a pattern matches. */
    files(pattern: string): { mode: number; owner: string }[];
    /** The configuration that kubelet runs with. */
    kubelet;
    kubeProxyMetrics: string;
}
type Check = (host: Observed) => boolean;

const K = "/etc/kubernetes";
const PKI = `${K}/pki ${K}/pki/* ${K}/pki/etcd/*`;
const KUBELET_UNIT = "/etc/systemd/system/kubelet.service /etc/systemd/system/kubelet.service.d/10-kubeadm.conf";
const patterns = new Set<string>();

function everyFile(pattern: string, holds: (file) => boolean): Check {
    patterns.add(pattern);
    return ({ files }) => files(pattern).length > 0 && files(pattern).every(holds);
}
const atMost = (pattern, mask) => everyFile(pattern, ({ mode }) => (mode & ~mask) === 0);
const ownedBy = (pattern, expected) => everyFile(pattern, ({ owner }) => owner === expected);

/** Two consecutive checks: a file is private, and belongs to root. */
const rootOnly = (section: string, first: number, pattern: string) => ({
    [`${section}.${first}`]: atMost(pattern, 0o600),
    [`${section}.${first + 1}`]: ownedBy(pattern, "root:root"),
});

function flagsOf(process: string) {
    const flagCheck =
        (name: string, test: (value?: string) => boolean): Check =>
        (host) =>
            test(host.flag(process, name));
    const items = (value?: string) => value?.split(",") ?? [];
    return {
        set:
            (...names): Check =>
            (host) =>
                names.every((name) => host.flag(process, name) !== undefined),
        is: (name, ...values) => flagCheck(name, (value) => values.includes(value)),
        has: (name, item) => flagCheck(name, (value) => items(value).includes(item)),
        lacks: (name, item) => flagCheck(name, (value) => !items(value).includes(item)),
        atLeast: (name, least) => flagCheck(name, (value) => Number(value) >= least),
    };
}
const [api, manager, scheduler, etcd] = ["kube-apiserver", "kube-controller-manager", "kube-scheduler", "etcd"].map(
    flagsOf,
);

/** The automated recommendations of the CIS Kubernetes Benchmark 1.12, by number. */
const CONTROL_PLANE: Record<string, Check> = {
    ...rootOnly("1.1", 1, `${K}/manifests/kube-apiserver.yaml`),
    ...rootOnly("1.1", 3, `${K}/manifests/kube-controller-manager.yaml`),
    ...rootOnly("1.1", 5, `${K}/manifests/kube-scheduler.yaml`),
    ...rootOnly("1.1", 7, `${K}/manifests/etcd.yaml`),
    "1.1.11": atMost("/var/lib/etcd", 0o700),
    "1.1.12": ownedBy("/var/lib/etcd", "etcd:etcd"),
    ...rootOnly("1.1", 13, `${K}/*admin.conf`),
    ...rootOnly("1.1", 15, `${K}/scheduler.conf`),
    ...rootOnly("1.1", 17, `${K}/controller-manager.conf`),
    "1.1.19": ownedBy(PKI, "root:root"),
    "1.2.2": api.is("token-auth-file", undefined),
    "1.2.4": api.set("kubelet-client-certificate", "kubelet-client-key"),
    "1.2.5": api.set("kubelet-certificate-authority"),
    "1.2.6": api.lacks("authorization-mode", "AlwaysAllow"),
    "1.2.7": api.has("authorization-mode", "Node"),
    "1.2.8": api.has("authorization-mode", "RBAC"),
    "1.2.10": api.lacks("enable-admission-plugins", "AlwaysAdmit"),
    "1.2.12": api.lacks("disable-admission-plugins", "ServiceAccount"),
    "1.2.13": api.lacks("disable-admission-plugins", "NamespaceLifecycle"),
    "1.2.14": api.has("enable-admission-plugins", "NodeRestriction"),
    "1.2.15": api.is("profiling", "false"),
    "1.2.16": api.set("audit-log-path"),
    "1.2.17": api.atLeast("audit-log-maxage", 30),
    "1.2.18": api.atLeast("audit-log-maxbackup", 10),
    "1.2.19": api.atLeast("audit-log-maxsize", 100),
    "1.2.21": api.is("service-account-lookup", undefined, "true"),
    "1.2.22": api.set("service-account-key-file"),
    "1.2.23": api.set("etcd-certfile", "etcd-keyfile"),
    "1.2.24": api.set("tls-cert-file", "tls-private-key-file"),
    "1.2.25": api.set("client-ca-file"),
    "1.2.26": api.set("etcd-cafile"),
    "1.2.30": api.is("service-account-extend-token-expiration", "false"),
    "1.3.2": manager.is("profiling", "false"),
    "1.3.3": manager.is("use-service-account-credentials", "true"),
    "1.3.4": manager.set("service-account-private-key-file"),
    "1.3.5": manager.set("root-ca-file"),
    "1.3.6": manager.lacks("feature-gates", "RotateKubeletServerCertificate=false"),
    "1.3.7": manager.is("bind-address", "127.0.0.1"),
    "1.4.1": scheduler.is("profiling", "false"),
    "1.4.2": scheduler.is("bind-address", "127.0.0.1"),
    "2.1": etcd.set("cert-file", "key-file"),
    "2.2": etcd.is("client-cert-auth", "true"),
    "2.3": etcd.is("auto-tls", undefined, "false"),
    "2.4": etcd.set("peer-cert-file", "peer-key-file"),
    "2.5": etcd.is("peer-client-cert-auth", "true"),
    "2.6": etcd.is("peer-auto-tls", undefined, "false"),
};
const NODE: Record<string, Check> = {
    ...rootOnly("4.1", 1, KUBELET_UNIT),
    ...rootOnly("4.1", 5, `${K}/kubelet.conf`),
    ...rootOnly("4.1", 9, "/var/lib/kubelet/config.yaml"),
    "4.2.1": ({ kubelet }) => kubelet.authentication.anonymous.enabled === false,
    "4.2.2": ({ kubelet }) => kubelet.authorization.mode === "Webhook",
    "4.2.3": ({ kubelet }) => Boolean(kubelet.authentication.x509.clientCAFile),
    "4.2.6": ({ kubelet }) => kubelet.makeIPTablesUtilChains === true,
    "4.2.10": ({ kubelet }) => kubelet.rotateCertificates === true,
    "4.3.1": ({ kubeProxyMetrics }) => kubeProxyMetrics === "127.0.0.1:10249",
};

/** The configuration that a node's kubelet runs with. */
export async function kubeletConfig(lab: ClusterLab, node: string) {
    const { status, stdout, stderr } = await lab.kubectl("get", "--raw", `/api/v1/nodes/${node}/proxy/configz`);
    assert.equal(status, 0, stderr);
    return JSON.parse(stdout).kubeletconfig;
}

async function observe(lab: ClusterLab, host: string): Promise<Observed> {
    const stats = [...patterns].map((pattern) => `stat -c '${pattern}|%a|%U:%G' ${pattern} 2>/dev/null`).join("; ");
    const files = (await lab.on(host, `${stats}; true`)).split("\n").map((line) => line.split("|"));
    const processes = (await lab.on(host, "ps -eww -o args=")).split("\n").map((line) => line.split(" "));
    return {
        flag(process, name) {
            const words = processes.find(([command]) => command === process);
            assert.ok(words, `${process} does not run on ${host}`);
            return words.findLast((word) => word.startsWith(`--${name}=`))?.slice(name.length + 3);
        },
        files: (wanted) =>
            files
                .filter(([pattern]) => pattern === wanted)
                .map(([, mode, owner]) => ({ mode: parseInt(mode, 8), owner })),
        kubelet: await kubeletConfig(lab, host),
        kubeProxyMetrics: await lab.on(host, "ss -Hltn 'sport = :10249' | awk '{ print $4 }'"),
    };
}

/** Runs the CIS checks. docs/reference/security.md explains the one exception. */
export function cisBenchmark(lab: ClusterLab): void {
    it("passes the automated checks of CIS 1.12, except 1.1.12", async () => {
        const all = { ...CONTROL_PLANE, ...NODE };
        assert.equal(Object.keys(all).length, 65);
        const failedChecks = async (host, checks: Record<string, Check>) => {
            const observed = await observe(lab, host);
            return Object.keys(checks).filter((id) => !checks[id](observed));
        };
        assert.deepEqual(
            await Promise.all([failedChecks("cp1", all), failedChecks("cp2", all), failedChecks("w1", NODE)]),
            [["1.1.12"], ["1.1.12"], []],
        );
    });
}
