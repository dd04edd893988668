import type { Remote } from "../../../../maintenance/adapters/ssh/remote";
import type { BashHost } from "../../steps/bashHost";

/** A remote that runs every host's commands with the real bash, in a test's directory. */
export function bashRemote(host: () => BashHost): Remote {
    return {
        exec(_host, command) {
            const { code, stdout, stderr } = host().run(command);
            return Promise.resolve({ code: code ?? 1, stdout, stderr });
        },
        close: () => undefined,
    };
}
