import { profiles } from "../../../lab/profiles";
import { shutdownCases } from "../cluster/poweredOff";
import { HOSTS } from "../cluster/traces";
import { describeProfile, suiteCluster } from "../clusterLab";
import { Operator } from "../existing/operator";

describeProfile("default", 20 * 60_000, () => shutdownCases({ lab: suiteCluster(), machines: HOSTS }));

describeProfile("kubeadm", 20 * 60_000, () => {
    const lab = suiteCluster("--profile", "kubeadm");
    let operator: Operator;
    before(async () => {
        operator = new Operator(lab);
        await operator.discover();
    });
    after(() => operator?.remove());

    shutdownCases({ lab, machines: profiles.kubeadm.hosts, operator: () => operator });
});
