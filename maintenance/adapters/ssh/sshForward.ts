import type { Readable } from "node:stream";
import type { Client, ClientChannel } from "ssh2";
import { Duration } from "../../../model/duration";
import { BrokenConnectionError, dialAddress, dialTarget, UnreachableError, type RemoteHost } from "./remote";
import { DEFAULT_PORT } from "./sshDial";

/** How long the bastion itself may take to respond, when the host behind it does not. */
const BASTION_ANSWER_MILLISECONDS = 5000;

/**
 * A byte stream to a host's SSH port through a bastion. The bastion would try for minutes to reach a host that is off
 * (TCP's own timeout), so this function sets a shorter timeout.
 * @param milliseconds how long the host may take to respond
 * @throws UnreachableError if the bastion cannot reach the host in time
 * @throws BrokenConnectionError if the bastion itself does not respond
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
        const onTimeout = async () => {
            isLate = true;
            if (await isResponsive(bastion)) unreachable(`no response within ${Duration.milliseconds(milliseconds)}`);
            else broken("it has stopped responding");
        };
        const timer = setTimeout(() => void onTimeout(), milliseconds);
        // Rejects before the pending requests fail, because their errors would wrongly blame the host.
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

/** Whether the bastion responds at all. Refusing the command counts as a response. */
function isResponsive(bastion: Client): Promise<boolean> {
    return new Promise((resolve) => {
        const end = (hasResponded: boolean) => {
            clearTimeout(timer);
            bastion.off("close", lost);
            resolve(hasResponded);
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
