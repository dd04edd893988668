import type { types } from "@pulumi/kubernetes";
import { z } from "zod";
import type { Duration } from "../../model/duration";
import { argumentSchema, httpPathSchema } from "../../model/fields";
import { type Rule, problemIf } from "../../model/rules";
import { portName, portNumber, wholeNumber, secondsSchema } from "./fields";

const NO_READINESS =
    "is missing; without a readiness path, requests go to pods that cannot serve them; set path, or one of " +
    "httpGet, grpc, exec and tcpSocket";

const port = z.union([portName, portNumber], { error: "is not a port; write its name, such as http, or its number" });

/** Kubernetes' kinds of probes, whose `port` is optional here. */
const handlerFields = {
    /** Name or number of the port; defaults to the first of `ports`. */
    port: port.optional(),
    /** Kubernetes' HTTP check, for a scheme or headers; instead of `path`. */
    httpGet: z
        .strictObject({
            path: httpPathSchema.optional(),
            port: port.optional(),
            host: z.string().optional(),
            scheme: z.enum(["HTTP", "HTTPS"]).optional(),
            httpHeaders: z.array(z.strictObject({ name: z.string(), value: z.string() })).optional(),
        })
        .optional(),
    /** Kubernetes' gRPC health check; instead of `path`. */
    grpc: z.strictObject({ port: port.optional(), service: z.string().optional() }).optional(),
    /** A command in the container that must exit with 0; instead of `path`. */
    exec: z.strictObject({ command: z.array(argumentSchema).min(1) }).optional(),
    /** A TCP connection; instead of `path`. */
    tcpSocket: z.strictObject({ port: port.optional(), host: z.string().optional() }).optional(),
};
const HANDLERS = ["path", "httpGet", "grpc", "exec", "tcpSocket"] as const;

const readinessSchema = z.strictObject({
    /** HTTP path that returns 2xx while the pod can serve. It may check the pod's dependencies. */
    path: httpPathSchema.optional(),
    ...handlerFields,
    /** Interval between probes; defaults to 2 s. */
    period: secondsSchema.prefault("2s"),
    /** Timeout of a probe; defaults to 1 s. */
    timeout: secondsSchema.prefault("1s"),
    /** Consecutive failures before the pod is removed from the Service; defaults to 2. */
    failures: wholeNumber(1).default(2),
});

const livenessSchema = z
    .strictObject({
        /**
         * HTTP path that returns 2xx unless the container needs a restart. It must not check the pod's dependencies.
         * By default, the probe is a TCP connection: the readiness path would restart every pod while a database is
         * down.
         */
        path: httpPathSchema.optional(),
        ...handlerFields,
        /** Interval between probes, longer than that of the readiness probe; defaults to 10 s. */
        period: secondsSchema.prefault("10s"),
        /** Timeout of a probe, also at startup; defaults to 5 s. */
        timeout: secondsSchema.prefault("5s"),
        /**
         * Consecutive failures before a restart; defaults to 6. They must take longer than the readiness probe's
         * failures.
         */
        failures: wholeNumber(1).default(6),
    })
    .prefault({});

const startupSchema = z
    .strictObject({
        /** How long a container may take to pass its liveness check for the first time. */
        limit: secondsSchema.prefault("60s"),
        /** Interval between probes; defaults to 1 s. */
        period: secondsSchema.prefault("1s"),
    })
    .prefault({});

/** A container's readiness, liveness and startup probes. */
export const probesSchema = z
    .strictObject({
        /** Readiness probe; required with `ports`. The Service sends requests only to pods that pass it. */
        readiness: readinessSchema.optional(),
        /**
         * Liveness probe, which decides whether a container is restarted. By default, the first port must accept
         * connections; a worker has none.
         */
        liveness: livenessSchema,
        /** Startup probe. It runs the liveness check, and delays the other two probes until it passes. */
        startup: startupSchema,
    })
    .prefault({});
export type Probes = z.output<typeof probesSchema>;

/** A failing pod must leave the Service well before it is restarted. */
export const livenessOutlastsReadiness: Rule<{ readonly probes: Probes }> = ({ probes: { readiness, liveness } }) => {
    if (readiness === undefined) return [];
    const [patience, limit] = [liveness, readiness].map(({ period, failures }) => period.times(failures)) as [
        Duration,
        Duration,
    ];
    return [
        ...problemIf(
            !liveness.period.isLongerThan(readiness.period),
            "probes.liveness.period",
            `${liveness.period} is not longer than the readiness period of ${readiness.period}; increase it`,
        ),
        ...problemIf(
            !patience.isLongerThan(limit),
            "probes.liveness.failures",
            `restarts a container after ${patience}, but the readiness probe removes it from the Service ` +
                `only after ${limit}; increase failures`,
        ),
    ];
};

type Check = NonNullable<Probes["readiness"]>;

/** The ports that probes can use. */
interface Probeable {
    readonly names: readonly string[];
    /** Whether the pods have a Service. */
    readonly serves: boolean;
    /** The default port. */
    readonly first: string | undefined;
}

/** Pods that serve need a readiness probe. Each probe is of one kind, and uses a port that the pod has. */
export function probeProblems({ readiness, liveness }: Probes, ports: Probeable) {
    return [
        ...problemIf(readiness === undefined && ports.serves, "probes.readiness", NO_READINESS),
        ...problemIf(readiness !== undefined && kindsOf(readiness).length === 0, "probes.readiness.path", NO_READINESS),
        ...(readiness === undefined ? [] : checkProblems("probes.readiness", readiness, ports)),
        ...checkProblems("probes.liveness", liveness, ports),
    ];
}

function checkProblems(path: string, check: Check, { names, first }: Probeable) {
    const kinds = kindsOf(check);
    const given = portOf(check);
    const choice = names.length > 0 ? `one of ${names.join(", ")}, or a number` : "its number";
    return [
        ...problemIf(kinds.length > 1, path, `has ${kinds.join(" and ")}; keep one`),
        ...problemIf(
            typeof given === "string" && !names.includes(given),
            `${path}.port`,
            `"${given}" is not one of the ports; write ${choice}`,
        ),
        ...problemIf(
            kinds.some((kind) => kind !== "exec") && (given ?? first) === undefined,
            `${path}.port`,
            `is missing; write ${choice}, or add a TCP port that the application serves to ports`,
        ),
    ];
}

function kindsOf(check: Check): string[] {
    return HANDLERS.filter((kind) => check[kind] !== undefined);
}

function portOf(check: Check): string | number | undefined {
    return (check.httpGet ?? check.grpc ?? check.tcpSocket)?.port ?? check.port;
}

/** The named ports that the container declares, and those of the Service, which a sidecar may declare instead. */
type NamedPorts = Readonly<
    Record<"declared" | "served", readonly { readonly name?: string | undefined; readonly containerPort: number }[]>
>;

/**
 * A container's three probes. The startup probe runs the liveness check, and delays the other two until it passes. A
 * probe without anything to check is undefined.
 * @param defaultPort the name or number of the port for probes that specify none
 */
export function containerProbes(
    { readiness, liveness, startup }: Probes,
    defaultPort: string | number | undefined,
    ports: NamedPorts = { declared: [], served: [] },
) {
    const alive = handler(liveness, defaultPort, ports);
    return {
        startupProbe: alive && {
            ...alive,
            periodSeconds: startup.period.wholeSeconds,
            timeoutSeconds: liveness.timeout.wholeSeconds,
            failureThreshold: Math.ceil(startup.limit.milliseconds / startup.period.milliseconds),
        },
        readinessProbe: readiness && { ...handler(readiness, defaultPort, ports), ...pace(readiness) },
        livenessProbe: alive && { ...alive, ...pace(liveness) },
    } as Pick<types.input.core.v1.Container, "startupProbe" | "readinessProbe" | "livenessProbe">;
}

function handler(check: Check, defaultPort: string | number | undefined, { declared, served }: NamedPorts) {
    const { path, httpGet, grpc, exec, tcpSocket } = check;
    if (exec !== undefined) return { exec };
    const given = portOf(check) ?? defaultPort;
    if (given === undefined) return undefined;
    // The kubelet looks a name up only in the probed container, and never for gRPC.
    const number = [...declared, ...served].find(({ name }) => name === given)?.containerPort ?? given;
    const target = declared.some(({ name }) => name === given) ? given : number;
    if (grpc !== undefined) return { grpc: { ...grpc, port: number } };
    if (path !== undefined) return { httpGet: { path, port: target } };
    return httpGet ? { httpGet: { ...httpGet, port: target } } : { tcpSocket: { ...tcpSocket, port: target } };
}

function pace({ period, timeout, failures }: Check) {
    return {
        periodSeconds: period.wholeSeconds,
        timeoutSeconds: timeout.wholeSeconds,
        failureThreshold: failures,
    };
}
