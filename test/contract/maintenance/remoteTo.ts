import { UnreachableError, type Remote } from "../../../maintenance/adapters/ssh/remote";
import type { BashHost } from "../../unit/steps/bashHost";

/** SSH to a host that is here; nobody else answers. @param sent gets everything that is sent there */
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
