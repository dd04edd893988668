import { fork } from "node:child_process";
import path from "node:path";
import { LabError } from "../../lab/errors";
import type { ApiChild } from "./apiChild";
import type { Cost, Time } from "./measure";

/**
 * One plan of all hosts in a process that has made none before, as every user gets it: a second one in the same process costs
 * half as much, because its code is compiled by then.
 * @throws LabError when the process ends without a plan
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
