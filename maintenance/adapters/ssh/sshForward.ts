import type { Readable } from "node:stream";
import type { Client, ClientChannel } from "ssh2";
import { Duration } from "../../../model/duration";
import { BrokenConnectionError, dialAddress, dialTarget, UnreachableError, type RemoteHost } from "./remote";
import { DEFAULT_PORT } from "./sshDial";

/** For any answer of a bastion, when nothing comes from the host behind it. */
const BASTION_ANSWER_MILLISECONDS = 5000;

/**
 * A byte stream to a host's SSH port through a bastion. The bastion itself tries for minutes to reach a host that is off (TCP's
 * own time-out), so the limit is ours.
 * @param milliseconds how long the host may take to answer
 * @throws UnreachableError when the bastion cannot reach the host, or not in time
 * @throws BrokenConnectionError when it is the bastion that does not answer
 */
export function forward(
    bastion: Client,
    through: RemoteHost,
    host: RemoteHost,
    milliseconds: number,
): Promise<Readable> {
    return new Promise((resolve, reject) => {
        const unreachable = (why: string) => {
            const where = `${dialTarget(host)} through ${through.name}`;
            reject(new UnreachableError(host.name, `cannot connect to SSH at ${where}: ${why}`));
        };
        const broken = (what: string) =>
            reject(new BrokenConnectionError(through.name, `${what}; no host is reachable`));
        let isLate = false;
        const late = async () => {
            isLate = true;
            if (await isAnswering(bastion)) unreachable(`no response within ${Duration.milliseconds(milliseconds)}`);
            else broken("it has stopped responding");
        };
        const timer = setTimeout(() => void late(), milliseconds);
        // Said before the requests that are open fail, which are no word about the host.
        const lost = () => broken("its connection was lost");
        bastion.once("close", lost);
        const forwarded = (error: Error | undefined, stream: ClientChannel) => {
            clearTimeout(timer);
            bastion.off("close", lost);
            if (error !== undefined) return unreachable(error.message);
            if (isLate) return void stream.destroy();
            resolve(stream);
        };
        try {
            bastion.forwardOut("127.0.0.1", 0, dialAddress(host), host.ssh.port ?? DEFAULT_PORT, forwarded);
        } catch {
            clearTimeout(timer);
            lost();
        }
    });
}

/** Whether anything comes back from it; it may refuse commands. */
function isAnswering(bastion: Client): Promise<boolean> {
    return new Promise((resolve) => {
        const end = (isAnswered: boolean) => {
            clearTimeout(timer);
            bastion.off("close", lost);
            resolve(isAnswered);
        };
        const lost = () => end(false);
        const timer = setTimeout(lost, BASTION_ANSWER_MILLISECONDS);
        bastion.once("close", lost);
        try {
            bastion.exec("true", (_error, channel: ClientChannel | undefined) => {
                channel?.on("error", () => undefined).close();
                end(true);
            });
        } catch {
            lost();
        }
    });
}
