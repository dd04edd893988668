import type { ClusterInventory } from "../../../model/inventory";
import { errorLine } from "../../base/errors";
import type { ClusterPorts } from "../../ports/clusterPorts";

const INTERVAL_MILLISECONDS = 2000;

/** The entries of `healthChecks` that query Alertmanager. */
export function alertGates({ healthChecks = [] }: ClusterInventory): NonNullable<ClusterInventory["healthChecks"]> {
    return healthChecks.filter(({ alertmanager, enabled }) => alertmanager !== undefined && enabled !== false);
}

/** Collects the alerts that start to fire after its first reading. Alerts with different labels are different alerts. */
export class AlertWatch {
    /** Why the last reading has failed; empty if it has not. */
    error = "";
    /** By labels, the names of the new alerts. */
    private readonly fired = new Map<string, string>();
    /** The alerts of the last reading; undefined before the first one. */
    private firing: ReadonlySet<string> | undefined;
    private reading: Promise<void> | undefined;
    private readAt = -Infinity;

    constructor(
        private readonly inventory: ClusterInventory,
        private readonly ports: Pick<ClusterPorts, "health" | "clock">,
    ) {}

    /** The names of the new alerts, sorted. */
    get names(): string[] {
        return [...new Set(this.fired.values())].sort();
    }

    /** Whether a new alert was still firing at the last reading. */
    get isFiring(): boolean {
        return [...this.fired.keys()].some((key) => this.firing?.has(key));
    }

    /** Starts a reading if one is due, and does not wait for it: the fault may make it hang. */
    poll(): void {
        if (this.ports.clock.monotonic() - this.readAt >= INTERVAL_MILLISECONDS) void this.read();
    }

    /** Never throws. Joins a reading that is in progress. */
    read(): Promise<void> {
        this.reading ??= this.query().finally(() => (this.reading = undefined));
        return this.reading;
    }

    private async query(): Promise<void> {
        this.readAt = this.ports.clock.monotonic();
        try {
            const found = await Promise.all(alertGates(this.inventory).map((gate) => this.ports.health.blockers(gate)));
            const firing = new Map(
                found
                    .flat()
                    .map(({ name, labels = {} }) => [
                        JSON.stringify(Object.entries(labels).sort()),
                        labels["alertname"] ?? name,
                    ]),
            );
            for (const [key, name] of firing) if (this.firing?.has(key) === false) this.fired.set(key, name);
            [this.firing, this.error] = [new Set(firing.keys()), ""];
        } catch (error) {
            this.error = `Alertmanager could not be queried (${errorLine(error)})`;
        }
    }
}
