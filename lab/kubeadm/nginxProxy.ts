import { symlink } from "node:fs/promises";
import path from "node:path";
import { type HostConfig, hostsWithRole } from "../../model/clusterConfig";
import { ensureDebianFiles } from "../artifacts/debian";
import { ensureImageArchive } from "../artifacts/imageArchive";
import { ensureLayer, ensureSkeletonLayer } from "../artifacts/imageLayers";
import { kubectl } from "../cluster/kubectl";
import { importImage } from "../hosts/upload";
import { run } from "../process";
import type { Progress } from "../progress";
import { onHost, putFile } from "./hostShell";
import { documents } from "./kubeadmConfig";
import type { Part } from "./part";

const IMAGE = {
    name: "nginx",
    reference: "lab.test/nginx:1",
    programs: {},
    entrypoint: ["nginx", "-e", "stderr", "-g", "daemon off;"],
};

const POD = {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: "nginx-proxy", namespace: "kube-system", labels: { "k8s-app": "kube-nginx" } },
    spec: {
        hostNetwork: true,
        priorityClassName: "system-node-critical",
        containers: [
            { name: "nginx-proxy", image: IMAGE.reference, volumeMounts: [{ name: "etc", mountPath: "/etc/nginx" }] },
        ],
        volumes: [{ name: "etc", hostPath: { path: "/etc/nginx" } }],
    },
};

/** Kubespray's default endpoint: kubelet and kube-proxy reach the API on localhost, where a worker has nginx in a static pod. */
export const nginxOnWorkers: Part = {
    download: ensureNginxImage,

    async afterJoin({ config, progress }) {
        const archive = await ensureNginxImage(progress);
        const script = [
            putFile("/etc/nginx/nginx.conf", renderNginx(hostsWithRole(config, "control-plane"))),
            putFile("/etc/kubernetes/manifests/nginx-proxy.yml", documents(POD)),
            "sed -i 's|server: .*|server: https://localhost:6443|' /etc/kubernetes/kubelet.conf",
            "systemctl restart kubelet",
        ].join("\n");
        await Promise.all(
            hostsWithRole(config, "worker").map(async (host) => {
                await importImage(host, archive);
                await onHost(host, script);
            }),
        );
        const system = "--namespace=kube-system";
        const settings = await kubectl([system, "get", "configmap/kube-proxy", "--output=yaml"]);
        const input = settings.replace(/server: \S+/, "server: https://127.0.0.1:6443");
        await kubectl(["replace", "--filename=-"], { input });
        await kubectl([system, "delete", "pods", "--selector=k8s-app=kube-proxy", "--timeout=120s"]);
    },
};

/** With Kubespray's balancing method and timeouts. */
function renderNginx(controlPlanes: readonly HostConfig[]): string {
    return `load_module /usr/lib/nginx/modules/ngx_stream_module.so;
error_log stderr notice;
pid /tmp/nginx.pid;
events {}
stream {
    upstream kube_apiserver {
        least_conn;
${controlPlanes.map(({ address }) => `        server ${address}:6443;`).join("\n")}
    }
    server {
        listen 127.0.0.1:6443;
        proxy_pass kube_apiserver;
        proxy_connect_timeout 1s;
        proxy_timeout 10m;
    }
}`;
}

async function ensureNginxImage(progress: Progress): Promise<string> {
    const packages = await ensureDebianFiles("nginx-stream", ["libnginx-mod-stream"], progress);
    const layer = await ensureLayer("nginx-stream", [packages], async (stage) => {
        await run("cp", ["--archive", "--link", path.join(packages, "usr"), stage]);
        for (const link of ["lib", "lib64"]) await symlink(`usr/${link}`, path.join(stage, link));
    });
    return ensureImageArchive(IMAGE, [await ensureSkeletonLayer(), layer]);
}
