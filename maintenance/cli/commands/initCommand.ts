import { Command, Option } from "commander";
import type { Io } from "../../base/io";
import { cwdOption, inGroup } from "../options/commonOptions";
import { addExamples } from "../options/examples";
import type { InitOptions } from "./runInit";

/** `quorate init`: writes a stack file from addresses and roles. */
export function initCommand(io: Io): Command {
    const command = new Command("init")
        .summary("create the stack file for a new cluster")
        .description(
            "Prompts for hosts, their roles and a store for snapshots, fetches the SSH host keys, shows their fingerprints, and " +
                "writes the stack file that `pulumi up` reads, usually Pulumi.<stack>.yaml. The rest of that " +
                "file is preserved. It also creates the key that decrypts the cluster's snapshots, in " +
                "~/.local/share/quorate/keys.\n" +
                "It does not log in to any host. Values given as options are not prompted for. Each answer is " +
                "checked at once, and nothing is written while one is wrong (exit status 2).",
        );
    inGroup("The cluster:", [
        new Option("--stack <name>", "name of the stack and of its file (default: prod)").env("QUORATE_STACK"),
        new Option("--name <name>", "name of the cluster (default: the stack name)"),
        hostsOption(
            "--load-balancers",
            "two hosts that hold the virtual IP; `control-planes` to use the control planes; none for an " +
                "external load balancer",
        ),
        hostsOption("--control-planes", "three, five or seven hosts for the control plane and etcd"),
        hostsOption("--workers", "hosts for pods; without any, pods run on the control planes"),
        new Option(
            "--endpoint <address>",
            "address that clients connect to: an unused address for the virtual IP (VIP), or that of your " +
                "external load balancer",
        ),
        new Option(
            "--network <cidr>",
            "network that contains all hosts (default: the smallest that fits, at least a /24)",
        ),
        new Option("--ssh-user <name>", "root, or a user with passwordless sudo (default: root)"),
        new Option("--ssh-port <port>", "SSH port of all hosts (default: 22)"),
        new Option(
            "--snapshot-store <url>",
            "where etcd snapshots survive the hosts: `https://ACCESS_KEY_ID@HOST/BUCKET[?region=REGION]` for S3, " +
                "`sftp://USER@HOST[:PORT]/DIRECTORY`, or `none` to keep them only on the control planes",
        ),
    ]).forEach((option) => command.addOption(option));
    inGroup("The file:", [
        cwdOption(),
        new Option("-y, --yes", "do not prompt, and accept the host key fingerprints").default(false),
        new Option("--replace", "overwrite a cluster that the file already defines").default(false),
    ]).forEach((option) => command.addOption(option));
    command.addHelpText(
        "after",
        "\nHosts are comma-separated addresses or NAME=ADDRESS pairs. The default names are lb1, cp1, w1 and so on." +
            "\nWrite ADDRESS@SSH_ADDRESS for a host whose SSH server listens on another address.",
    );
    addExamples(command, [
        ["--stack prod", "prompt for everything else"],
        [
            "--load-balancers 10.0.0.11,10.0.0.12 --control-planes 10.0.0.21,10.0.0.22,10.0.0.23 --workers 10.0.0.31,10.0.0.32 --endpoint 10.0.0.10",
            "seven hosts; prompt only for the remaining values",
        ],
        [
            "--load-balancers control-planes --control-planes 10.0.0.21,10.0.0.22,10.0.0.23 --endpoint 10.0.0.10",
            "three hosts that run everything",
        ],
    ]);
    return command.action(async (options: InitOptions) => {
        const { runInit } = require("./runInit") as typeof import("./runInit");
        await runInit(options, io);
    });
}

/** A repeatable option that takes hosts. */
function hostsOption(flag: string, description: string): Option {
    const added = (hosts: string, before: string | undefined) => (before ? `${before},${hosts}` : hosts);
    return new Option(`${flag} <hosts>`, description).argParser(added);
}
