import { stringify } from "yaml";
import { EXTENSIBLE, EXTRA_FILES, type Extensible } from "../../model/cluster/extraSettings";
import { issuersOf } from "../../model/cluster/serviceAccounts";
import type { ClusterConfig, HostConfig } from "../../model/clusterConfig";
import type { HostFile } from "../hostScript";
import { PATCHES_DIRECTORY } from "./componentArgs";
import { apiServerFiles, extraFiles, SETTINGS_DIRECTORY } from "./componentFiles";
import { renderClusterConfig } from "./kubeadmConfig";

/** The static pod of each component; it has one container, of the same name. */
const STATIC_PODS: Readonly<Record<Extensible, string>> = {
    apiServer: "kube-apiserver",
    etcd: "etcd",
    controllerManager: "kube-controller-manager",
    scheduler: "kube-scheduler",
};

/**
 * kubeadm first probes a static pod after 10 s and then every 10 s, which keeps a rebooted control plane away for 10 to
 * 20 s although it serves after 2 s. This probes every second, with the same four-minute limit.
 */
const STARTUP_PROBE = { initialDelaySeconds: 1, periodSeconds: 1, failureThreshold: 240 };

/** Everything without secrets that a control plane is configured with. */
export function settingsFiles(config: ClusterConfig, host: HostConfig): readonly HostFile[] {
    return [
        // These come first, because the other files refer to them.
        ...Object.values(apiServerFiles(config)),
        ...EXTENSIBLE.flatMap((component) => extraFiles(config, component)?.files ?? []),
        {
            path: `${SETTINGS_DIRECTORY}/cluster.yaml`,
            mode: "0600",
            content: renderClusterConfig(config, host),
            isVersioned: true,
        },
        ...EXTENSIBLE.map((component) => patchFile(config, component)),
    ];
}

/**
 * A patch for kubeadm's manifest (`kubeadm init --patches`). A running etcd gets it with its next upgrade. kubelet must
 * not kill an API server during its shutdown delay (TRAPS 18).
 */
function patchFile(config: ClusterConfig, component: Extensible): HostFile {
    const name = STATIC_PODS[component];
    const path = extraFiles(config, component)?.directory;
    const volumeMounts = [{ name: "extra", mountPath: EXTRA_FILES, readOnly: true }];
    // The first issuer signs tokens, so the others go into `args`, which always follow kubeadm's own flags.
    const accepted = component === "apiServer" ? issuersOf(config).slice(1) : [];
    const args = accepted.map((issuer) => `--service-account-issuer=${issuer}`);
    const spec = {
        containers: [
            {
                name,
                startupProbe: STARTUP_PROBE,
                ...(path !== undefined && { volumeMounts }),
                ...(args.length > 0 && { args }),
            },
        ],
        ...(path !== undefined && { volumes: [{ name: "extra", hostPath: { path, type: "Directory" } }] }),
        ...(component === "apiServer" && {
            terminationGracePeriodSeconds: config.apiServer.terminationGracePeriod.wholeSeconds,
        }),
    };
    return { path: `${PATCHES_DIRECTORY}/${name}0+strategic.yaml`, mode: "0600", content: stringify({ spec }) };
}
