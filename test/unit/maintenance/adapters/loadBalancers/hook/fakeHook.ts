import type { CallHook } from "../../../../../../maintenance/adapters/loadBalancers/hook/hook";

/** An in-memory load balancer hook. */
export class FakeHook {
    /** The changes that it got, such as `drain k8s-api/cp1`, without the state queries. */
    readonly changes: string[] = [];
    /** The connections to each server at successive queries. The last value repeats. */
    connections = [0];
    /** Ignores changes, but reports success. */
    ignoresChanges = false;
    private readonly drained = new Set<string>();

    /** @param follow called for each change */
    constructor(
        private readonly follow: (verb: string, backend: string, host: string) => Promise<void> = async () => {},
    ) {}

    readonly call: CallHook = async (verb, servers) => {
        if (verb === "state") {
            const [now = 0] = this.connections.length > 1 ? this.connections.splice(0, 1) : this.connections;
            return servers
                .map(({ backend, name }) => `${backend} ${name} ${this.stateOf(`${backend}/${name}`)} up ${now}\n`)
                .join("");
        }
        for (const { backend, name } of servers) {
            const server = `${backend}/${name}`;
            this.changes.push(`${verb} ${server}`);
            if (this.ignoresChanges) continue;
            if (verb === "drain") this.drained.add(server);
            else this.drained.delete(server);
            await this.follow(verb, backend, name);
        }
        return "";
    };

    private stateOf(server: string): string {
        return this.drained.has(server) ? "drain" : "ready";
    }
}
