import { randomInt } from "node:crypto";
import { createSocket } from "node:dgram";
import { createServer } from "node:net";

/** Below the range from which the kernel picks ports for clients and for `listen(0)`. */
const PORTS = [15_000, 30_000] as const;
const ATTEMPTS = 100;

/** A free TCP port that no other test process gets while this one runs. */
export async function freePort(): Promise<number> {
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
        const port = randomInt(...PORTS);
        if ((await reserve(port)) && (await canListen(port))) return port;
    }
    throw new Error(`no free port from ${PORTS.join(" to ")} in ${ATTEMPTS} attempts`);
}

/** The UDP port of the same number is the lock. */
function reserve(port: number): Promise<boolean> {
    return new Promise((resolve) => {
        const socket = createSocket("udp4").unref();
        socket.once("error", () => socket.close(() => resolve(false)));
        socket.bind(port, "127.0.0.1", () => resolve(true));
    });
}

function canListen(port: number): Promise<boolean> {
    return new Promise((resolve) => {
        const server = createServer().once("error", () => resolve(false));
        server.listen(port, "127.0.0.1", () => server.close(() => resolve(true)));
    });
}
