import { Command, Option } from "commander";
import { ConfigError } from "../../../model/configError";
import type { UpgradeRequest } from "../../actions/upgrade/upgrade";
import type { Io } from "../../base/io";
import { addClusterOptions, inGroup } from "../options/commonOptions";
import { drainOptions, policyOption, selectionOptions } from "../options/drainOptions";
import { addExamples } from "../options/examples";
import { orUsageError } from "../options/optionValues";
import {
    addHostArguments,
    NEW_RUN_OPTIONS,
    POOL_OPTION,
    RUN_OPTIONS,
    type RunOptions,
    selectorOption,
    unattendedOptions,
} from "../options/runOptions";

const WHAT: readonly Option[] = [
    new Option(
        "--kubernetes <version>",
        "with --cluster: upgrade a kubeadm cluster to this version, such as v1.36.3",
    ).argParser((text) => {
        const { Version } = require("../../../model/version") as typeof import("../../../model/version");
        return orUsageError(() => Version.parse(text).bare);
    }),
    new Option("--packages <scope>", "also install these updates of the operating system, with apt or dnf").choices([
        "security",
        "all",
    ]),
    new Option("--reboot <when>", "reboot hosts whose packages or kernel require it, all hosts, or none")
        .choices(["required", "always", "never"])
        .default("required"),
    new Option("--no-snapshot", "take no etcd snapshot before a new version of Kubernetes or etcd").default(true),
];

/** @throws ConfigError if an unattended run would upgrade more than packages */
function requirePackagesOnly(options: UpgradeRequest): void {
    const problems = [
        options.packages === undefined && "needs --packages security or --packages all",
        options.reboot === "always" &&
            "with --reboot always, every invocation would reboot every host; remove one of them",
        "kubernetes" in options &&
            "only an operator changes the Kubernetes version; remove --kubernetes or --unattended",
    ].flatMap((message) => (message ? [{ path: "--unattended", message }] : []));
    if (problems.length > 0) throw new ConfigError("command line", problems);
}

/** `quorate upgrade`: activates the release that `pulumi up` has staged, and patches the operating system. */
export function upgradeCommand(io: Io): Command {
    const command = new Command("upgrade")
        .summary("upgrade Kubernetes, etcd, containerd and OS packages without downtime")
        .description(
            "Upgrades etcd hosts, control planes, add-ons and workers, in this order. With --cluster, --kubernetes names the new version of a kubeadm cluster. With a stack, it activates the release and the kubelet settings that `pulumi up` has staged. With either, --packages installs updates of the operating system.\nPackages and the reboot share each host's drain. A host whose components fail in the new release is rolled back, and the run stops.\nConfirmation, preflight checks, measurement and resume work as in `quorate reboot`.",
        );
    addClusterOptions(command);
    addHostArguments(command);
    // No policy `skip`: a skipped control plane would leave workers newer than its API server.
    const policy = policyOption("when pods cannot be evicted: stop, or delete the pods", ["block", "force"]);
    [
        ...inGroup("What to upgrade:", WHAT),
        ...inGroup("Which hosts:", [...selectionOptions(), POOL_OPTION, selectorOption()]),
        ...NEW_RUN_OPTIONS,
        ...unattendedOptions("needs --packages, and installs nothing else"),
        ...drainOptions(policy),
        ...RUN_OPTIONS,
    ].forEach((option) => command.addOption(option));
    addExamples(command, [
        ["--stack prod --dry-run", "show the plan, or the failed preflight checks"],
        ["--cluster cluster.yaml --kubernetes v1.36.3 --dry-run", "versions and edits by hand of a kubeadm cluster"],
        ["cp1 --stack prod", "only the first control plane"],
        ["--cluster cluster.yaml --packages security --yes", "monthly patches, and a reboot where they require one"],
    ]);
    return command.action(async (_hosts: unknown, options: UpgradeRequest & RunOptions) => {
        if (options.unattended) requirePackagesOnly(options);
        const { upgradeCluster } = require("../session") as typeof import("../session");
        const { runRolling } = require("../unattended") as typeof import("../unattended");
        io.exit(
            await runRolling(
                { name: "upgrade", reboots: options.reboot === "required", run: upgradeCluster },
                options,
                io,
            ),
        );
    });
}
