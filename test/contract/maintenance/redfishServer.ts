import { type ChildProcess, spawn } from "node:child_process";
import { writeFileSync } from "node:fs";
import path from "node:path";
import { ensureCached } from "../../../lab/cache";
import { run } from "../../../lab/process";
import { bmcPrograms, ensurePrograms } from "../../../lab/programs";
import { Progress } from "../../../lab/progress";
import { recipeHash } from "../../../lab/settings";
import { until } from "../../../lab/wait";
import { testCa } from "../../fakes/testCertificates";
import { freePort } from "../steps/freePort";

const SUSHY_TOOLS = "sushy-tools==2.2.0";

/** Installs the fence agents and the simulated BMCs. Returns the directory with sushy-tools. */
export async function powerPrograms(): Promise<string> {
    await ensurePrograms([...bmcPrograms, "snmpget", "pip3"], new Progress());
    const python = await run("python3", ["--version"]);
    return ensureCached(`artifacts/sushy-tools-${recipeHash(SUSHY_TOOLS, python, process.arch)}`, async (directory) => {
        await run("python3", ["-m", "pip", "install", "--only-binary", ":all:", "--target", directory, SUSHY_TOOLS]);
    });
}

/** sushy-tools' Redfish emulator on loopback. A change of power takes 1 to 11 s. */
export class RedfishServer {
    port = 0;
    process: ChildProcess | undefined;
    private log = "";

    /** @param systems the power state of each, by its ID */
    async start(directory: string, systems: Record<string, "On" | "Off">): Promise<void> {
        const write = (name: string, content: string) => {
            writeFileSync(path.join(directory, name), content);
            return path.join(directory, name);
        };
        this.port = await freePort();
        const { cert, key } = testCa().issue("127.0.0.1", new Date(Date.now() + 86_400_000));
        const settings = {
            LISTEN_IP: "127.0.0.1",
            LISTEN_PORT: this.port,
            SSL_CERT: write("redfish.crt", cert),
            SSL_KEY: write("redfish.key", key),
            STATE_DIR: directory,
            FAKE_SYSTEMS: Object.entries(systems).map(([uuid, power_state]) => ({ uuid, name: uuid, power_state })),
        };
        const lines = Object.entries(settings).map(
            ([name, value]) => `SUSHY_EMULATOR_${name} = ${JSON.stringify(value)}`,
        );
        const args = ["-m", "sushy_tools.emulator.main", "--fake", "--config", write("sushy.conf", lines.join("\n"))];
        this.process = spawn("python3", args, {
            env: { ...process.env, PYTHONPATH: await powerPrograms() },
            stdio: ["ignore", "ignore", "pipe"],
        });
        this.process.stderr!.on("data", (data) => (this.log += String(data)));
        await until({
            what: "sushy-tools to listen",
            deadlineMs: 60_000,
            observe: () => this.log,
            satisfied: (log) => log.includes("Running on"),
            describe: (log) => log,
        });
    }

    /** The IDs of the systems that have received a power command. */
    get commanded(): string[] {
        return [...this.log.matchAll(/POST \/redfish\/v1\/Systems\/([^/]+)\/Actions/g)].map(([, id]) => id);
    }
}
