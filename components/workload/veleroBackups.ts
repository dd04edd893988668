import * as kubernetes from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { objectsFor } from "./objectsFor";
import { type VeleroBackupsArgs, BACKUPS_READER } from "./veleroArgs";
import { veleroObjects } from "./veleroObjects";

export type { VeleroBackupsArgs };

/**
 * Velero in kube-system, with scheduled backups of all objects, and optionally of volume files, to an S3 store. Create
 * at most one per cluster. Deleting it leaves the backups in the store.
 * @throws ConfigError with every problem of the plain arguments at once. Outputs are validated when they resolve,
 * before any object is created
 */
export class VeleroBackups extends pulumi.ComponentResource {
    /** Resolves when the Velero server is running. */
    readonly ready: pulumi.Resource;

    constructor(name: string, args: VeleroBackupsArgs, options?: pulumi.ComponentResourceOptions) {
        const objects = objectsFor(BACKUPS_READER, veleroObjects, name, args);
        super("quorate:index:VeleroBackups", name, {}, options);
        const below = { parent: this };
        const needed: pulumi.Resource[] = [
            new kubernetes.core.v1.ServiceAccount(`${name}-account`, objects.serviceAccount, below),
            new kubernetes.rbac.v1.ClusterRoleBinding(`${name}-binding`, objects.binding, below),
        ];
        if (objects.password !== undefined) {
            // Creating it fails if Velero has made its own, and it is never updated: earlier backups need that password.
            const password = { ...objects.password, data: pulumi.secret(objects.password.data) };
            needed.push(
                new kubernetes.core.v1.Secret(`${name}-password`, password, { ...below, ignoreChanges: ["data"] }),
            );
        }
        const credentials = new kubernetes.core.v1.Secret(
            `${name}-credentials`,
            { ...objects.credentials, stringData: pulumi.secret(objects.credentials.stringData) },
            below,
        );
        const server = new kubernetes.apps.v1.Deployment(`${name}-server`, objects.server, {
            ...below,
            dependsOn: needed,
            // Before 4.35, an update with the strategy Recreate can pass on the old pod (pulumi-kubernetes#4681), whereas
            // a creation is awaited. The init containers have every argument that the server has.
            replaceOnChanges: ["spec.template.spec.initContainers"],
            deleteBeforeReplace: true,
        });
        // The server installs the CRDs of all the following objects.
        const served = { ...below, dependsOn: [server, credentials] };
        if (objects.agent !== undefined) new kubernetes.apps.v1.DaemonSet(`${name}-agent`, objects.agent, served);
        const location = new kubernetes.apiextensions.CustomResource(`${name}-location`, objects.location, served);
        new kubernetes.apiextensions.CustomResource(`${name}-schedule`, objects.schedule, {
            ...below,
            dependsOn: [location],
        });
        this.ready = server;
        this.registerOutputs({});
    }
}
