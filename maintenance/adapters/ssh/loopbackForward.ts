import { createServer, type AddressInfo, type Socket } from "node:net";
import { pipeline } from "node:stream";
import type { RemoteHost, Tunnels } from "./remote";

/** A local port that is forwarded to a port on a host. */
export interface LoopbackForward {
    readonly port: number;
    close(): void;
}

/**
 * Forwards a local port to the host's loopback interface, like `ssh -L`, for libraries that connect by address. A
 * connection that cannot be forwarded is closed immediately, as if nothing listened.
 */
export async function openLoopbackForward(
    tunnels: Tunnels,
    host: RemoteHost,
    hostPort: number,
): Promise<LoopbackForward> {
    const open = new Set<Socket>();
    const server = createServer({ allowHalfOpen: true }, (socket) => {
        open.add(socket);
        socket.on("error", () => undefined).on("close", () => open.delete(socket));
        tunnels.connect(host, hostPort).then(
            (stream) => void pipeline(socket, stream, socket, () => undefined),
            () => socket.destroy(),
        );
    });
    await new Promise<void>((resolve, reject) => {
        server.once("error", reject).listen(0, "127.0.0.1", resolve);
    });
    return {
        port: (server.address() as AddressInfo).port,
        close() {
            server.close();
            open.forEach((socket) => socket.destroy());
        },
    };
}
