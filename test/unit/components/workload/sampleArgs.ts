import assert from "node:assert/strict";
import type { PlainIngressArgs } from "../../../../components/workload/ingressArgs";
import type { PlainStatefulArgs } from "../../../../components/workload/statefulArgs";
import type { PlainWorkloadArgs } from "../../../../components/workload/workloadArgs";
import type { PlainBackupsArgs } from "../../../../components/workload/veleroArgs";
import { ConfigError, type ConfigProblem } from "../../../../model/configError";

/** An untyped value, so that tests can set invalid arguments. */
// eslint-disable-next-line @typescript-eslint/no-explicit-any
export type Changeable = any;

const replicated = {
    namespace: "shop",
    image: "registry.example/shop:1.4.2",
    ports: [{ name: "http", containerPort: 8080 }],
    probes: { readiness: { path: "/ready" } },
    resources: { qos: "guaranteed", cpu: "100m", memory: "64Mi" },
} as const;

/** The minimal arguments of a web application. */
export function workloadArgs(): PlainWorkloadArgs {
    return structuredClone<Changeable>(replicated);
}

/** The minimal arguments of a database. */
export function statefulArgs(): PlainStatefulArgs {
    return structuredClone<Changeable>({
        ...replicated,
        volumes: [{ name: "data", mountPath: "/data", size: "1Gi" }],
    });
}

/** The minimal arguments of an ingress controller. */
export function ingressArgs(): PlainIngressArgs {
    return {
        image: "registry.example/proxy:2.0",
        ports: [{ name: "http", containerPort: 9090, hostPort: 80 }],
        health: { port: 9090, path: "/healthz" },
        rules: [{ apiGroups: ["networking.k8s.io"], resources: ["ingresses"], verbs: ["get", "list", "watch"] }],
        ingressClass: { name: "proxy", controller: "proxy.example/ingress" },
        resources: { qos: "burstable", requests: { cpu: "50m", memory: "64Mi" }, limits: { memory: "128Mi" } },
        drain: "10s",
    };
}

/** The minimal arguments of backups. */
export function backupsArgs(): PlainBackupsArgs {
    return {
        store: {
            endpoint: "https://s3.example.org",
            bucket: "cluster-snapshots",
            folder: "velero/prod",
            accessKeyId: "AKIAIOSFODNN7EXAMPLE",
            secretAccessKey: "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY",
        },
        secrets: "leftOut",
        volumes: false,
    };
}

/** Returns the validation errors of invalid arguments. Fails if there are none. */
export function problemsOf(parse: () => unknown): readonly ConfigProblem[] {
    try {
        parse();
    } catch (error) {
        assert.ok(error instanceof ConfigError, String(error));
        return error.problems;
    }
    return assert.fail("the arguments were accepted");
}

/** A refusal case: a change of valid arguments, the only key path that may be reported, and the reason. */
export type Refusal = readonly [behaviour: string, change: (args: Changeable) => void, path: string, message: RegExp];

/** Tests that good arguments are refused after each change, at exactly one key path, with the reason. */
export function refuses<T>(sample: () => T, parse: (args: T) => unknown, refusals: readonly Refusal[]): void {
    for (const [behaviour, change, path, message] of refusals) {
        it(behaviour, () => {
            const args = sample();
            change(args);
            const problems = problemsOf(() => parse(args));
            assert.deepEqual(
                problems.map((problem) => problem.path),
                [path],
                JSON.stringify(problems),
            );
            assert.match(problems[0]?.message ?? "", message);
        });
    }
}

/** Tests that good arguments are accepted after each change. */
export function accepts<T>(
    sample: () => T,
    parse: (args: T) => unknown,
    changes: Readonly<Record<string, (args: Changeable) => void>>,
): void {
    for (const [behaviour, change] of Object.entries(changes)) {
        it(behaviour, () => {
            const args = sample();
            change(args);
            parse(args);
        });
    }
}
