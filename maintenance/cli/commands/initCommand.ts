import { Command, Option } from "commander";
import { inGroup } from "../../command/commonOptions";
import { examples } from "../../command/examples";
import type { Io } from "../../base/io";
import type { Answers } from "../../init/answers";

/** What `quorate init` is told. */
export interface InitOptions extends Partial<Answers> {
    readonly cwd: string;
    readonly yes: boolean;
    readonly replace: boolean;
}

/** `quorate init`: from addresses and roles to the file of a stack. */
export function initCommand(io: Io): Command {
    const command = new Command("init")
        .summary("write the stack file of a new cluster")
        .description(
            "Asks for hosts and their roles, fetches the hosts' SSH keys, shows their fingerprints, and writes the stack file that `pulumi up` reads, usually Pulumi.<stack>.yaml; everything else in that file stays as written.\nOnly looks at the hosts: nobody logs in. What an option says is not asked. Everything that is wrong is told at once, and nothing is written then (exit status 2).",
        );
    inGroup("The cluster:", [
        new Option("--stack <name>", "name of the stack and of its file (default: prod)").env("QUORATE_STACK"),
        new Option("--name <name>", "name of the cluster (default: the stack's)"),
        hostsOption(
            "--load-balancers",
            "two hosts that keep the endpoint's address; `control-planes` if those do it, too; none if you have your own",
        ),
        hostsOption("--control-planes", "three, five or seven hosts for Kubernetes itself and etcd"),
        hostsOption("--workers", "hosts for pods; without any, pods run on the control planes"),
        new Option(
            "--endpoint <address>",
            "what clients dial: a free address that the load balancers keep, or that of your own load balancer",
        ),
        new Option("--network <cidr>", "network that all hosts are in (default: the smallest from /24 on)"),
        new Option("--ssh-user <name>", "root, or a user whose sudo asks for no password (default: root)"),
        new Option("--ssh-port <port>", "port of SSH on all hosts (default: 22)"),
    ]).forEach((option) => command.addOption(option));
    inGroup("The file:", [
        new Option("--cwd <dir>", "folder of the Pulumi project")
            .default(process.cwd(), "this folder")
            .env("QUORATE_CWD"),
        new Option("--yes", "ask nothing: the fingerprints are right").default(false),
        new Option("--replace", "take the place of a cluster that the file has already").default(false),
    ]).forEach((option) => command.addOption(option));
    command.addHelpText(
        "after",
        "\nHosts are addresses with commas between, or NAME=ADDRESS; without names they are lb1, cp1, w1 and so on.",
    );
    command.addHelpText(
        "after",
        examples(command, [
            ["--stack prod", "asks for everything else"],
            [
                "--load-balancers 10.0.0.11,10.0.0.12 --control-planes 10.0.0.21,10.0.0.22,10.0.0.23 --workers 10.0.0.31,10.0.0.32 --endpoint 10.0.0.10",
                "seven hosts; asks only for what is left",
            ],
            [
                "--load-balancers control-planes --control-planes 10.0.0.21,10.0.0.22,10.0.0.23 --endpoint 10.0.0.10",
                "three hosts that do everything",
            ],
        ]),
    );
    return command.action(async (options: InitOptions) => {
        const { runInit } = require("./runInit") as typeof import("./runInit");
        await runInit(options, io);
    });
}

/** An option that takes hosts; when it is repeated, they add up. */
function hostsOption(flag: string, description: string): Option {
    const added = (hosts: string, before: string | undefined) => (before ? `${before},${hosts}` : hosts);
    return new Option(`${flag} <hosts>`, description).argParser(added);
}
