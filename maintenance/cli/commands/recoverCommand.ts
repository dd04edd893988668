import { Command } from "commander";
import type { Io } from "../../base/io";
import { addClusterOptions } from "../options/commonOptions";
import { addExamples } from "../options/examples";
import { listOption } from "../options/optionValues";
import { addChangeOptions, type ChangeOptions } from "../options/runOptions";

/** `quorate recover`: disaster recovery after a permanent loss of quorum. */
export function recoverCommand(io: Io): Command {
    const command = new Command("recover")
        .summary("recover etcd after permanent quorum loss")
        .description(
            "Creates a new etcd cluster from the surviving member with the newest log, which the other survivors then join. Needs only SSH. If the lost hosts may come back, wait for them instead: then no write is lost.\nExits with 4 while etcd has quorum, or could have it. Without a terminal it needs --yes. After an interruption, `quorate resume` or the same command finishes it.",
        );
    addClusterOptions(command);
    addChangeOptions(command, [listOption("--gone <host...>", "reachable hosts whose data is lost", "none")]);
    addExamples(command, [["--cluster cluster.yaml --dry-run", "show which member would be used"]]);
    return command.action((options: ChangeOptions & { gone: readonly string[] }) => {
        const { runOnHosts } = require("../session") as typeof import("../session");
        const report = (line: string) => void io.stderr.write(`quorate: ${line}\n`);
        return runOnHosts(options, io, (cluster, jobs) => jobs.recoverJob(cluster, { gone: options.gone, report }));
    });
}
