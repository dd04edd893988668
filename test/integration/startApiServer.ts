import path from "node:path";
import { ensureArtifact } from "../../lab/artifacts/artifact";
import { clusterArtifacts } from "../../lab/artifacts/catalogue";
import { Progress } from "../../lab/progress";
import { KubeApiServer } from "../contract/maintenance/kubeApiServer";
import { etcdTools } from "../contract/steps/etcdTools";

/** Starts the lab's kube-apiserver and etcd on loopback. @param options as for `KubeApiServer.start` */
export async function startApiServer(...options) {
    const kubernetes = clusterArtifacts.find(({ name }) => name === "kubernetes");
    const apiServer = path.join(await ensureArtifact(kubernetes, new Progress()), "kube-apiserver");
    return KubeApiServer.start({ etcd: (await etcdTools()).get("etcd"), apiServer }, ...options);
}
