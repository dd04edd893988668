import { setTimeout as pause } from "node:timers/promises";
import { until } from "../../../lab/wait";
import { kubectlOk } from "../cluster/pods";
import type { ClusterLab } from "../clusterLab";
import { Api, type ApiObject } from "./api";
import { type CustomKind, definition } from "./objects";

const INTERVAL_MS = 1_000;

/** The input of one reconciliation. */
export interface Observed {
    readonly cordoned: readonly string[];
    /** In the operator's namespace. */
    readonly pods: readonly ApiObject[];
}

/** A controller that follows the rules of a real operator. */
export interface Operator {
    readonly namespace: string;
    readonly kinds: readonly CustomKind[];
    /** @returns whether its workload is healthy, and its status says so */
    reconcile(api: Api, observed: Observed): Promise<boolean>;
}

/** Runs operators in the test process. */
export class OperatorManager {
    private api: Api | undefined;
    private loop: Promise<void> | undefined;
    private isStopped = false;
    private problems: readonly string[] = [];

    constructor(
        private readonly lab: ClusterLab,
        private readonly operators: readonly Operator[],
    ) {}

    /** Creates their namespaces and CRDs, and waits until their workloads are healthy. */
    async start(): Promise<void> {
        this.api = await Api.open(this.lab);
        for (const object of this.installed()) await this.api.apply(object);
        this.loop = this.run(this.api);
        await this.healthy();
    }

    /** Waits for a reconciliation that finds every workload healthy. */
    async healthy(): Promise<void> {
        this.problems = ["not reconciled yet"];
        await until({
            what: "the operators' workloads to be healthy",
            deadlineMs: 120_000,
            observe: () => this.problems,
            satisfied: (problems) => problems.length === 0,
            describe: (problems) => problems.join("; "),
        });
    }

    /** Stops the operators and deletes everything that they have created. */
    async stop(): Promise<void> {
        this.isStopped = true;
        await this.loop;
        await this.api?.close();
        const names = this.installed().map(({ kind, metadata }) => `${kind}/${metadata.name}`);
        await kubectlOk(this.lab, "delete", ...names, "--ignore-not-found", "--timeout=120s");
    }

    private installed(): ApiObject[] {
        return this.operators.flatMap(({ namespace, kinds }) => [
            { apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } },
            ...kinds.map(definition),
        ]);
    }

    private async run(api: Api): Promise<void> {
        while (!this.isStopped) {
            this.problems = await this.reconcile(api).catch((error: unknown) => [String(error)]);
            await pause(INTERVAL_MS);
        }
    }

    private async reconcile(api: Api): Promise<string[]> {
        const nodes = await api.list("/api/v1/nodes?fieldSelector=spec.unschedulable=true");
        const cordoned = nodes.map(({ metadata }) => metadata.name);
        const problems: string[] = [];
        for (const operator of this.operators) {
            const pods = await api.list(`/api/v1/namespaces/${operator.namespace}/pods`);
            if (!(await operator.reconcile(api, { cordoned, pods })))
                problems.push(`${operator.namespace} is unhealthy`);
        }
        return problems;
    }
}
