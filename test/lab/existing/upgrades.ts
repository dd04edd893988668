import type { ReleaseName } from "../../../lab/artifacts/labReleases";
import { prepareLab } from "../../../lab/prepare";
import { ensurePrograms } from "../../../lab/programs";
import { Progress } from "../../../lab/progress";
import { type ClusterLab, describeProfile, orSkip, suiteCluster } from "../clusterLab";
import { onEach } from "./hosts";
import { Operator } from "./operator";

/** A suite on a kubeadm cluster of this release, whose hosts have the packages and images of the following ones. */
export function describeUpgrade(
    profile: "kubeadm" | "single",
    release: ReleaseName,
    cases: (lab: ClusterLab, operator: () => Operator) => void,
): void {
    describeProfile(profile, 30 * 60_000, () => {
        let operator: Operator;
        before(async function () {
            await orSkip(this);
            // The lab's network namespace cannot download anything.
            await ensurePrograms(["age"], new Progress());
            await prepareLab(new Progress(), release);
        });
        const lab = suiteCluster("--profile", profile, "--release", release);
        before(() => void (operator = new Operator(lab, profile)));
        after(() => operator?.remove());
        cases(lab, () => operator);
    });
}

/** Runs a script on the hosts before the work, and another one after it. */
export async function withFault(
    lab: ClusterLab,
    hosts: readonly string[],
    [plant, repair]: readonly [string, string],
    work: () => Promise<void>,
): Promise<void> {
    await onEach(lab, hosts, plant);
    try {
        await work();
    } finally {
        await onEach(lab, hosts, repair);
    }
}

/** A fault for {@link withFault}: the API server's image has the scheduler instead, so its container cannot start. */
export function brokenApiServer(version: string): [plant: string, repair: string] {
    const images = "ctr -n k8s.io images";
    const [api, other] = ["kube-apiserver", "kube-scheduler"].map((name) => `registry.k8s.io/${name}:v${version}`);
    return [
        `${images} tag ${api} lab.test/saved:1 && ${images} tag --force ${other} ${api}`,
        `${images} tag --force lab.test/saved:1 ${api} && ${images} rm lab.test/saved:1`,
    ];
}
