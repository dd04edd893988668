import { readFileSync } from "node:fs";
import { runDetached } from "../../maintenance/adapters/ssh/detachedStep";
import type { RemoteHost } from "../../maintenance/adapters/ssh/remote";
import type { SshProxy } from "../../maintenance/adapters/ssh/pooledRemote";
import { openSsh } from "../../maintenance/adapters/ssh/ssh";
import { Duration } from "../../model/duration";

/** A step's result and its time in milliseconds since 1970, printed as one JSON line. */
export interface StepOutcome {
    readonly stdout?: string;
    readonly error?: string;
    readonly at: number;
}

/** The script and its host, passed as JSON in the only argument. */
export interface StepRequest {
    readonly keyFile: string;
    readonly host: RemoteHost;
    readonly proxy?: SshProxy;
    readonly script: string;
    /** Runs the script inside the SSH session instead of detached. */
    readonly attached?: true;
}

/** Runs a step on a lab host as `quorate` does, as a process in the lab's network. */
async function main([order = ""]: readonly string[]): Promise<void> {
    const { keyFile, host, proxy, script, attached } = JSON.parse(order) as StepRequest;
    const remote = openSsh({ identity: { privateKey: readFileSync(keyFile, "utf8") }, proxy });
    const step = { unit: "quorate-test", script, what: "testing", deadline: Duration.seconds(90) };
    const run = async () =>
        attached ? (await remote.exec(host, script)).stdout : await runDetached(remote, host, step);
    const outcome = await run().then(
        (stdout) => ({ stdout }),
        (error: Error) => ({ error: error.message }),
    );
    console.log(JSON.stringify({ ...outcome, at: Date.now() } satisfies StepOutcome));
    remote.close();
}

void main(process.argv.slice(2));
