import { Command } from "commander";
import type { Io } from "../../base/io";
import { addSourceOptions, type ClusterOptions } from "../options/commonOptions";
import { addExamples } from "../options/examples";
import { webhookOption } from "../options/runOptions";

/** `quorate notify`: tests a webhook without a run. */
export function notifyCommand(io: Io): Command {
    const command = new Command("notify")
        .summary("send a test notification")
        .description(
            "Sends a test notification to Slack, Discord, Teams or a plain webhook, as --notify would. Exits with 1 unless " +
                "the webhook accepts it. The cluster is only named, and not contacted.",
        )
        .addOption(webhookOption("--url <url>", "the webhook").makeOptionMandatory());
    addSourceOptions(command);
    addExamples(command, [["--cluster cluster.yaml", "test the webhook in QUORATE_NOTIFY"]]);
    return command.action(async ({ url, clusterFile, stack, outputs }: ClusterOptions & { readonly url: string }) => {
        const { deliver } = require("../../engine/notify") as typeof import("../../engine/notify");
        const cluster = clusterFile?.inventory.clusterName ?? outputs ?? stack ?? "test";
        const result = { state: "finished", command: "notify", exitCode: 0, verdict: "not measured" } as const;
        const notice = { cluster, runId: "", text: "this is a test of quorate's notifications", ...result };
        io.stdout.write(`${await deliver(url, notice, io.environment)} has accepted the test notification.\n`);
    });
}
