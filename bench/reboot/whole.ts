import type { V1Deployment } from "@kubernetes/client-node";
import { isHealthy } from "../../lab/cluster/health";
import type { Application } from "../../lab/cluster/ordinaryApplication";
import { LabError } from "../../lab/errors";
import { readJson } from "../../maintenance/adapters/kubernetes/client/apiRequests";
import type { NodeView } from "../../maintenance/ports/nodes";
import { exchange } from "../../maintenance/probe/httpExchange";
import { errorLine } from "../../maintenance/base/errors";
import type { Clock } from "../../maintenance/base/clock";
import { DeadlineError, until } from "../../maintenance/base/until";
import { Duration } from "../../model/duration";
import type { LabCluster } from "./labCluster";
import { quorate } from "./quorateProgram";

const DEADLINE = Duration.parse("10m");
/** Each status check is a separate process, which takes CPU time from the lab. */
const POLL_INTERVAL = Duration.seconds(5);
const REQUIRED_RESPONSES = 10;
const ANSWER_MILLISECONDS = 2000;

/** Waits until every node is Ready and uncordoned. @throws LabError after 10 minutes, saying which is not */
export function awaitNodes({ ports }: LabCluster, clock: Clock): Promise<void> {
    return awaitNothingMissing("every node to be Ready and uncordoned", clock, async () =>
        (await ports.nodes.list()).flatMap(missingOfNode),
    );
}

/** Waits until the application has all its pods and answers through the endpoint, several times in a row. */
export function awaitApplication(cluster: LabCluster, application: Application, clock: Clock): Promise<void> {
    const { namespace, name } = application;
    return awaitNothingMissing(`application ${name} to answer`, clock, async () => {
        const missing = missingOfDeployment(
            await readJson<V1Deployment>(cluster.api, `/apis/apps/v1/namespaces/${namespace}/deployments/${name}`),
        );
        return missing.length > 0 ? missing : badAnswers(cluster.inventory.endpoint.address, application);
    });
}

/** Waits until `quorate status` finds no problem. */
export function awaitHealthy(clock: Clock): Promise<void> {
    const poll = async () => {
        const { status, stdout, stderr } = await quorate("status", []);
        return isHealthy({ status, stdout }) ? [] : [`it ends with status ${status}:\n${stdout || stderr}`];
    };
    return awaitNothingMissing("quorate status to be healthy", clock, poll, POLL_INTERVAL);
}

/** What a node lacks; empty if it is ready. */
export function missingOfNode({ name, ready, notReadyReason, cordoned }: NodeView): string[] {
    return [
        ...(ready ? [] : [`${name} is not Ready: ${notReadyReason}`]),
        ...(cordoned ? [`${name} is cordoned`] : []),
    ];
}

/** What a Deployment lacks; empty if it is ready. */
export function missingOfDeployment({ metadata, spec, status }: V1Deployment): string[] {
    const wanted = spec?.replicas ?? 1;
    const seen = (status?.observedGeneration ?? 0) >= (metadata?.generation ?? 0);
    const available = seen ? (status?.availableReplicas ?? 0) : 0;
    return available >= wanted ? [] : [`${metadata?.name} has ${available} of ${wanted} pods available`];
}

async function badAnswers(address: string, { host }: Application): Promise<string[]> {
    const question = { secure: false, host: address, port: 80, path: "/hostname", headers: { host } };
    for (let answer = 1; answer <= REQUIRED_RESPONSES; answer++) {
        const request = { ...question, method: "GET" } as const;
        const { status, detail } = await exchange(request, false, ANSWER_MILLISECONDS);
        if (status !== 200) return [`http://${host}/hostname answers ${status ?? detail}; expected 200`];
    }
    return [];
}

async function awaitNothingMissing(
    what: string,
    clock: Clock,
    missing: () => Promise<string[]>,
    interval?: Duration,
): Promise<void> {
    try {
        await until({
            what,
            deadline: DEADLINE,
            ...(interval && { interval }),
            clock,
            observe: () => missing().catch((error: unknown) => [errorLine(error)]),
            satisfied: (found) => found.length === 0,
            describe: (found) => found.join("; "),
        });
    } catch (error) {
        throw error instanceof DeadlineError ? new LabError(error.message) : error;
    }
}
