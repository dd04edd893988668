import { imageReference } from "../artifacts/imageCatalogue";
import { NEVER_READY } from "../cluster/health";
import { postgresImage } from "./postgresImage";

/** The addresses that MetalLB announces. */
export const metallbAddresses = { web: "10.89.0.40", database: "10.89.0.41" } as const;

/** The CloudNativePG Cluster. */
export const database = { namespace: "database", name: "db", instances: 3 } as const;

const namespaceObject = (name: string): object => ({ apiVersion: "v1", kind: "Namespace", metadata: { name } });

/** What the profile `stateful` creates once its operators run. */
export function statefulObjects(): object[] {
    return [...metallb(), ...postgres(), ...brokenWorkloads("tenant")];
}

function metallb(): object[] {
    const common = { apiVersion: "metallb.io/v1beta1", metadata: { namespace: "metallb-system", name: "lab" } };
    const addresses = Object.values(metallbAddresses).map((address) => `${address}/32`);
    return [
        { ...common, kind: "IPAddressPool", spec: { addresses } },
        { ...common, kind: "L2Advertisement" },
        {
            apiVersion: "v1",
            kind: "Service",
            metadata: { namespace: "default", ...announced("web-metallb", metallbAddresses.web) },
            spec: {
                type: "LoadBalancer",
                selector: { "quorate.dev/workload": "web" },
                ports: [{ port: 80, targetPort: 8080 }],
            },
        },
    ];
}

function announced(name: string, address: string): object {
    return { name, annotations: { "metallb.io/loadBalancerIPs": address } };
}

/** Replication is asynchronous, the default, so a failover can lose acknowledged rows. */
function postgres(): object[] {
    const { namespace, name, instances } = database;
    const serviceTemplate = {
        metadata: announced(`${name}-metallb`, metallbAddresses.database),
        spec: { type: "LoadBalancer" },
    };
    const spec = {
        instances,
        imageName: postgresImage.reference,
        storage: { storageClass: "local-path", size: "1Gi" },
        affinity: { podAntiAffinityType: "required" },
        resources: { requests: { cpu: "100m", memory: "128Mi" } },
        managed: { services: { additional: [{ selectorType: "rw", serviceTemplate }] } },
    };
    return [
        namespaceObject(namespace),
        { apiVersion: "postgresql.cnpg.io/v1", kind: "Cluster", metadata: { namespace, name }, spec },
    ];
}

/** A namespace with a Deployment that crash-loops and a DaemonSet whose pods, one on every node, are never ready. */
export function brokenWorkloads(namespace: string): object[] {
    const workload = (kind: string, name: string, container: object, tolerations: readonly object[] = []): object => {
        const labels = { app: name };
        const containers = [{ name, image: imageReference("agnhost"), ...container }];
        const template = { metadata: { labels }, spec: { terminationGracePeriodSeconds: 1, tolerations, containers } };
        const spec = { selector: { matchLabels: labels }, template };
        return { apiVersion: "apps/v1", kind, metadata: { namespace, name }, spec };
    };
    const readinessProbe = { tcpSocket: { port: 8080 }, periodSeconds: 60 };
    const controlPlanes = { key: "node-role.kubernetes.io/control-plane", operator: "Exists" };
    return [
        namespaceObject(namespace),
        workload("Deployment", "crash-loop", { args: ["no-such-command"] }),
        workload("DaemonSet", NEVER_READY, { args: ["pause"], readinessProbe }, [controlPlanes]),
    ];
}
