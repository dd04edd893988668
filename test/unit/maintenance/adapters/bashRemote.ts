import type { Remote } from "../../../../maintenance/adapters/ssh/remote";
import type { BashHost } from "../../steps/bashHost";

/** Runs what is meant for any host with the real bash, in the host made of a folder that a test has by then. */
export function bashRemote(host: () => BashHost): Remote {
    return {
        exec(_host, command) {
            const { code, stdout, stderr } = host().run(command);
            return Promise.resolve({ code: code ?? 1, stdout, stderr });
        },
        close: () => undefined,
    };
}
