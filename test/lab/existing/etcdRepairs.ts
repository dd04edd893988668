import assert from "node:assert/strict";
import { parse } from "yaml";
import { nodeName } from "../../../lab/kubeadm/hostShell";
import { findHost } from "../../../lab/topology";
import { untilSucceeds } from "../../../lab/wait";
import { kubectlOk } from "../cluster/pods";
import { assertEtcUnchanged, etcOfHosts } from "./hosts";
import type { Operator } from "./operator";
import { nothingLeft } from "./runs";

const MANIFEST = "/etc/kubernetes/manifests/etcd.yaml";
const DEADLINE_MS = 300_000;
/** Stops the host's member, whether it is a unit or a static pod. */
export const STOP_ETCD = `systemctl stop kubelet; systemctl stop etcd 2>/dev/null || kill -KILL $(pidof etcd)
while pidof etcd; do sleep 0.2; done`;

const node = (name: string) => nodeName({ name });

/** The etcd data directory in the cluster file. */
export function dataDirectory(operator: Operator, host: string): string {
    const { layout } = parse(operator.clusterFile).hosts.find(({ name }) => name === node(host));
    return layout?.etcdDataDirectory ?? "/var/lib/etcd";
}

/** Creates a ConfigMap, and returns a check that a control plane's own API server has it. */
export async function acknowledgedWrite({ lab }: Operator): Promise<(host: string) => Promise<unknown>> {
    const name = `written-${Date.now()}`;
    await kubectlOk(lab, "create", "configmap", name);
    const kubectl = "kubectl --kubeconfig /etc/kubernetes/admin.conf";
    return (host) => lab.on(host, `${kubectl} --server https://${findHost(host).address}:6443 get configmap ${name}`);
}

/** Turns a host on or off. */
export async function power({ lab }: Operator, host: string, state: string): Promise<void> {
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
