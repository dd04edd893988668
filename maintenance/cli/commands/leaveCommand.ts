import { Command } from "commander";
import { Duration } from "../../../model/duration";
import type { Io } from "../../base/io";
import { timeoutOption } from "../options/commonOptions";

/** `quorate leave`, run by the stack when a host leaves the configuration or the cluster is destroyed. */
export function leaveCommand(io: Io): Command {
    return new Command("leave")
        .description(
            "Removes a host from its cluster. Run by `pulumi up` and `pulumi destroy`; reads its request on standard input.",
        )
        .addOption(timeoutOption({ meaning: "timeout for the drain", value: "5m" }))
        .action(async (options: { timeout: Duration }) => {
            const { runLeave } = require("./runLeave") as typeof import("./runLeave");
            io.exit(await runLeave(options, io));
        });
}
