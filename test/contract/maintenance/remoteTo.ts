import { UnreachableError, type Remote } from "../../../maintenance/adapters/ssh/remote";
import type { BashHost } from "../../unit/steps/bashHost";

/**
 * A fake SSH port that runs commands on one local test host; all other hosts are unreachable.
 * @param sent collects every command and its input
 */
export function remoteTo(name: string, machine: BashHost, sent: string[] = []): Remote {
    return {
        async exec(host, command, { stdin = "" } = {}) {
            if (host.name !== name) throw new UnreachableError(host.name, "no SSH");
            sent.push(command, stdin);
            const { code, ...output } = machine.run(command, stdin);
            return Promise.resolve({ code: code ?? 255, ...output });
        },
        close: () => undefined,
    };
}
