import { Command } from "commander";
import type { Io } from "../../base/io";
import { addClusterOptions } from "../options/commonOptions";
import { readyTimeoutOption } from "../options/drainOptions";
import { addExamples } from "../options/examples";
import { limitOption, listOption } from "../options/optionValues";
import { addChangeOptions, NOTIFY_OPTION } from "../options/runOptions";
import type { ShutdownOptions, StartOptions } from "./runShutdown";

/** `quorate shutdown`: turns a whole cluster off. */
export function shutdownCommand(io: Io): Command {
    const command = new Command("shutdown")
        .summary("shut down the whole cluster")
        .description(
            "Takes an etcd snapshot, cordons all nodes, stops the pods that have volumes, and shuts down every host. Needs only SSH. An unhealthy cluster is only a warning.\nExits with 4 if a host may still be on. Without a terminal it needs --yes or --deadline. After an interruption, the same command finishes it, and `quorate start` undoes it.",
        );
    addClusterOptions(command);
    addChangeOptions(command, [
        limitOption(
            "--deadline <duration>",
            "time that a UPS has left: cuts every wait short to fit, and waits for no other run (default: none)",
        ),
        NOTIFY_OPTION,
    ]);
    addExamples(command, [
        ["--cluster cluster.yaml --dry-run", "show the plan"],
        ["--cluster cluster.yaml --deadline 8m", "from a UPS daemon, with 8 minutes of battery left"],
    ]);
    return command.action(async (options: ShutdownOptions) => {
        const { shutDownCluster, withWholeCluster } = require("./runShutdown") as typeof import("./runShutdown");
        // The system's monotonic clock starts with this process.
        const request = { ...options, startedAt: 0 };
        io.exit(await withWholeCluster(options, io, (cluster) => shutDownCluster(cluster, request, io)));
    });
}

/** `quorate start`: turns a whole cluster on. */
export function startCommand(io: Io): Command {
    const command = new Command("start")
        .summary("start the whole cluster after a shutdown or an outage")
        .description(
            "Turns on the load balancers, etcd hosts and control planes, waits for quorum, turns on the workers, uncordons them at the same time, and verifies the cluster. It waits for you to turn on hosts without power settings. Fenced and drained hosts stay off. Needs only SSH.\nExits with 4 if a host stays off, or the cluster is not healthy. On a machine that has never maintained the cluster, it asks before it turns on a server; with --yes or without a terminal, it then needs --out-of-service. It is safe to repeat.",
        );
    addClusterOptions(command);
    addChangeOptions(command, [
        listOption(
            "--out-of-service <host...>",
            "neither turn on nor wait for these hosts; `none` states that no server is fenced or drained",
            "those on record",
        ),
        limitOption("--boot-timeout <duration>", "timeout for the hosts to boot", "10m"),
        readyTimeoutOption("nodes, network, workloads"),
        NOTIFY_OPTION,
    ]);
    addExamples(command, [
        ["--cluster cluster.yaml", "start the cluster"],
        ["--cluster cluster.yaml --out-of-service cp2", "leave a broken host off"],
    ]);
    return command.action(async (options: StartOptions) => {
        const { startCluster, withWholeCluster } = require("./runShutdown") as typeof import("./runShutdown");
        io.exit(await withWholeCluster(options, io, (cluster) => startCluster(cluster, options, io)));
    });
}
