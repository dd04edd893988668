import type { HaWorkloadArgs } from "../components/workload/workloadArgs";
import type { ApplicationConfig } from "../model/workloadsConfig";

/** Converts a configured application to the arguments of `HaWorkload`. */
export function applicationArgs(application: ApplicationConfig, className: string): HaWorkloadArgs {
    const { namespace, image, args, port, readinessPath, replicas, resources, user, host, tlsSecret } = application;
    return {
        namespace,
        image,
        args,
        replicas,
        ...(application.maxUnavailable !== undefined && { maxUnavailable: application.maxUnavailable }),
        ports: [{ name: "http", containerPort: port }],
        probes: { readiness: { path: readinessPath } },
        resources,
        ...(user !== undefined && { security: { user } }),
        ingress: { host, className, ...(tlsSecret !== undefined && { tlsSecret }) },
    };
}
