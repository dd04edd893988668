/** Whether a container port of this name serves clients. A failed scrape of a metrics port is simply repeated. */
export function isServingPort(name: string | undefined): boolean {
    return !/metrics|prometheus/.test(name ?? "");
}

/** Whether an init container with this `restartPolicy` runs as long as its pod (KEP-753). */
export function isSidecarPolicy(restartPolicy: unknown): boolean {
    return restartPolicy === "Always";
}
