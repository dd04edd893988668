import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { openSystemSsh } from "../../../../../maintenance/adapters/openssh/systemSsh";
import { Duration } from "../../../../../model/duration";
import { temporaryLab } from "../../../lab/support";

/** The jump host accepts the first attempt. Later attempts have less time than its login takes. */
const SLOW_JUMP_HOST = `#!/bin/sh
exec >&2
if [ -e "$0.called" ]; then
    for word; do case $word in ConnectTimeout=*) sleep "\${word#*=}" ;; esac; done
    echo "Connection timed out during banner exchange"
    echo "Connection to UNKNOWN port 65535 timed out"
else
    : >"$0.called"
    echo "channel 0: open failed: connect failed: Connection refused"
fi
exit 255
`;

describe("a connection attempt with the system's ssh", () => {
    const directory = temporaryLab();

    it("does not blame the jump host for running out of time", async () => {
        writeFileSync(directory.path("ssh"), SLOW_JUMP_HOST, { mode: 0o755 });
        const environment = { PATH: `${directory.path()}:${process.env["PATH"]}` };
        // This leaves just under 1.5 s for the second attempt, and ssh takes whole seconds.
        const remote = openSystemSsh({ environment, dialTimeout: Duration.milliseconds(1750) });
        await assert.rejects(remote.exec({ name: "cp1", address: "127.0.0.1", ssh: {} }, "true"), {
            name: "UnreachableError",
            message: /Connection refused/,
        });
    });
});
