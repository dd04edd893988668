const MONITORING_PORT =
    /metrics|prometheus|(?:^|-)(?:exporter|telemetry|monitoring|health(?:z|check)?|probes?|live(?:z|ness)|readyz?|readiness|pprof)(?:-|$)/;

/** Whether a port of this name serves clients. A failed scrape or health check is simply repeated. */
export function isServingPort(name: string | undefined): boolean {
    return !MONITORING_PORT.test(name ?? "");
}

/** Whether an init container with this `restartPolicy` runs as long as its pod (KEP-753). */
export function isSidecarPolicy(restartPolicy: unknown): boolean {
    return restartPolicy === "Always";
}
