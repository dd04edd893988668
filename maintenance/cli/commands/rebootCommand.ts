import { Command, InvalidArgumentError, Option } from "commander";
import { ROLES } from "../../../model/cluster/hosts";
import type { RebootRequest } from "../../actions/reboot/reboot";
import type { Io } from "../../base/io";
import { addClusterOptions, inGroup } from "../options/commonOptions";
import { examples } from "../options/examples";
import { durationOption, limitOption, listOption } from "../options/optionValues";
import { addHostArguments, hostOption, NEW_RUN_OPTIONS, RUN_OPTIONS, type RunOptions } from "../options/runOptions";

const SELECTION: readonly Option[] = [
    hostOption(),
    listOption("--role <role...>", "only hosts of these roles, separated by commas or spaces", "all", ROLES),
    new Option("--only-required", "only hosts whose packages or kernel require a reboot").default(false),
];

const COURSE: readonly Option[] = [
    new Option("--max-parallel-workers <count>", "largest batch; PodDisruptionBudgets and capacity may lower it")
        .argParser(wholeNumber)
        .default(1),
    new Option("--policy <policy>", "when pods cannot be evicted: stop, skip that host, or delete the pods")
        .choices(["block", "skip", "force"])
        .default("block"),
    new Option("--surge", "move a Deployment's only pod with a rollout, which starts the new pod first").default(false),
    new Option("--take-address-back", "move the VIP back to the load balancer that had it").default(false),
];

const PROOFS: readonly Option[] = [
    new Option(
        "--ingress-path <path>",
        "path that a rebooted host's ingress controller must serve (default: a route of some Ingress)",
    ),
    new Option("--ingress-host <name>", "Host header for that path"),
    durationOption("--sessions-timeout <duration>", "timeout for open connections to an ingress controller", "30s"),
    limitOption(
        "--drain-timeout <duration>",
        "timeout for an eviction that makes no progress, after the pod's grace period",
        "5m",
    ),
    limitOption("--volumes-timeout <duration>", "timeout for volumes to detach", "2m"),
    limitOption("--boot-timeout <duration>", "timeout for the host to boot", "10m"),
    limitOption("--ready-timeout <duration>", "timeout for each readiness check: node, pods, network", "5m"),
];

const REBOOT_OPTIONS: readonly Option[] = [
    ...inGroup("Which hosts:", SELECTION),
    ...NEW_RUN_OPTIONS,
    ...inGroup("The run:", COURSE),
    ...inGroup("Verification and timeouts:", PROOFS),
];

function wholeNumber(text: string): number {
    if (/^[1-9]\d{0,3}$/.test(text)) return Number(text);
    throw new InvalidArgumentError("expected a whole number, 1 or more");
}

/** `quorate reboot`: a rolling reboot that fails no request, and measures that. */
export function rebootCommand(io: Io): Command {
    const command = new Command("reboot")
        .summary("perform a rolling reboot without downtime")
        .description(
            "Reboots workers, control planes, etcd hosts and load balancers, in this order, and checks before each host that the cluster can do without it.\nOn a terminal, it shows its plan and asks for confirmation; with --yes, with -o, or without a terminal, it starts at once.\nReports all failed preflight checks before anything is changed (exit status 4). Outside --window no host is started (6). A stopped run is continued by `quorate resume` or rolled back by `quorate abort`.",
        );
    addClusterOptions(command, { meaning: "timeout for each request", value: "10s" });
    addHostArguments(command);
    [...REBOOT_OPTIONS, ...RUN_OPTIONS].forEach((option) => command.addOption(option));
    command.addHelpText(
        "after",
        examples(command, [
            ["--stack prod --dry-run", "show the plan, or the failed preflight checks"],
            ["w1 --stack prod", "one host"],
            ["--stack prod --probe-ingress http://shop.example.org/", "all hosts, measured as users see them"],
            ['--stack prod --role worker --only-required --yes --window "Sat,Sun 00:00-05:00 UTC"', "for a timer"],
        ]),
    );
    return command.action(async (_hosts: unknown, options: RebootRequest & RunOptions) => {
        const { rebootCluster, withCluster } = require("../session") as typeof import("../session");
        io.exit(await withCluster(options, io, (cluster) => rebootCluster(cluster, options, io)));
    });
}
