import type { AcceptRequest } from "../../../model/acceptRequest";
import { Duration } from "../../../model/duration";
import { preflightBody } from "../../../steps/host/preflightScript";
import { renderHostScript, renderSettings } from "../../../steps/hostScript";
import { delivery, sharedScriptsDigest } from "../../../steps/shared/sharedScripts";
import { execOk, type Remote, RemoteError, type RemoteHost } from "../../adapters/ssh/remote";
import type { Clock } from "../../base/clock";
import { tryQuery, valueOf } from "../../checks/facts/queryResult";

/** A host that is still booting may also lack its user or its host key, until cloud-init has run. */
const BOOT_TIMEOUT = Duration.seconds(240);
const PAUSE = Duration.seconds(2);
/** The preflight checks may refresh the package lists. */
const STEP_TIMEOUT = Duration.seconds(1800);
const PEER_TIMEOUT = Duration.seconds(30);
const PRINT_HOSTNAME = 'echo "$HOSTNAME"';

/**
 * Runs the preflight checks, which write the ownership marker, and then copies the shared scripts. A host that fails them is left
 * unchanged. Safe to rerun.
 * @param settings of the preflight checks, as lines of shell
 * @param report gets text for the operator, with its line breaks
 * @returns the exit status of the preflight checks
 * @throws RemoteError when the login fails for minutes, or the scripts cannot be stored
 */
export async function acceptHost(
    { host, scripts, compared = [] }: AcceptRequest & { readonly compared?: readonly RemoteHost[] },
    settings: string,
    { remote, clock, report }: { readonly remote: Remote; readonly clock: Clock; report(text: string): void },
): Promise<number> {
    if (scripts !== sharedScriptsDigest()) {
        throw new Error(
            "the Pulumi program and the installed quorate package have different scripts; in a checkout, run `npm run build`",
        );
    }
    await awaitLogin(host, remote, clock, report);
    const prelude = [settings, ...renderSettings({ namesakes: await namesakes(host, compared, remote) })].join("\n");
    const preflight = renderHostScript({ step: "accept", alone: true, prelude, body: preflightBody() });
    const { code, stderr } = await remote.exec(host, preflight, { timeout: STEP_TIMEOUT });
    report(stderr);
    if (code !== 0) return code;
    const { script, stdin } = delivery();
    await execOk(remote, host, script, { stdin, timeout: STEP_TIMEOUT, what: "copying quorate's scripts" });
    return 0;
}

/** Those of `others` that have a new host's hostname. One that is still booting makes the comparison in its own checks. */
async function namesakes(host: RemoteHost, others: readonly RemoteHost[], remote: Remote): Promise<string[]> {
    if (others.length === 0) return [];
    const own = (await remote.exec(host, `[ -e /var/lib/quorate/owner ] || ${PRINT_HOSTNAME}`)).stdout;
    if (own === "") return [];
    const theirs = await Promise.all(
        others.map((other) => tryQuery(() => remote.exec(other, PRINT_HOSTNAME), PEER_TIMEOUT)),
    );
    return others.filter((_, index) => valueOf(theirs[index])?.stdout === own).map(({ name }) => name);
}

async function awaitLogin(
    host: RemoteHost,
    remote: Remote,
    clock: Clock,
    report: (text: string) => void,
): Promise<void> {
    const deadline = clock.monotonic() + BOOT_TIMEOUT.milliseconds;
    for (let isFirst = true; ; await clock.pause(PAUSE.milliseconds)) {
        try {
            await remote.exec(host, "true");
            return;
        } catch (error) {
            // An exit status means that the login worked, and that sudo or the shell failed.
            if (!(error instanceof RemoteError) || error.exit !== undefined || clock.monotonic() > deadline)
                throw error;
            if (isFirst) report(`${error.message}; retrying for ${BOOT_TIMEOUT}\n`);
            isFirst = false;
        }
    }
}
