import { Command, Option } from "commander";
import type { Io } from "../../base/io";
import { servedStatuses, SUCCESS } from "../../probe/servedStatuses";
import { budgetOptions } from "../options/budgetOptions";
import { addClusterOptions, inGroup } from "../options/commonOptions";
import { addExamples } from "../options/examples";
import { limitOption, numberOption, orUsageError, rateOption } from "../options/optionValues";
import { applicationOptions, PROBER_DEFAULTS, requestOptions } from "../options/requestOptions";
import type { ProbeOptions } from "./runProbe";

/**
 * `quorate probe`: sends requests and counts failures. Exits 0 within the error budget, 1 over it, and 2 if
 * inconclusive or misused.
 */
export function probeCommand(io: Io): Command {
    const command = new Command("probe")
        .summary("measure availability, for example during maintenance")
        .description(
            "Sends requests through the endpoint on a fixed schedule, without waiting for earlier responses, " +
                "and counts failures.\n" +
                "Stops after --duration, or on SIGINT or SIGTERM, and prints a report.\n" +
                "Exits with 0 within the error budget, 1 over the budget, and 2 if the measurement is " +
                "inconclusive or the usage is wrong.",
        );
    addClusterOptions(command, { meaning: "timeout for each request", value: PROBER_DEFAULTS.timeout });
    inGroup("The measurement:", OPTIONS).forEach((option) => command.addOption(option));
    addExamples(command, [
        [
            "--cluster cluster.yaml --ingress-url http://shop.example.org/ --out probe",
            "probe until Ctrl-C, and write an HTML report",
        ],
        ["--stack prod --duration 1m --budget-failed 3", "probe the API and up to ten routes, for one minute"],
    ]);
    return command.action(async (options: ProbeOptions) => {
        const { runProbe } = require("./runProbe") as typeof import("./runProbe");
        io.exit(await runProbe(options, io));
    });
}

const OPTIONS: readonly Option[] = [
    ...applicationOptions("--ingress-url", "--ingress-host-header"),
    ...requestOptions("--"),
    new Option("--expect-status <list>", "HTTP status codes that count as success, e.g. 200,308")
        .argParser((text) => orUsageError(() => servedStatuses(text)))
        .default(SUCCESS, SUCCESS.text),
    rateOption(
        "--rate <number>",
        "ingress requests per second, half of them on keep-alive connections",
        PROBER_DEFAULTS.rate,
    ),
    new Option("--no-api", "do not probe the API; needs no kubeconfig").default(true),
    rateOption("--api-rate <number>", "API reads and writes per second", 8),
    rateOption("--backend-rate <number>", "direct requests per second to each backend server", 1),
    new Option("-n, --namespace <name>", "namespace of the ConfigMaps that the probe writes and watches").default(
        "default",
    ),
    limitOption("--duration <duration>", "how long to probe (default: until stopped)"),
    ...budgetOptions(),
    numberOption(
        "--max-in-flight <count>",
        "maximum number of requests in flight; exceeding it invalidates the measurement",
        { above: 0, whole: true },
        2000,
    ),
    numberOption("--seed <number>", "random seed, to repeat the same request schedule", { whole: true }),
    new Option("--routes <file>", "the routes that a run has chosen for its prober").hideHelp(),
    new Option("--events <file>", "NDJSON file of maintenance events, to correlate with failures"),
    new Option(
        "--until-input-ends",
        "stop when standard input closes, for example when the parent process dies",
    ).default(false),
    new Option("--out <dir>", "write samples.ndjson, report.json and report.html to this directory"),
];
