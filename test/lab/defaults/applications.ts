import { imageReference } from "../../../lab/artifacts/imageCatalogue";
import { ordinaryObjects } from "../../../lab/cluster/ordinaryApplication";
import { ensureCertificate, tlsSecret } from "../../../lab/cluster/tls";
import { labNetwork } from "../../../lab/topology";
import { applyObjects, kubectlOk } from "../cluster/pods";
import { type ClusterLab, untilPrinted } from "../clusterLab";
import { type Site, workersOf } from "./timer";

export const NAMESPACE = "charts";
export const IN_NAMESPACE = ["--namespace", NAMESPACE];

/** A Deployment with no hook or PDB, its Service, and an Ingress for NAME.lab.test. */
export function deployment(name: string, replicas: number) {
    return ordinaryObjects({ namespace: NAMESPACE, name, host: `${name}.lab.test` }, { replicas, tls: true });
}

/** The same as a StatefulSet with one replica, and with an emptyDir at the path if there is one. */
export function statefulSet(name: string, dataPath?: string) {
    const [namespace, workload, ...rest] = deployment(name, 1);
    const pod = workload.spec.template.spec;
    if (dataPath !== undefined) {
        pod.volumes = [{ name: "data", emptyDir: {} }];
        pod.containers[0].volumeMounts = [{ name: "data", mountPath: dataPath }];
    }
    return [namespace, { ...workload, kind: "StatefulSet", spec: { ...workload.spec, serviceName: name } }, ...rest];
}

/** A Deployment with one replica that keeps its files in this directory of its node. */
export function withHostPath(name: string, path: string, mountPath: string) {
    const [namespace, workload, ...rest] = deployment(name, 1);
    const pod = workload.spec.template.spec;
    pod.volumes = [{ name: "home", hostPath: { path, type: "DirectoryOrCreate" } }];
    pod.containers[0].volumeMounts = [{ name: "home", mountPath }];
    namespace.metadata.labels = { "pod-security.kubernetes.io/enforce": "privileged" };
    return [namespace, workload, ...rest];
}

/** The path of a file in the emptyDir of {@link statefulSet}, on its host. */
export async function dataFile(lab: ClusterLab, name: string): Promise<string> {
    const uid = await kubectlOk(lab, ...IN_NAMESPACE, "get", `pod/${name}-0`, "--output=jsonpath={.metadata.uid}");
    return `/var/lib/kubelet/pods/${uid}/volumes/kubernetes.io~empty-dir/data/table`;
}

/** Exits with 0 on a GET of `/exit` at port 8080. */
const SERVER = { containers: [{ name: "main", image: imageReference("agnhost"), args: ["netexec"] }] };

export function barePod(name: string) {
    return { apiVersion: "v1", kind: "Pod", metadata: { name, namespace: NAMESPACE }, spec: SERVER };
}

/** A Job that fails with its first pod. */
export function lastAttempt(name: string) {
    const spec = { backoffLimit: 0, template: { spec: { ...SERVER, restartPolicy: "Never" } } };
    return { apiVersion: "batch/v1", kind: "Job", metadata: { name, namespace: NAMESPACE }, spec };
}

/** Applies the objects so that their pods start on the worker without being bound to it, and waits until each Ingress serves. */
export async function installOn(site: Site, worker: string, objects): Promise<void> {
    const { lab } = site;
    const others = workersOf(site)
        .filter((host) => host !== worker)
        .map(site.nodeOf);
    await kubectlOk(lab, "cordon", ...others);
    try {
        await applyObjects(lab, [...objects, tlsSecret(NAMESPACE, await ensureCertificate())]);
        for (const { kind, metadata } of objects.filter(({ kind }) => /^(Deployment|StatefulSet)$/.test(kind)))
            await kubectlOk(lab, ...IN_NAMESPACE, "rollout", "status", `${kind}/${metadata.name}`, "--timeout=120s");
        await kubectlOk(lab, ...IN_NAMESPACE, "wait", "--for=condition=Ready", "pods", "--all", "--timeout=120s");
    } finally {
        await kubectlOk(lab, "uncordon", ...others);
    }
    for (const { metadata } of objects.filter(({ kind }) => kind === "Ingress")) {
        const host = `${metadata.name}.lab.test`;
        const curl = ["curl", "-fsk", "--max-time", "5", "--resolve", `${host}:443:${labNetwork.virtualAddress}`];
        // Enough requests to reach every replica of the ingress controller.
        const get = () =>
            lab.program(...curl, "--fail-early", "-H", "Connection: close", `https://${host}/hostname?[1-12]`);
        await untilPrinted(`${host} to respond`, 120_000, get, new RegExp(`^${metadata.name}-`));
    }
}

export async function removeApplications({ lab }: Pick<Site, "lab">): Promise<void> {
    await kubectlOk(lab, "delete", "namespace", NAMESPACE, "--ignore-not-found", "--timeout=120s");
}
