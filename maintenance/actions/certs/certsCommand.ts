import { Command } from "commander";
import type { Duration } from "../../../model/duration";
import type { ActionCommand } from "../../command/actionCommand";
import { addClusterOptions, inGroup, type ClusterOptions } from "../../command/commonOptions";
import { examples } from "../../command/examples";
import type { Io } from "../../base/io";
import { durationOption, limitOption } from "../../command/optionValues";
import {
    addHostArguments,
    hostOption,
    NEW_RUN_OPTIONS,
    RUN_OPTIONS,
    type NewRunOptions,
} from "../../command/runOptions";

/** Options of `quorate certs renew`. */
export interface CertsOptions extends NewRunOptions {
    readonly host: readonly string[];
    readonly within?: Duration;
    readonly readyTimeout: Duration;
}

/** `quorate certs`: what ends when, and new ones before it does. */
export const certsCommand: ActionCommand = {
    make: certs,
    loadActions: () => (require("./certs") as typeof import("./certs")).CERTS_ACTIONS,
};

function certs(io: Io): Command {
    return new Command("certs")
        .summary("list certificates and renew them with no failed request")
        .description("Certificates of kubeadm live for a year, and a forgotten one takes the cluster with it.")
        .addCommand(listCommand(io))
        .addCommand(renewCommand(io));
}

function listCommand(io: Io): Command {
    const command = new Command("list")
        .summary("every certificate, when it ends and who renews it")
        .description(
            "Reads the certificates of every control plane, worker and host of etcd, and the one in your kubeconfig.",
        );
    addClusterOptions(command, { meaning: "longest wait for one answer", value: "10s" });
    command.addHelpText("after", examples(command, [["--stack prod", "the soonest to end first"]]));
    return command.action(async (options: ClusterOptions) => {
        const { runCertsList } = require("./runCertsList") as typeof import("./runCertsList");
        io.exit(await runCertsList(options, io));
    });
}

function renewCommand(io: Io): Command {
    const command = new Command("renew")
        .summary("make certificates anew, one host after the other")
        .description(
            "Renews what kubeadm has made for control planes and hosts of etcd, and the certificates of all kubelets. Pods stay where they are. Each control plane leaves the API before its servers begin anew, one etcd member at a time. Where certificates have ended and the API answers nobody, all control planes and hosts of etcd are renewed at once, over SSH.\nStops, asks, resumes and measures as `quorate reboot` does. Certificate authorities stay: they live for ten years.",
        );
    addClusterOptions(command, { meaning: "longest wait for one answer", value: "10s" });
    addHostArguments(command);
    [
        ...inGroup("Which hosts:", [
            hostOption(),
            durationOption(
                "--within <duration>",
                "only hosts with a certificate that expires within this time, e.g. 30d",
            ),
        ]),
        ...NEW_RUN_OPTIONS,
        ...inGroup("What is waited for, for how long:", [
            limitOption("--ready-timeout <duration>", "wait for a host's node, pods and certificates, each", "5m"),
        ]),
        ...RUN_OPTIONS,
    ].forEach((option) => command.addOption(option));
    command.addHelpText(
        "after",
        examples(command, [
            ["--stack prod --dry-run", "whose certificates would be new"],
            ["--stack prod --within 30d --yes", "for a timer: nothing is done while all live longer"],
        ]),
    );
    return command.action(async (_hosts: unknown, options: CertsOptions) => {
        const { runCertsRenew } = require("./runCertsRenew") as typeof import("./runCertsRenew");
        io.exit(await runCertsRenew(options, io));
    });
}
