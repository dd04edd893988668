import { Command } from "commander";
import { Duration } from "../../../model/duration";
import type { CertsRequest } from "../../actions/certs/certs";
import type { Io } from "../../base/io";
import { addClusterOptions, type ClusterOptions, inGroup } from "../options/commonOptions";
import {
    ACCEPT_DOWNTIME_OPTION,
    BATCH_OPTION,
    outOfServiceOption,
    readyTimeoutOption,
    STRICT_OPTION,
} from "../options/drainOptions";
import { addExamples } from "../options/examples";
import { durationOption } from "../options/optionValues";
import {
    addHostArguments,
    HOST_OPTION,
    NEW_RUN_OPTIONS,
    POOL_OPTION,
    RUN_OPTIONS,
    type RunOptions,
    selectorOption,
    unattendedOptions,
    TAKE_OVER_OPTION,
} from "../options/runOptions";

/** `quorate certs`: certificate expiry and renewal. */
export function certsCommand(io: Io): Command {
    return new Command("certs")
        .summary("check certificate expiry and renew certificates")
        .description("kubeadm's certificates expire after a year, and a single expired one can stop the cluster.")
        .addCommand(listCommand(io))
        .addCommand(renewCommand(io));
}

function listCommand(io: Io): Command {
    const command = new Command("list")
        .summary("list every certificate, when it expires and what renews it")
        .description(
            "Reads the certificates of every control plane, worker and etcd host, and the one in your kubeconfig.",
        );
    addClusterOptions(command);
    addExamples(command, [["--cluster cluster.yaml", "sorted by expiry"]]);
    return command.action(async (options: ClusterOptions) => {
        const { withCluster } = require("../session") as typeof import("../session");
        const { listCerts } = require("./runCertsList") as typeof import("./runCertsList");
        io.exit(await withCluster(options, io, (cluster) => listCerts(cluster, options, io)));
    });
}

function renewCommand(io: Io): Command {
    const command = new Command("renew")
        .summary("renew certificates without downtime")
        .description(
            "Renews the certificates of control planes, etcd hosts and kubelets. No pod is evicted. Each control plane is taken out of rotation before its servers restart, one etcd member at a time. If certificates have expired and the API is down, all affected control planes and etcd hosts are renewed at once, over SSH alone.\nConfirmation, measurement and resume work as in `quorate reboot`. The CAs are valid for ten years, and `quorate rotate` replaces them.",
        );
    addClusterOptions(command);
    addHostArguments(command);
    [
        ...inGroup("Which hosts:", [
            HOST_OPTION,
            POOL_OPTION,
            selectorOption(),
            outOfServiceOption(),
            durationOption(
                "--within <duration>",
                "only hosts with a certificate that expires within this time, e.g. 30d",
            ),
        ]),
        ...NEW_RUN_OPTIONS,
        ...unattendedOptions("--within defaults to 30d", { within: Duration.parse("30d") }),
        ...inGroup("The run:", [TAKE_OVER_OPTION, BATCH_OPTION, STRICT_OPTION, ACCEPT_DOWNTIME_OPTION]),
        ...inGroup("Verification and timeouts:", [readyTimeoutOption("node, pods, certificates")]),
        ...RUN_OPTIONS,
    ].forEach((option) => command.addOption(option));
    addExamples(command, [
        ["--cluster cluster.yaml --dry-run", "show which hosts would be renewed"],
        ["--stack prod --unattended", "for a timer: does nothing until a certificate is due"],
    ]);
    return command.action(async (_hosts: unknown, options: CertsRequest & RunOptions) => {
        const { renewCerts } = require("../session") as typeof import("../session");
        const { runRolling } = require("../unattended") as typeof import("../unattended");
        io.exit(await runRolling({ name: "certs", reboots: false, renews: true, run: renewCerts }, options, io));
    });
}
