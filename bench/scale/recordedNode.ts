import { CORDONED_BY } from "../../maintenance/ports/nodes";
import { CORDON_TAINT } from "../../maintenance/drain/objects/podView";
import { recordedObject, uidOf, type RecordedObject } from "./recordedObject";
import { addressOf, CONTROL_PLANES, DRAINED, numbered, RUN_ID } from "./size";

const CONTROL_PLANE = "node-role.kubernetes.io/control-plane";
/** Kubelet reports so many images at most (`nodeStatusMaxImages`). */
const IMAGES = 50;

/** The boot id that kubelet and host report. */
export function bootIdOf(node: string): string {
    return uidOf("boot", "", node);
}

/** A healthy node with its images: about 20 kB of JSON. */
export function recordedNode(name: string): RecordedObject {
    const isControlPlane = CONTROL_PLANES.includes(name);
    const isDrained = name === DRAINED;
    return recordedObject({
        apiVersion: "v1",
        kind: "Node",
        name,
        labels: {
            "beta.kubernetes.io/arch": "amd64",
            "beta.kubernetes.io/os": "linux",
            "kubernetes.io/arch": "amd64",
            "kubernetes.io/hostname": name,
            "kubernetes.io/os": "linux",
            ...(isControlPlane ? { [CONTROL_PLANE]: "" } : {}),
        },
        annotations: {
            "flannel.alpha.coreos.com/backend-type": "host-gw",
            "flannel.alpha.coreos.com/public-ip": addressOf(name),
            "volumes.kubernetes.io/controller-managed-attach-detach": "true",
            ...(isDrained ? { [CORDONED_BY]: RUN_ID } : {}),
        },
        content: {
            spec: {
                podCIDR: `10.244.${addressOf(name).split(".").at(-1)}.0/24`,
                ...(isControlPlane ? { taints: [{ key: CONTROL_PLANE, effect: "NoSchedule" }] } : {}),
                ...(isDrained ? { taints: [CORDON_TAINT], unschedulable: true } : {}),
            },
        },
        status: nodeStatus(name),
    });
}

function nodeStatus(name: string): object {
    const resources = { cpu: "32", "ephemeral-storage": "204800000Ki", memory: "131072000Ki", pods: "110" };
    const condition = (type: string, status: string) => ({
        type,
        status,
        lastHeartbeatTime: "2026-12-01T10:02:11Z",
        lastTransitionTime: "2026-11-02T07:14:55Z",
        reason: `Kubelet${type}`,
        message: `kubelet has reported ${type} as ${status}`,
    });
    return {
        capacity: resources,
        allocatable: resources,
        conditions: [
            ...["MemoryPressure", "DiskPressure", "PIDPressure"].map((type) => condition(type, "False")),
            condition("Ready", "True"),
        ],
        addresses: [
            { type: "InternalIP", address: addressOf(name) },
            { type: "Hostname", address: name },
        ],
        daemonEndpoints: { kubeletEndpoint: { Port: 10250 } },
        nodeInfo: {
            machineID: uidOf("machine", "", name).replaceAll("-", ""),
            bootID: bootIdOf(name),
            kernelVersion: "6.12.48+deb13-amd64",
            osImage: "Debian GNU/Linux 13 (trixie)",
            containerRuntimeVersion: "containerd://2.4.2",
            kubeletVersion: "v1.36.3",
            operatingSystem: "linux",
            architecture: "amd64",
        },
        images: numbered("service", IMAGES).map((image) => ({
            names: [
                `registry.example.com/platform/${image}@sha256:${uidOf("image", "", image).replaceAll("-", "").repeat(2)}`,
                `registry.example.com/platform/${image}:2.14.3`,
            ],
            sizeBytes: 84_120_331,
        })),
    };
}
