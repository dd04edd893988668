import type { types } from "@pulumi/kubernetes";
import { z } from "zod";
import type { Duration } from "../../model/duration";
import { httpPathSchema } from "../../model/fields";
import { requiredBecause, portName, secondsWithDefault, wholeNumber } from "./fields";
import { type Rule, problemIf } from "./rules";

const NO_READINESS =
    "without a readiness path, requests go to pods that cannot serve them; set the path of the readiness check";

const readinessSchema = z.strictObject(
    {
        /** HTTP path that returns 2xx while the pod can serve. It may check the pod's dependencies. */
        path: z.string({ error: requiredBecause(NO_READINESS) }).pipe(httpPathSchema),
        /** Name of the port; defaults to the first of `ports`. */
        port: portName.optional(),
        /** Interval between probes; defaults to 2 s. */
        period: secondsWithDefault("2s"),
        /** Timeout of a probe; defaults to 1 s. */
        timeout: secondsWithDefault("1s"),
        /** Consecutive failures before the pod is removed from the Service; defaults to 2. */
        failures: wholeNumber(1).default(2),
    },
    { error: requiredBecause(NO_READINESS) },
);

const livenessSchema = z
    .strictObject({
        /**
         * HTTP path that returns 2xx unless the container needs a restart. It must not check the pod's dependencies.
         * If omitted, the probe is a TCP connection: the readiness path would restart every pod while a database is
         * down.
         */
        path: httpPathSchema.optional(),
        /** Name of the port; defaults to the first of `ports`. */
        port: portName.optional(),
        /** Interval between probes, longer than that of the readiness probe; defaults to 10 s. */
        period: secondsWithDefault("10s"),
        /** Timeout of a probe, also at startup; defaults to 5 s. */
        timeout: secondsWithDefault("5s"),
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
        limit: secondsWithDefault("60s"),
        /** Interval between probes; defaults to 1 s. */
        period: secondsWithDefault("1s"),
    })
    .prefault({});

/** A container's readiness, liveness and startup probes. */
export const probesSchema = z.strictObject(
    {
        /** Readiness probe. The Service sends requests only to pods that pass it. */
        readiness: readinessSchema,
        /**
         * Liveness probe, which decides whether a container is restarted. By default, the first port must accept
         * connections.
         */
        liveness: livenessSchema,
        /** Startup probe. It runs the liveness check, and delays the other two probes until it passes. */
        startup: startupSchema,
    },
    { error: requiredBecause(NO_READINESS) },
);
export type Probes = z.output<typeof probesSchema>;

/** A failing pod must leave the Service well before it is restarted. */
export const livenessOutlastsReadiness: Rule<{ readonly probes: Probes }> = ({ probes: { readiness, liveness } }) => {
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

/** Probes may name only ports that the container has. */
export const probedPortsExist: Rule<{
    readonly probes: Probes;
    readonly ports: readonly { readonly name: string }[];
}> = ({ probes, ports }) => {
    const names = ports.map(({ name }) => name);
    return (["readiness", "liveness"] as const).flatMap((kind) => {
        const { port } = probes[kind];
        return problemIf(
            port !== undefined && !names.includes(port),
            `probes.${kind}.port`,
            `"${port}" is not one of the ports; write one of ${names.join(", ")}`,
        );
    });
};

/**
 * A container's three probes. The startup probe runs the liveness check, and delays the other two until it passes.
 * @param defaultPort the name or number of the port for probes that specify none
 */
export function containerProbes({ readiness, liveness, startup }: Probes, defaultPort: string | number) {
    const alive = handler(liveness, defaultPort);
    return {
        startupProbe: {
            ...alive,
            periodSeconds: startup.period.wholeSeconds,
            timeoutSeconds: liveness.timeout.wholeSeconds,
            failureThreshold: Math.ceil(startup.limit.milliseconds / startup.period.milliseconds),
        },
        readinessProbe: { ...handler(readiness, defaultPort), ...pace(readiness) },
        livenessProbe: { ...alive, ...pace(liveness) },
    } satisfies Partial<types.input.core.v1.Container>;
}

interface Check {
    readonly path?: string | undefined;
    readonly port?: string | undefined;
    readonly period: Duration;
    readonly timeout: Duration;
    readonly failures: number;
}

function handler({ path, port }: Check, defaultPort: string | number) {
    const target = port ?? defaultPort;
    return path === undefined ? { tcpSocket: { port: target } } : { httpGet: { path, port: target } };
}

function pace({ period, timeout, failures }: Check) {
    return {
        periodSeconds: period.wholeSeconds,
        timeoutSeconds: timeout.wholeSeconds,
        failureThreshold: failures,
    };
}
