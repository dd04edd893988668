import { Command } from "commander";
import type { Io } from "../../base/io";
import { addClusterOptions } from "../options/commonOptions";
import { addExamples } from "../options/examples";
import type { StatusOptions } from "./runStatus";

/** `quorate status`: compares the live cluster with the inventory. Exits 0 if it is healthy, and 4 if not. */
export function statusCommand(io: Io): Command {
    const command = new Command("status")
        .summary("compare the cluster with its inventory")
        .description(
            "Queries hosts, etcd members, API servers, load balancers and Kubernetes, and compares them with the inventory. Reports root causes first, each with the next step.\nExits with 0 when the cluster is healthy and 4 when it is not; with `-o prometheus`, with 0 in both cases.",
        )
        .option("--verbose", "also print tables of the hosts, members, servers, nodes and certificates");
    addExamples(command, [
        ["--cluster cluster.yaml", "print the findings and the verdict"],
        ["--stack prod -o json | jq .findings", "print the findings as JSON"],
    ]);
    return addClusterOptions(command, { meaning: "timeout of each query", value: "6s" }, ["prometheus"]).action(
        async (options: StatusOptions) => {
            const { outputsSource } = require("../clusterSource") as typeof import("../clusterSource");
            const { readStackOutputs } =
                require("../../adapters/pulumi/stackOutputs") as typeof import("../../adapters/pulumi/stackOutputs");
            // With --stack, Pulumi runs while the other modules load.
            const outputs = readStackOutputs(outputsSource(options));
            const { runStatus } = require("./runStatus") as typeof import("./runStatus");
            io.exit(await runStatus(await outputs, options, io));
        },
    );
}
