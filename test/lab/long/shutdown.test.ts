import assert from "node:assert/strict";
import { profiles } from "../../../lab/profiles";
import { Progress } from "../../../lab/progress";
import { database } from "../../../lab/stateful/objects";
import { ensureStatefulSoftware } from "../../../lab/stateful/software";
import { TYPESCRIPT } from "../../runner/typescript";
import { BackgroundProcess } from "../cluster/backgroundProcess";
import { kubectlOk } from "../cluster/pods";
import { shutdownCases } from "../cluster/poweredOff";
import { HOSTS } from "../cluster/traces";
import { describeProfile, orSkip, suiteCluster, untilPrinted } from "../clusterLab";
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

describeProfile("stateful", 30 * 60_000, () => {
    before(async function () {
        await orSkip(this);
        // The lab's network namespace cannot download anything.
        await ensureStatefulSoftware(new Progress());
    });
    const lab = suiteCluster("--profile", "stateful");
    const pending = ["get", "pods", `--namespace=${database.namespace}`, "--field-selector=spec.nodeName="];
    shutdownCases({
        lab,
        machines: HOSTS,
        around: losesNothing,
        hasSlowBoot: false,
        // The broken workloads, and the instance whose volume is on a fenced worker.
        faults: /crash-loop|never-ready|database\/db-\d is not scheduled|\bdb has 2 of 3 pods ready/,
        afterFence: () => untilPrinted("a Pending instance", 300_000, () => lab.kubectl(...pending), /^db-\d/m),
    });

    async function losesNothing(cycle: () => Promise<void>): Promise<void> {
        const writer = new BackgroundProcess(lab.startProgram("node", ...TYPESCRIPT, "test/lab/cluster/rowWriter.ts"));
        await writer.untilOutput(/^writing$/m);
        await cycle().finally(() => writer.signal("SIGTERM"));
        assert.equal(await writer.ended, 0, writer.output);
        assert.match(writer.output, /^\d{2,} acknowledged, 0 lost$/m);
        const instances = [`--namespace=${database.namespace}`, `--selector=cnpg.io/cluster=${database.name}`];
        const logs = await kubectlOk(lab, "logs", ...instances, "--container=postgres", "--tail=-1");
        assert.ok(logs.match(/database system was shut down/g)?.length >= database.instances, logs);
        assert.doesNotMatch(logs, /database system was interrupted|not properly shut down/);
    }
});
