import type { CallHook } from "../../../../../maintenance/endpoints/hook/hookProgram";

/** A hook in memory that does what it is told. */
export class FakeHook {
    /** `drain k8s-api/cp1` and the like, without the questions for states. */
    readonly told: string[] = [];
    /** Connections to each server at the next looks; the last stays. */
    connections = [0];
    /** It takes no order, and says that it has. */
    isDeaf = false;
    private readonly drained = new Set<string>();

    /** @param follow told of each change */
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
            this.told.push(`${verb} ${server}`);
            if (this.isDeaf) continue;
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
