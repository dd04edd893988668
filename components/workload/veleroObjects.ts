import { certificatesIn } from "../../model/caCertificates";
import { scheduleForVelero } from "../../model/cron";
import type { types } from "@pulumi/kubernetes";
import { metadataOf, selectorOf, clusterWide } from "./labels";
import { podMetadata, serviceAccount } from "./podTemplate";
import type { Backups } from "./veleroArgs";
import { agentPod, serverPod } from "./veleroPods";

/**
 * A dedicated namespace could not be deleted: its Restores have finalizers that need the server, which is deleted with
 * it.
 */
const NAMESPACE = "kube-system";
const VELERO = "velero";
/** The name and role by which the server finds its node agents. */
const AGENT = "node-agent";
const CREDENTIALS = { name: VELERO, key: "cloud" };
const HOURS_OF_DAY = 24;

/** Velero's Kubernetes manifests, modelled on those of `velero install` (pkg/install in its module). */
export function veleroObjects(backups: Backups) {
    return {
        serviceAccount: serviceAccount(identity(VELERO), { token: true }),
        binding: {
            metadata: clusterWide(identity(VELERO)),
            roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "cluster-admin" },
            subjects: [{ kind: "ServiceAccount", name: VELERO, namespace: NAMESPACE }],
        } satisfies types.input.rbac.v1.ClusterRoleBinding,
        credentials: {
            metadata: metadataOf(identity(VELERO)),
            stringData: { [CREDENTIALS.key]: credentialsFile(backups) },
        } satisfies types.input.core.v1.Secret,
        password: password(backups),
        server: server(backups),
        agent: backups.volumes === false ? undefined : agent(backups),
        location: location(backups),
        schedule: schedule(backups),
    };
}

/** `velero debug` finds its objects by the first label. The second keeps the store's credentials out of backups. */
function identity(name: string) {
    const labels = { component: VELERO, "velero.io/exclude-from-backup": "true" };
    return { name, namespace: NAMESPACE, labels, annotations: {} };
}

/** The credentials in the format of the AWS SDKs. Secret. */
function credentialsFile({ store: { accessKeyId, secretAccessKey } }: Backups): string {
    return `[default]\naws_access_key_id=${accessKeyId}\naws_secret_access_key=${secretAccessKey.trim()}\n`;
}

/** Without this Secret, the server creates it with a password that is in its source (pkg/repository/keys). Secret. */
function password({ volumePassword }: Backups) {
    if (volumePassword === undefined) return undefined;
    return {
        metadata: metadataOf(identity("velero-repo-credentials")),
        data: { "repository-password": Buffer.from(volumePassword).toString("base64") },
    } satisfies types.input.core.v1.Secret;
}

/** Never two servers at once: a starting server fails the backups that another one has in progress. */
function server(backups: Backups) {
    // Its emptyDirs are filled again at each start, so they must not stop a drain.
    const annotations = { "cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes": "plugins,scratch" };
    return {
        metadata: metadataOf(identity(VELERO)),
        spec: {
            replicas: 1,
            strategy: { type: "Recreate" },
            selector: { matchLabels: selectorOf(VELERO) },
            template: { metadata: podMetadata({ ...identity(VELERO), annotations }), spec: serverPod(backups) },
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

/** The default BackupStorageLocation, which is also named `default`. */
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
            // Path-style URLs, because self-hosted stores seldom have a DNS name for each bucket.
            config: { region, s3Url: endpoint, s3ForcePathStyle: "true", ...(!isAws && { checksumAlgorithm: "" }) },
        },
    };
}

/** The Schedule that backs up all objects. */
function schedule({ schedule: when, keepDays, secrets, volumes = true }: Backups) {
    return {
        apiVersion: "velero.io/v1",
        kind: "Schedule",
        metadata: metadataOf(identity(VELERO)),
        spec: {
            schedule: scheduleForVelero(when),
            template: {
                // Without this, Velero 1.18 leaves out cluster-scoped objects.
                includeClusterResources: true,
                ttl: `${keepDays * HOURS_OF_DAY}h0m0s`,
                ...(secrets === "leftOut" && { excludedResources: ["secrets"] }),
                defaultVolumesToFsBackup: volumes,
                // Self-hosted storage seldom supports volume snapshots.
                snapshotVolumes: false,
            },
        },
    };
}
