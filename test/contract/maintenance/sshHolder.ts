import { createInterface } from "node:readline";
import { openSystemSsh } from "../../../maintenance/adapters/openssh/systemSsh";
import { askSecret } from "../../../maintenance/cli/processIo";
import { Duration } from "../../../model/duration";

/** A child process for signal tests. Runs each input line over SSH on the host `target`, and prints the output. */
async function hold(configFile: string): Promise<void> {
    process.on("SIGINT", () => console.log("interrupted"));
    const remote = openSystemSsh({ environment: process.env, configFile, minTimeout: Duration.seconds(100) });
    for await (const line of createInterface({ input: process.stdin })) {
        const { stdout } = await remote.exec({ name: "target", address: "target", ssh: {} }, line);
        console.log(stdout.trim());
    }
}

const [configFile] = process.argv.slice(2);
if (configFile !== undefined) void hold(configFile);
else void askSecret("password: ").then((typed) => console.log(`got ${typed?.length} characters`));
