import type { ChildProcess } from "node:child_process";
import net from "node:net";
import { LabError } from "../errors";
import type { LabHost } from "../topology";
import { until } from "../wait";
import { isVm, sshAddress } from "./traits";

/** In milliseconds. An emulated machine that is busy takes many seconds to start an SSH session. */
const timeouts = {
    container: { boot: 120_000, greeting: 2_000 },
    vm: { boot: 600_000, greeting: 30_000 },
} as const;

const timeoutsOf = (host: LabHost) => timeouts[isVm(host.name) ? "vm" : "container"];

/**
 * Returns when the host's SSH server greets.
 *
 * @param supervisor the process that has just started the host
 * @throws LabError when the supervisor exits, or after two minutes (ten for a virtual machine)
 */
export async function awaitSsh(host: LabHost, supervisor?: ChildProcess): Promise<void> {
    const hint = `see: npm run lab -- console ${host.name}`;
    await until({
        what: `${host.name} (${sshAddress(host)}) to be reachable over SSH`,
        deadlineMs: timeoutsOf(host).boot,
        observe: () => {
            if (typeof supervisor?.exitCode === "number") throw new LabError(`${host.name} failed to boot; ${hint}`);
            return sshGreeting(host);
        },
        satisfied: ({ greeting }) => greeting !== undefined,
        describe: ({ problem }) => `${problem}; ${hint}`,
    });
}

/** An SSH server's banner, or why there was none. */
export interface Greeting {
    readonly greeting?: string;
    readonly problem?: string;
}

/** Dials port 22 and reads the server's version line. Never throws. */
export function sshGreeting(host: LabHost): Promise<Greeting> {
    const timeoutMs = timeoutsOf(host).greeting;
    return new Promise((resolve) => {
        const socket = net.connect({ host: sshAddress(host), port: 22 });
        const end = (result: Greeting): void => {
            clearTimeout(timer);
            socket.destroy();
            resolve(result);
        };
        const timer = setTimeout(() => end({ problem: `no response within ${timeoutMs} ms` }), timeoutMs);
        socket.on("error", (error) => end({ problem: error.message }));
        socket.once("data", (data) => {
            const line = data.toString("latin1").trim();
            end(line.startsWith("SSH-") ? { greeting: line } : { problem: `unexpected greeting ${line.slice(0, 40)}` });
        });
        socket.on("close", () => end({ problem: "connection closed without a greeting" }));
    });
}

/** @throws LabError if the host's SSH server is unreachable */
export async function requireReachable(host: LabHost): Promise<void> {
    const { problem } = await sshGreeting(host);
    if (problem)
        throw new LabError(
            `${host.name} is unreachable over SSH: ${problem}; start it: npm run lab -- power ${host.name} on`,
        );
}
