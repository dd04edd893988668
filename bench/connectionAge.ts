/** Measures what an age limit for TLS connections costs Skipper and its clients while no run is in progress. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { Agent, get } from "node:https";
import { tmpdir } from "node:os";
import path from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { ensureArtifact } from "../lab/artifacts/artifact";
import { clusterArtifacts } from "../lab/artifacts/catalogue";
import { run } from "../lab/process";
import { Progress } from "../lab/progress";
import { untilSucceeds } from "../lab/wait";
import { AGE_LIMITS } from "../maintenance/adapters/loadBalancers/connectionAge";
import { CONNECTION_AGE_SECONDS } from "../model/connectionAge";
import { table } from "./table";

const [HOST, PORT] = ["127.90.82.1", 18443];
/** Each sends one request a second on its own connection. */
const CLIENTS = 200;
const SECONDS = 30;

/** @returns the response time in milliseconds */
function send(agent: Agent): Promise<number> {
    const start = performance.now();
    return new Promise((resolve, reject) =>
        get({ host: HOST, port: PORT, agent, rejectUnauthorized: false }, (response) =>
            response.resume().on("end", () => resolve(performance.now() - start)),
        ).on("error", reject),
    );
}

/** User and system time, which Linux counts in hundredths of a second. */
function cpuMilliseconds(pid: number | undefined): number {
    const [user, system] = readFileSync(`/proc/${pid}/stat`, "utf8").split(" ").slice(13);
    return (Number(user) + Number(system)) * 10;
}

async function measure(skipper: string, directory: string, flags: readonly string[]): Promise<string[]> {
    const common = [`-address=${HOST}:${PORT}`, "-support-listener=", "-access-log-disabled"];
    const tls = ["-tls-cert=tls.crt", "-tls-key=tls.key", '-inline-routes=* -> inlineContent("ok") -> <shunt>'];
    const server = spawn(skipper, [...common, ...tls, ...flags], { cwd: directory, stdio: "ignore" });
    // Without session resumption, which is the worst case.
    const agents = Array.from({ length: CLIENTS }, () => new Agent({ keepAlive: true, maxCachedSessions: 0 }));
    try {
        for (const agent of agents) {
            await untilSucceeds("Skipper to respond", 30_000, () => send(agent));
            // Staggers the connections, so that they do not all reach the age limit at the same time.
            await pause((CONNECTION_AGE_SECONDS * 1000) / CLIENTS);
        }
        const before = cpuMilliseconds(server.pid);
        const times: number[] = [];
        const client = async (agent: Agent, index: number): Promise<void> => {
            await pause((index * 1000) / CLIENTS);
            for (let second = 0; second < SECONDS; second++)
                times.push((await Promise.all([send(agent), pause(1000)]))[0]);
        };
        await Promise.all(agents.map(client));
        times.sort((left, right) => left - right);
        const at = (share: number): number => times[Math.floor(times.length * share)] ?? 0;
        return [(cpuMilliseconds(server.pid) - before) / times.length, at(0.5), at(0.95)].map((ms) => ms.toFixed(2));
    } finally {
        agents.forEach((agent) => agent.destroy());
        server.kill("SIGKILL");
        await once(server, "exit");
    }
}

async function main(): Promise<void> {
    const artifact = clusterArtifacts.find(({ name }) => name === "skipper");
    if (artifact === undefined) throw new Error("the lab has no Skipper");
    const skipper = path.join(await ensureArtifact(artifact, new Progress()), "skipper");
    const directory = mkdtempSync(path.join(tmpdir(), "connection-age-"));
    try {
        const request = "req -x509 -newkey rsa:2048 -nodes -subj /CN=bench -keyout tls.key -out tls.crt";
        await run("openssl", request.split(" "), { cwd: directory });
        const rows = [
            ["no limit", ...(await measure(skipper, directory, []))],
            [AGE_LIMITS.Skipper, ...(await measure(skipper, directory, [AGE_LIMITS.Skipper]))],
        ];
        console.log(table(["", "Skipper's CPU time for a request (ms)", "median (ms)", "95th percentile (ms)"], rows));
    } finally {
        rmSync(directory, { recursive: true });
    }
}

void main();
