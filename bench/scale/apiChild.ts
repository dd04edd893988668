import { fork } from "node:child_process";
import path from "node:path";
import { LabError } from "../../lab/errors";
import type { ChildMessage, Traffic } from "./apiProcess";

/** The recorded cluster's API, in its own process so that its CPU time is not measured. */
export interface ApiChild {
    readonly kubeconfig: string;
    /** Its traffic since the last call. */
    traffic(): Promise<Traffic>;
    close(): void;
}

/**
 * @param deployments serve one namespace with this many, and not the large cluster
 * @throws LabError if the process exits before it serves
 */
export async function startApiChild(deployments?: number): Promise<ApiChild> {
    const child = fork(path.join(__dirname, "apiProcess.ts"), deployments === undefined ? [] : [String(deployments)]);
    const nextMessage = (): Promise<ChildMessage> =>
        new Promise((resolve, reject) => {
            const ended = (status: number | null) =>
                reject(new LabError(`the recorded API ended with status ${status}; expected it to serve`));
            child.once("exit", ended);
            child.once("message", (message) => {
                child.off("exit", ended);
                resolve(message as ChildMessage);
            });
        });
    const first = await nextMessage();
    if (!("kubeconfig" in first)) throw new LabError("the recorded API did not say how it is reached");
    return {
        kubeconfig: first.kubeconfig,
        async traffic() {
            const answer = nextMessage();
            child.send("traffic");
            return (await answer) as Traffic;
        },
        close: () => child.disconnect(),
    };
}
