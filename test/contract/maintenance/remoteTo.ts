import { UnreachableError, type Remote } from "../../../maintenance/adapters/ssh/remote";
import type { BashHost } from "../../unit/steps/bashHost";

/** SSH to one local test host; all others are unreachable. @param sent collects everything that is sent to it */
export function remoteTo(name: string, machine: BashHost, sent: string[] = []): Remote {
    return {
        async exec(host, command, { stdin = "" } = {}) {
            if (host.name !== name) throw new UnreachableError(host.name, "no SSH");
            sent.push(command, stdin);
            const { code, ...said } = machine.run(command, stdin);
            return Promise.resolve({ code: code ?? 255, ...said });
        },
        close: () => undefined,
    };
}
