import { imageReference } from "../../../lab/artifacts/imageCatalogue";
import type { ClusterLab } from "../clusterLab";

/** A host that is already in use, and the findings that its refusal must contain. */
export interface ForeignHost {
    readonly name: string;
    /** The script that sets the host up, as root. */
    readonly setUpScript: string;
    /** The findings that the refusal must report, all at once. */
    readonly blockers: readonly RegExp[];
}

const listening = (port: number) =>
    `systemd-run --quiet --unit=others-${port} socat TCP-LISTEN:${port},fork,reuseaddr EXEC:/bin/true`;
/** A node of another cluster, which has its own copies of the bundle's binaries. */
const NODE = `set -eu
mkdir -p /etc/kubernetes/pki /etc/kubernetes/manifests /etc/cni/net.d
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 10 -subj /CN=somebody-else -keyout /tmp/ca.key -out /etc/kubernetes/pki/ca.crt 2>/dev/null
printf 'apiVersion: v1\\nkind: Config\\nclusters: [{name: theirs, cluster: {server: "https://192.0.2.1:6443"}}]\\n' >/etc/kubernetes/kubelet.conf
printf '{"cniVersion": "1.0.0", "name": "theirs", "plugins": []}\\n' >/etc/cni/net.d/10-theirs.conflist
printf 'kind: KubeletConfiguration\\n' >/var/lib/kubelet/config.yaml
`;
const CONTAINER = `systemd-run --quiet --unit=others-containerd --setenv=PATH=/opt/quorate/bundle/bin:/usr/sbin:/usr/bin /opt/quorate/bundle/bin/containerd
ctr() { /opt/quorate/bundle/bin/ctr --namespace k8s.io "$@"; }
timeout 60 sh -c 'until /opt/quorate/bundle/bin/ctr version >/dev/null 2>&1; do sleep 0.2; done'
ctr run --detach ${imageReference("agnhost")} theirs /agnhost pause
`;
const ETCD_DATA = `mkdir -p /var/lib/etcd/member/snap
head -c 65536 /dev/urandom >/var/lib/etcd/member/snap/db
chmod -R go-rwx /var/lib/etcd
`;
const OF_NODE = [/kubelet\.conf/, /10-theirs\.conflist/];

/** One host for each role, but two control planes, because their number must stay odd. */
export const FOREIGN: readonly ForeignHost[] = [
    {
        name: "w4",
        setUpScript: `${NODE}${CONTAINER}echo 'kind: Pod' >/etc/kubernetes/manifests/theirs.yaml
${listening(10250)}`,
        blockers: [...OF_NODE, /manifests/, /container/i, /10250/],
    },
    {
        name: "cp4",
        setUpScript: `${NODE}${ETCD_DATA}cp /tmp/ca.key /etc/kubernetes/pki/ca.key
echo 'kind: Pod' >/etc/kubernetes/manifests/etcd.yaml
${listening(10250)}
${listening(2379)}`,
        blockers: [...OF_NODE, /manifests/, /\/etc\/kubernetes\/pki/, /\/var\/lib\/etcd/, /10250/, /2379/],
    },
    { name: "cp5", setUpScript: `set -eu\n${ETCD_DATA}`, blockers: [/\/var\/lib\/etcd/] },
    { name: "lb3", setUpScript: `${NODE}${listening(8404)}`, blockers: [/kubelet\.conf/, /8404/] },
];

/** Sets up all these hosts, which must be running. */
export async function setUpForeignHosts(lab: ClusterLab): Promise<void> {
    for (const { name, setUpScript } of FOREIGN) {
        await lab.install(name, "openssl", "runc", "socat");
        await lab.on(name, setUpScript);
    }
}
