import { releaseVersions } from "../../lab/artifacts/labReleases";
import { hasCluster } from "../../lab/cluster/quorate";
import { down } from "../../lab/commands/down";
import { LabError } from "../../lab/errors";
import { Progress } from "../../lab/progress";
import { ClusterLab, createCluster } from "../../test/lab/clusterLab";
import { closeGaps } from "../../test/lab/existing/hosts";
import { Operator } from "../../test/lab/existing/operator";
import { APPLICATION, PATIENT, probeDuring, ROUTE } from "../../test/lab/probing";
import { requestsOf } from "../reboot/figures";
import type { BenchOptions } from "./benchmark";
import { followDocumentedProcedure } from "./documentedProcedure";
import { type Figures, METHODS } from "./report";

type Method = (operator: Operator, stop: AbortSignal) => Promise<unknown>;

const VERSION = `v${releaseVersions("current").kubernetes}`;

/** The two compared methods. Both include the downloads, and neither takes a snapshot. */
const WORK: Readonly<Record<"upgrade" | "kubeadm", Method>> = {
    upgrade: (operator) =>
        operator.succeeds("upgrade", "--kubernetes", VERSION, "--no-snapshot", "--no-probe", ...ROUTE),
    kubeadm: ({ lab }, stop) => followDocumentedProcedure(lab, stop),
};

/** Measures each method on a new `kubeadm` lab with its availability gaps closed. @throws LabError if a lab is up */
export async function measureExisting({ rounds, methods, stop, measured }: BenchOptions): Promise<void> {
    if (hasCluster()) throw new LabError("a lab is up; remove it first: npm run lab -- down");
    const progress = new Progress();
    for (let round = 0; round < rounds; round++) {
        for (const name of methods.filter((each) => each !== "reboot")) {
            stop.throwIfAborted();
            const title = `round ${round + 1} of ${rounds}, ${METHODS[name]}`;
            measured(round, name, await progress.during(title, () => onNewLab(WORK[name], stop)));
        }
    }
}

async function onNewLab(method: Method, stop: AbortSignal): Promise<Figures> {
    const lab = new ClusterLab(true);
    let operator: Operator | undefined;
    try {
        await createCluster(lab, "--profile", "kubeadm", "--release", "older");
        operator = new Operator(lab);
        await closeGaps(operator);
        return await underLoad(operator, method, stop);
    } finally {
        operator?.remove();
        await down();
    }
}

async function underLoad(operator: Operator, method: Method, stop: AbortSignal): Promise<Figures> {
    let seconds = 0;
    const timed = async (): Promise<void> => {
        const start = Date.now();
        await method(operator, stop);
        seconds = (Date.now() - start) / 1000;
    };
    const { report } = await probeDuring(operator, "upgrade", timed, [...APPLICATION, ...PATIENT]);
    return { ingress: requestsOf(report, "ingress"), api: requestsOf(report, "api"), seconds, invalid: report.invalid };
}
