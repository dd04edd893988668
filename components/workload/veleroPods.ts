import type { types } from "@pulumi/kubernetes";
import { environmentVariables } from "./environment";
import { resourceRequirements } from "./resources";
import { containerSecurity, securitySchema } from "./security";
import type { Backups } from "./veleroArgs";

type Mount = types.input.core.v1.VolumeMount & { readonly name: string };

const KUBELET = "/var/lib/kubelet";
const SCRATCH: Mount = { name: "scratch", mountPath: "/scratch" };
const PLUGINS: Mount = { name: "plugins", mountPath: "/plugins" };

/** The server's pod. It installs the CRDs of its own version, and starts once the API serves them. */
export function serverPod(backups: Backups) {
    const restricted = { securityContext: containerSecurity(securitySchema.parse(undefined)) };
    const definitions = velero(backups, ["install", "--crds-only", "--apply"]);
    return {
        serviceAccountName: "velero",
        securityContext: { seccompProfile: { type: "RuntimeDefault" } },
        initContainers: [
            {
                name: "plugin",
                image: backups.pluginImage,
                volumeMounts: [{ ...PLUGINS, mountPath: "/target" }],
                resources: resourceRequirements(backups.resources),
                ...restricted,
            },
            { name: "definitions", ...definitions, ...restricted },
        ],
        containers: [
            {
                name: "velero",
                ...velero(backups, ["server"]),
                // It opens its port for metrics after its checks at startup. Until then, it may still exit.
                readinessProbe: { tcpSocket: { port: 8085 } },
                volumeMounts: [PLUGINS, SCRATCH],
                ...restricted,
            },
        ],
        volumes: [PLUGINS, SCRATCH].map(({ name }) => ({ name, emptyDir: {} })),
    } satisfies types.input.core.v1.PodSpec;
}

/** The node agent's pod. It runs as root, because it reads and writes the volumes of every pod on its node. */
export function agentPod(backups: Backups) {
    const folders = { "host-pods": `${KUBELET}/pods`, "host-plugins": `${KUBELET}/plugins` };
    const mounts = { "host-pods": "/host_pods", "host-plugins": `${KUBELET}/plugins` };
    return {
        serviceAccountName: "velero",
        securityContext: { runAsUser: 0 },
        // Run on every node, because a backup is incomplete if a volume's node has no agent.
        tolerations: [{ operator: "Exists" }],
        containers: [
            {
                name: "node-agent",
                ...velero(backups, ["node-agent", "server"]),
                volumeMounts: [
                    SCRATCH,
                    // Mount propagation also exposes the volumes of pods that start later.
                    ...Object.entries(mounts).map(([name, mountPath]) => ({
                        name,
                        mountPath,
                        mountPropagation: "HostToContainer",
                    })),
                ],
            },
        ],
        volumes: [
            { name: SCRATCH.name, emptyDir: {} },
            ...Object.entries(folders).map(([name, path]) => ({ name, hostPath: { path } })),
        ],
    } satisfies types.input.core.v1.PodSpec;
}

/** A container that runs the `velero` binary with these arguments. */
function velero(backups: Backups, args: string[]) {
    const field = (name: string, fieldPath: string) => ({ name, valueFrom: { fieldRef: { fieldPath } } });
    return {
        image: backups.image,
        command: ["/velero"],
        args,
        env: [
            field("VELERO_NAMESPACE", "metadata.namespace"),
            field("NODE_NAME", "spec.nodeName"),
            { name: "VELERO_SCRATCH_DIR", value: SCRATCH.mountPath },
            ...environmentVariables(backups.env),
        ],
        resources: resourceRequirements(backups.resources),
    };
}
