import assert from "node:assert/strict";
import { parse } from "yaml";
import { nodeName } from "../../../lab/kubeadm/hostShell";
import { cniScript, POD_SUBNETS } from "../../../lab/kubeadm/nodes";
import { findHost } from "../../../lab/topology";
import { untilSucceeds } from "../../../lab/wait";
import { kubectlOk } from "../cluster/pods";
import { untilPrinted } from "../clusterLab";
import { assertEtcUnchanged, etcOfHosts } from "./hosts";
import type { Operator } from "./operator";
import { nothingLeft } from "./runs";

const MANIFEST = "/etc/kubernetes/manifests/etcd.yaml";
const DEADLINE_MS = 300_000;
/** Stops the host's member, whether it is a unit or a static pod. */
const STOP_ETCD = `systemctl stop kubelet; systemctl stop etcd 2>/dev/null || kill -KILL $(pidof etcd)
while pidof etcd; do sleep 0.2; done`;

const node = (name: string) => nodeName({ name });

/** The etcd data directory in the cluster file. */
export function dataDirectory(operator: Operator, host: string): string {
    const { layout } = parse(operator.clusterFile).hosts.find(({ name }) => name === node(host));
    return layout?.etcdDataDirectory ?? "/var/lib/etcd";
}

/** Creates a ConfigMap, and returns a check that a control plane's own API server has it. */
async function acknowledgedWrite({ lab }: Operator): Promise<(host: string) => Promise<unknown>> {
    const name = `written-${Date.now()}`;
    await kubectlOk(lab, "create", "configmap", name);
    const kubectl = "kubectl --kubeconfig /etc/kubernetes/admin.conf";
    return (host) => lab.on(host, `${kubectl} --server https://${findHost(host).address}:6443 get configmap ${name}`);
}

async function power({ lab }: Operator, host: string, state: string): Promise<void> {
    const { status, stderr } = await lab.lab("power", host, state);
    assert.equal(status, 0, stderr);
}

/** Needs a healthy cluster, and leaves it healthy. With kubeadm, cp1 then has a data directory of its own. */
export function replacementCase(current: () => Operator, installer: string): void {
    it("etcd: the first member is replaced after it has restarted without its data", async () => {
        const operator = current();
        const { lab } = operator;
        if (installer === "kubeadm") await lab.on("cp1", "! command -v etcdctl");
        if (installer === "kubeadm" && dataDirectory(operator, "cp1") === "/var/lib/etcd") {
            const move = `mv /var/lib/etcd /srv/etcd; sed -i s,/var/lib/etcd,/srv/etcd, ${MANIFEST}`;
            await lab.on("cp1", `${STOP_ETCD}\n${move}; systemctl start kubelet`);
            await untilSucceeds("discovery", DEADLINE_MS, () => operator.discover());
            await operator.awaitHealthy();
        }
        const data = dataDirectory(operator, "cp1");
        const etc = await etcOfHosts(lab);
        const hasWrite = await acknowledgedWrite(operator);
        await lab.on("cp1", `${STOP_ETCD}\nrm -r ${data}/member; sync`);
        await power(operator, "cp1", "off");
        await power(operator, "cp1", "on");
        await untilSucceeds("etcd to start without data", DEADLINE_MS, () => lab.on("cp1", `test -d ${data}/member`));

        const other = await operator.quorate("etcd", "replace", node("cp2"), "--even-healthy");
        assert.match(other.stderr, /the member cp1\S* is not a healthy voter/);
        await operator.succeeds("etcd", "replace", node("cp1"), "--yes");
        await hasWrite("cp1");
        await lab.on("cp1", `test -d ${data}/replaced-*`);
        await nothingLeft(operator);
        await assertEtcUnchanged(lab, etc);
    });
}

/** Needs a healthy kubeadm cluster. Leaves it healthy, with cp2 and cp3 joined again, and their availability gaps open. */
export function recoveryCase(current: () => Operator): void {
    it("etcd: is recovered without a cluster file, and the printed commands bring back three members", async () => {
        const operator = current();
        const { lab } = operator;
        const lost = ["cp2", "cp3"];
        const hasWrite = await acknowledgedWrite(operator);
        // What remains is a host that is prepared for a join.
        const files = "/etc/kubernetes/{manifests/*,*.conf,pki} /var/lib/kubelet/pki /etc/cni/net.d/*";
        for (const host of lost) {
            await lab.on(host, `${STOP_ETCD}\nrm -rf ${dataDirectory(operator, host)}/* ${files}; sync`);
            await power(operator, host, "off");
        }
        const { status, stderr } = await operator.shell(`
            rm cluster.yaml
            quorate discover --control-plane cp1 --save cluster.yaml
            quorate recover --cluster cluster.yaml --yes`);
        assert.equal(status, 0, stderr);
        await hasWrite("cp1");

        const commands = stderr.match(/^ +(kubectl|kubeadm) .*/gm) ?? [];
        const [join] = /^kubeadm join .*/m.exec(await lab.on("cp1", `set -e\n${commands.join("\n")}`)) ?? [];
        assert.ok(join, stderr);
        for (const host of lost) {
            await power(operator, host, "on");
            await untilSucceeds(`${host} to boot`, DEADLINE_MS, () => lab.on(host, "systemctl is-active containerd"));
            await lab.on(host, `${join} --node-name ${node(host)} --ignore-preflight-errors SystemVerification`);
            const subnet = () => lab.kubectl("get", "node", node(host), POD_SUBNETS);
            await lab.on(
                host,
                cniScript((await untilPrinted("a pod subnet", DEADLINE_MS, subnet, /\//)).stdout.trim()),
            );
        }
        await untilSucceeds("discovery", DEADLINE_MS, () => operator.discover());
        await nothingLeft(operator);
        const { members } = JSON.parse((await operator.succeeds("etcd", "members", "-o", "json")).stdout);
        assert.equal(members.length, 3);
        for (const host of lost) await hasWrite(host);
        // The lab's pause image fails kubeadm's test Job, and its CoreDNS is newer than any that kubeadm can migrate.
        const ignored = "SystemVerification,CreateJob,CoreDNSUnsupportedPlugins,CoreDNSMigration";
        await lab.on("cp1", `kubeadm upgrade plan "$(kubeadm version -o short)" --ignore-preflight-errors ${ignored}`);
    });
}
