import type { Notice } from "../../../maintenance/engine/notify";
import type { ClusterLab } from "../clusterLab";
import { BackgroundProcess } from "./backgroundProcess";

/** A webhook that the lab's programs can reach. It records what it receives. */
export class Webhook {
    private constructor(
        readonly url: string,
        private readonly server: BackgroundProcess,
    ) {}

    static async open(lab: ClusterLab, address = "127.0.0.1"): Promise<Webhook> {
        const server = new BackgroundProcess(lab.startProgram("node", "-e", SERVER, address));
        const [, port] = await server.untilOutput(/listening on (\d+)\n/);
        return new Webhook(`http://${address}:${port}/`, server);
    }

    /** The raw notifications received so far. */
    get bodies(): readonly string[] {
        return this.server.output.split("\n").filter((line) => line.startsWith("{"));
    }

    get notices(): readonly Notice[] {
        return this.bodies.map((body) => JSON.parse(body) as Notice);
    }

    async close(): Promise<void> {
        this.server.signal("SIGTERM");
        await this.server.ended;
    }
}

const SERVER = `
const server = require("node:http").createServer((request, response) => {
    let body = "";
    request.on("data", (chunk) => (body += chunk));
    request.on("end", () => {
        console.log(body);
        response.writeHead(204).end();
    });
});
server.listen(0, process.argv[1], () => console.log("listening on " + server.address().port));
`;
