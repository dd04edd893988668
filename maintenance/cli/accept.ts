import { type AcceptRequest, COMPARED_VARIABLE, PREFLIGHT_VARIABLE } from "../../model/acceptRequest";
import { Duration } from "../../model/duration";
import { acceptHost } from "../actions/accept/acceptHost";
import { openSsh } from "../adapters/ssh/ssh";
import { stackIdentity } from "../adapters/ssh/sshDial";
import { attempt } from "../../model/attempt";
import { systemClock } from "../base/clock";
import { runProcess } from "./processIo";

// The entry point `quorate/accept`: a host's preflight checks. `pulumi up` runs it for every host, so it does not load
// the CLI.
void runProcess(async ({ readStdin, environment, stderr }) => {
    const report = (text: string): void => void stderr.write(text);
    try {
        const text = await readStdin();
        // The parser's own message would quote the private key.
        const request = attempt(() => JSON.parse(text) as AcceptRequest);
        if (request === undefined)
            throw new Error("standard input is not JSON; this command is run by `pulumi up`, not by hand");
        const { privateKey, proxy } = request;
        const agentSocket = environment["SSH_AUTH_SOCK"] ?? "";
        if (privateKey === undefined && agentSocket === "")
            throw new Error("quorate:sshPrivateKey is empty, and no SSH agent is running (SSH_AUTH_SOCK is empty)");
        const identity = stackIdentity(privateKey === undefined ? { agentSocket } : { privateKey });
        const remote = openSsh({
            identity,
            proxy,
            minTimeout: Duration.seconds(60),
            dialTimeout: Duration.seconds(30),
        });
        const settings = environment[PREFLIGHT_VARIABLE] ?? "";
        const compared = JSON.parse(environment[COMPARED_VARIABLE] ?? "[]") as AcceptRequest["host"][];
        return await acceptHost({ ...request, compared }, settings, { remote, clock: systemClock, report }).finally(
            () => remote.close(),
        );
    } catch (error) {
        report(`quorate: ${error instanceof Error ? error.message : String(error)}\n`);
        return 1;
    }
});
