import assert from "node:assert/strict";
import { type ClusterLab, untilPrinted } from "../clusterLab";
import { healthy } from "./healthy";
import { removeIdle, startIdle } from "./pods";

/** A quota that {@link FILL} reaches in seconds. */
export const SMALL_QUOTA_BYTES = 64 * 1024 * 1024;

const PKI = "/etc/kubernetes/pki/etcd";
const ETCDCTL = `etcdctl --endpoints https://127.0.0.1:2379 --cacert ${PKI}/ca.crt --cert ${PKI}/server.crt --key ${PKI}/server.key`;

/** Rewrites one key until etcd refuses, so that a repair can free the space by compacting. */
export const FILL = `value=$(head -c 900000 /dev/zero | tr '\\0' x)
for turn in $(seq 200); do
    ${ETCDCTL} put quorate-test/filled <<<"$value" >/dev/null 2>&1 || exit 0
done
echo "etcd took 200 writes of 900 kB" >&2; exit 1`;

/** Raises the CORRUPT alarm for the host's member, with the request that etcd's corruption check sends. */
export const RAISE_CORRUPT = `id=$(${ETCDCTL} endpoint status -w json | grep -oP '"member_id":\\K\\d+')
curl -fsS --cacert ${PKI}/ca.crt --cert ${PKI}/server.crt --key ${PKI}/server.key https://127.0.0.1:2379/v3/maintenance/alarm \\
    --data "{\\"action\\":\\"ACTIVATE\\",\\"alarm\\":\\"CORRUPT\\",\\"memberID\\":\\"$id\\"}" | grep CORRUPT`;

/** New certificates that expire in half a minute. API servers and etcd read them again for every connection. */
export const EXPIRE_SOON = `
sed '/^kind: ClusterConfiguration/a certificateValidityPeriod: 30s' /etc/kubernetes/quorate/cluster.yaml >/root/short.yaml
kubeadm certs renew all --config /root/short.yaml >/dev/null && rm /root/short.yaml`;

/** Waits until the API rejects every client because of {@link EXPIRE_SOON}. */
export async function untilExpired(lab: ClusterLab): Promise<void> {
    const observe = async () => {
        const { stderr } = await lab.kubectl("get", "nodes");
        return { status: 0, stdout: stderr, stderr };
    };
    await untilPrinted("the certificates to expire", 120_000, observe, /certificate has expired/);
}

/** A validating webhook for all resources whose Service is gone. */
export const BROKEN_WEBHOOK = JSON.stringify({
    apiVersion: "admissionregistration.k8s.io/v1",
    kind: "ValidatingWebhookConfiguration",
    metadata: { name: "broken" },
    webhooks: [
        {
            name: "all.example.org",
            admissionReviewVersions: ["v1"],
            sideEffects: "None",
            clientConfig: { service: { namespace: "default", name: "gone" } },
            rules: [{ apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: ["*"] }],
        },
    ],
});

/** Asserts that `quorate status` has no findings, and that a new pod on every node reaches a Service by name. */
export async function assertClusterWorks(lab: ClusterLab, nodes: readonly string[]): Promise<void> {
    await healthy(lab);
    const pods = nodes.map((node) => ({ name: `new-${node}`, node }));
    await startIdle(lab, pods);
    const connect = ["/agnhost", "connect", "--timeout=3s", "kubernetes.default.svc.cluster.local:443"];
    for (const { name } of pods)
        await untilPrinted(
            `${name} to reach a Service`,
            120_000,
            () => lab.program("kubectl", "exec", name, "--", ...connect),
            /^/,
        );
    await removeIdle(lab);
}

/** Takes a snapshot, and returns its name. */
export async function newSnapshot(lab: ClusterLab): Promise<string> {
    const { status, stdout, stderr } = await lab.quorate("snapshot", "create");
    assert.equal(status, 0, stderr);
    return stdout.trim();
}
