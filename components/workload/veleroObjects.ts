import { certificatesIn } from "../../model/caCertificates";
import { scheduleForVelero } from "../../model/cron";
import type { types } from "@pulumi/kubernetes";
import { metadataOf, selectorOf } from "./labels";
import { podMetadata, serviceAccount } from "./podTemplate";
import type { Backups } from "./veleroArgs";
import { agentPod, serverPod } from "./veleroPods";

/** Where add-ons live. A namespace of its own could not go: Restores in it wait for the server, which would go with it. */
const NAMESPACE = "kube-system";
const VELERO = "velero";
/** Where the server looks for the agents: their name and their role. */
const AGENT = "node-agent";
const CREDENTIALS = { name: VELERO, key: "cloud" };
const HOURS_OF_DAY = 24;

/** All objects of Velero as Kubernetes gets them, after what its own `velero install` makes (pkg/install of its module). */
export function veleroObjects(backups: Backups) {
    const metadata = metadataOf(identity(VELERO));
    const { namespace: _, ...clusterWide } = metadata;
    return {
        serviceAccount: serviceAccount(identity(VELERO), { token: true }),
        binding: {
            metadata: clusterWide,
            roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "cluster-admin" },
            subjects: [{ kind: "ServiceAccount", name: VELERO, namespace: NAMESPACE }],
        } satisfies types.input.rbac.v1.ClusterRoleBinding,
        credentials: {
            metadata,
            stringData: { [CREDENTIALS.key]: credentialsFile(backups) },
        } satisfies types.input.core.v1.Secret,
        server: server(backups),
        agent: backups.volumes ? agent(backups) : undefined,
        location: location(backups),
        schedule: schedule(backups),
    };
}

/** `velero debug` finds its own by the first label. With the second, what holds the store's credentials is not brought there. */
function identity(name: string) {
    const labels = { component: VELERO, "velero.io/exclude-from-backup": "true" };
    return { name, namespace: NAMESPACE, labels, annotations: {} };
}

/** As AWS' own programs read it. Secret. */
function credentialsFile({ store: { accessKeyId, secretAccessKey } }: Backups): string {
    return `[default]\naws_access_key_id=${accessKeyId}\naws_secret_access_key=${secretAccessKey.trim()}\n`;
}

/** One and never two: a server that starts takes for broken off what another one is at work on. */
function server(backups: Backups) {
    return {
        metadata: metadataOf(identity(VELERO)),
        spec: {
            replicas: 1,
            strategy: { type: "Recreate" },
            selector: { matchLabels: selectorOf(VELERO) },
            template: { metadata: podMetadata(identity(VELERO)), spec: serverPod(backups) },
        },
    } satisfies types.input.apps.v1.Deployment;
}

function agent(backups: Backups) {
    return {
        metadata: metadataOf(identity(AGENT)),
        spec: {
            selector: { matchLabels: selectorOf(AGENT) },
            template: { metadata: podMetadata(identity(AGENT), { role: AGENT }), spec: agentPod(backups) },
        },
    } satisfies types.input.apps.v1.DaemonSet;
}

/** The default one, by its name as well. */
function location({ store: { endpoint, region, bucket, folder, ca } }: Backups) {
    const caCert = ca === undefined ? undefined : Buffer.from(certificatesIn(ca).join("")).toString("base64");
    // Ceph, Backblaze B2 and others reject the default CRC32 checksums; Object Lock on AWS requires them.
    const isAws = /\.amazonaws\.com(\.cn)?(:\d+)?$/i.test(endpoint);
    return {
        apiVersion: "velero.io/v1",
        kind: "BackupStorageLocation",
        metadata: { ...metadataOf(identity(VELERO)), name: "default" },
        spec: {
            provider: "velero.io/aws",
            default: true,
            objectStorage: { bucket, prefix: folder, ...(caCert !== undefined && { caCert }) },
            credential: CREDENTIALS,
            // Stores of one's own seldom have a name in DNS for each bucket.
            config: { region, s3Url: endpoint, s3ForcePathStyle: "true", ...(!isAws && { checksumAlgorithm: "" }) },
        },
    };
}

/** Of all objects. */
function schedule({ schedule: when, keepDays, secrets, volumes }: Backups) {
    return {
        apiVersion: "velero.io/v1",
        kind: "Schedule",
        metadata: metadataOf(identity(VELERO)),
        spec: {
            schedule: scheduleForVelero(when),
            template: {
                // Unsaid, Velero 1.18 leaves out what belongs to no namespace.
                includeClusterResources: true,
                ttl: `${keepDays * HOURS_OF_DAY}h0m0s`,
                ...(secrets === "leftOut" && { excludedResources: ["secrets"] }),
                defaultVolumesToFsBackup: volumes,
                // Storage of one's own seldom takes them.
                snapshotVolumes: false,
            },
        },
    };
}
