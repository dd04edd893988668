import { parse } from "yaml";
import { ordinaryObjects } from "../../../lab/cluster/ordinaryApplication";
import { WEB_NODE_PORT } from "../../../lab/kubeadm/application";
import { applyObjects, kubectlOk } from "../cluster/pods";
import { HOSTS } from "../cluster/traces";
import { describeProfile, suiteCluster } from "../clusterLab";
import { timerCases } from "../defaults/cases";
import { newClusterCases } from "../defaults/newCluster";
import { closeGaps, HOSTS as KUBEADM_HOSTS } from "../existing/hosts";
import { Operator } from "../existing/operator";
import { ensureTraefikImage, traefikObjects } from "../existing/traefik";
import { applied } from "../preparedCluster";

describeProfile("default", 20 * 60_000, () => {
    const lab = suiteCluster();

    timerCases({
        lab,
        hosts: HOSTS,
        nodeOf: (host) => host,
        start: (...words) => lab.startQuorate(...words),
        async paste(lines) {
            lab.configure((cluster) => ({ ...cluster, ...parse(lines) }));
            await applied(lab);
        },
    });
});

describeProfile("kubeadm", 20 * 60_000, () => {
    let traefikImage: string;
    before(async () => (traefikImage = await ensureTraefikImage()));
    const lab = suiteCluster("--profile", "kubeadm");
    let operator: Operator;

    // Traefik takes the NodePort to which HAProxy sends every unknown host name, and `web` answers its health checks.
    before(async () => {
        for (const host of ["w1", "w2"]) await lab.importImage(host, traefikImage);
        const [, , service, ingress] = ordinaryObjects({ namespace: "default", name: "web", host: "" });
        service.spec.ports[0].targetPort = 8080;
        await kubectlOk(lab, "delete", "service/web");
        await applyObjects(lab, [service, ingress, ...traefikObjects("default", WEB_NODE_PORT)]);
        await kubectlOk(lab, "rollout", "status", "deployment/traefik", "--timeout=180s");
        operator = new Operator(lab);
        await closeGaps(operator);
    });
    after(() => operator?.remove());

    timerCases({
        lab,
        hosts: KUBEADM_HOSTS,
        nodeOf: (host) => `${host}.lab.test`,
        start: (...words) => operator.startQuorate(...words),
        paste: async (lines) => void (operator.clusterFile += lines),
    });
});

describe("init: a cluster from quorate init", function () {
    this.timeout(20 * 60_000);
    newClusterCases();
});
