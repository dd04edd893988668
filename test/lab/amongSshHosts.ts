import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { Server } from "ssh2";
import { testKey } from "../fakes/sshServer";

/**
 * `unshare --net node amongSshHosts.ts ADDRESS,... COMMAND...`: runs the command in an empty network namespace, where each
 * address has an SSH server that presents its own host key and accepts no login. Exits with the command's status.
 */
async function main(): Promise<number> {
    const [addresses = "", command = "", ...args] = process.argv.slice(2);
    execFileSync("ip", ["link", "set", "lo", "up"]);
    for (const address of addresses.split(",")) {
        execFileSync("ip", ["address", "add", `${address}/32`, "dev", "lo"]);
        const server = new Server({ hostKeys: [testKey().privateKey] }, (client) => {
            client.on("error", () => undefined).on("authentication", (context) => context.reject());
        });
        await new Promise<void>((resolve) => server.listen(22, address, resolve));
    }
    const [status] = (await once(spawn(command, args, { stdio: "inherit" }), "close")) as [number | null];
    return status ?? 1;
}

void main().then((status) => process.exit(status));
