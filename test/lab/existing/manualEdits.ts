import assert from "node:assert/strict";
import { parse, parseDocument, stringify } from "yaml";
import { putFile } from "../../../lab/kubeadm/hostShell";
import { untilSucceeds } from "../../../lab/wait";
import { applyEdit, printedGaps } from "../../fakes/printedGaps";
import { kubectlOk } from "../cluster/pods";
import type { ClusterLab } from "../clusterLab";
import { CONTROL_PLANES, NODES, onEach } from "./hosts";
import type { Operator } from "./operator";

const MANIFEST = "/etc/kubernetes/manifests/kube-apiserver.yaml";
const KUBELET = "/var/lib/kubelet/config.yaml";
const AUDIT = "/var/lib/audit";
const POLICY = stringify({
    apiVersion: "audit.k8s.io/v1",
    kind: "Policy",
    rules: [{ level: "Metadata", verbs: ["get"], resources: [{ resources: ["secrets"] }] }],
});
const ZONE = "corp.test:53 {\n    forward . 127.0.0.1:5353\n}\n";

/** Edits the `kubeadm` profile as operators do, without telling kubeadm. Idempotent. */
export async function editByHand(operator: Operator): Promise<void> {
    const { lab } = operator;
    await onEach(lab, NODES, "apt-mark hold kubeadm kubelet kubectl");
    await lab.on(
        "w1",
        `grep -q ^maxPods ${KUBELET} || { echo 'maxPods: 77' >>${KUBELET}; systemctl restart kubelet; }`,
    );
    await kubectlOk(lab, "delete", "secret", "kept", "--ignore-not-found");
    await kubectlOk(lab, "create", "secret", "generic", "kept", "--from-literal=key=readable");
    await editConfigMap(lab, "coredns", "Corefile", (text) => (text.includes("corp.test") ? text : text + ZONE));
    // That leaves the encryption flag and its volume in the manifests only.
    await editConfigMap(lab, "kubeadm-config", "ClusterConfiguration", (text) =>
        stringify({ ...(parse(text) as object), apiServer: {} }),
    );
    const gaps = printedGaps(await operator.discover());
    const addAudit = async (host: string) => {
        const manifest = await lab.on(host, `cat ${MANIFEST}`);
        if (manifest.includes(AUDIT)) return;
        // The same restart closes the API server's availability gaps.
        const edits = gaps.flatMap((gap) => (gap.hosts.includes(`${host}.lab.test`) ? gap.edits : []));
        const content = withAudit(edits.filter(({ file }) => file === MANIFEST).reduce(applyEdit, manifest));
        const files = [putFile(`${AUDIT}/policy.yaml`, POLICY), putFile("/etc/kubernetes/new", content, "0600")];
        await lab.on(host, ["set -e", ...files, `mv /etc/kubernetes/new ${MANIFEST}`].join("\n"));
        const isRestarted = "pgrep -f '^kube-apiserver.*--audit-policy' && curl -fsk https://127.0.0.1:6443/readyz";
        await untilSucceeds(`the API server of ${host} to restart`, 300_000, () => lab.on(host, isRestarted));
    };
    await Promise.all(CONTROL_PLANES.map(addAudit));
    await operator.awaitHealthy();
}

/** Each edit is in effect: every API server decrypts the Secret, and logs that request. */
export async function assertEditsWork(lab: ClusterLab): Promise<void> {
    const kubectl =
        "kubectl --kubeconfig /etc/kubernetes/admin.conf --server https://127.0.0.1:6443 --tls-server-name kubernetes";
    for (const host of CONTROL_PLANES) {
        await lab.on(host, `: >${AUDIT}/log; grep -rqa k8s:enc:aescbc /var/lib/etcd/member`);
        assert.equal(
            await lab.on(host, `${kubectl} get secret kept -o 'jsonpath={.data.key}' | base64 -d`),
            "readable",
        );
        await lab.on(host, `grep -qa secrets/kept ${AUDIT}/log && pgrep -f '^kube-apiserver.*--shutdown-delay'`);
    }
    const capacity = "--output=jsonpath={.items[*].status.capacity.pods}";
    assert.equal(await kubectlOk(lab, "get", "nodes", "w1.lab.test", "w2.lab.test", capacity), "77 110");
    assert.match(await readConfigMap(lab, "coredns", "Corefile"), /corp\.test:53 \{\s+forward \. 127\.0\.0\.1:5353/);
    for (const host of NODES) assert.equal(await lab.on(host, "apt-mark showhold"), "kubeadm\nkubectl\nkubelet", host);
}

function withAudit(manifest: string): string {
    const pod = parseDocument(manifest);
    for (const flag of [`--audit-policy-file=${AUDIT}/policy.yaml`, `--audit-log-path=${AUDIT}/log`])
        pod.addIn(["spec", "containers", 0, "command"], flag);
    pod.addIn(["spec", "containers", 0, "volumeMounts"], { name: "audit", mountPath: AUDIT });
    pod.addIn(["spec", "volumes"], { name: "audit", hostPath: { path: AUDIT } });
    return pod.toString({ indentSeq: false, lineWidth: 0 });
}

function readConfigMap(lab: ClusterLab, name: string, key: string): Promise<string> {
    return kubectlOk(lab, "--namespace=kube-system", "get", "configmap", name, `--output=jsonpath={.data.${key}}`);
}

async function editConfigMap(lab: ClusterLab, name: string, key: string, edit: (text: string) => string) {
    const patch = JSON.stringify({ data: { [key]: edit(await readConfigMap(lab, name, key)) } });
    await kubectlOk(lab, "--namespace=kube-system", "patch", "configmap", name, "--patch", patch);
}
