import { workloadObjects } from "../../../../components/workload/workloadObjects";
import { parseWorkload } from "./parsed";
import { type Changeable, workloadArgs } from "./sampleArgs";

type Change = (args: Changeable) => void;

/** Renders the sample workload's Kubernetes objects, after a change to its arguments. */
export function objects(change: Change = () => undefined): Changeable {
    const args = workloadArgs();
    change(args);
    return workloadObjects(parseWorkload("shop", args));
}

/** The rendered pod spec. */
export const pod = (change?: Change): Changeable => objects(change).deployment.spec.template.spec;

/** The pod's only container. */
export const container = (change?: Change): Changeable => pod(change).containers[0];
