import { fork } from "node:child_process";
import path from "node:path";
import { LabError } from "../../lab/errors";
import type { ApiChild } from "./apiChild";
import type { Cost, Time } from "./measure";

/**
 * The cost of planning all hosts in a fresh process, as users get it. A second plan costs half as much, because the
 * code is compiled by then.
 * @throws LabError if the process exits without a plan
 */
export async function firstPlanCost(api: ApiChild): Promise<Cost> {
    await api.traffic();
    const child = fork(path.join(__dirname, "planProcess.ts"));
    child.send(api.kubeconfig);
    const time = await new Promise<Time>((resolve, reject) => {
        child.once("message", resolve);
        child.once("close", (status) =>
            reject(new LabError(`the plan ended with status ${status}; expected its cost`)),
        );
    });
    child.disconnect();
    return { ...time, ...(await api.traffic()) };
}
