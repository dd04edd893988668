import { Command, InvalidArgumentError, Option } from "commander";
import type { Io } from "../../base/io";
import { inGroup, loginOptions, timeoutOption } from "../options/commonOptions";
import { addExamples } from "../options/examples";
import { addNames, listOption, numberOption } from "../options/optionValues";
import type { DiscoverOptions } from "./runDiscover";

/** `quorate discover`: prints the cluster file of a cluster that another installer has created. */
export function discoverCommand(io: Io): Command {
    const command = new Command("discover")
        .summary("describe a kubeadm or Kubespray cluster, for --cluster")
        .description(
            "Reads a cluster through its kubeconfig and SSH, and changes nothing. Saves a cluster file or prints it on standard output, and lists on standard error what would fail requests during a reboot.\nExits with 4 for a cluster that quorate cannot maintain, and if a control plane, etcd host or load balancer cannot be read.",
        );
    [
        ...inGroup("The cluster:", [
            new Option(
                "--kubeconfig <file>",
                "kubeconfig, at most 16 MiB (default: $KUBECONFIG, else ~/.kube/config)",
            ).env("QUORATE_KUBECONFIG"),
            new Option("--context <name>", "kubeconfig context (default: the current context)"),
            new Option(
                "--name <name>",
                "name of the cluster (default: kubeadm's name, and the start of the cluster's ID)",
            ),
            listOption(
                "--balancer <host>",
                "SSH destination of a load balancer that is not a node; repeatable",
                "none",
            ),
            listOption(
                "--control-plane <host>",
                "while the API is down: read this control plane over SSH alone, and find the others from it, for `quorate recover` or `quorate certs renew`; repeatable",
                "none",
            ),
            timeoutOption({ meaning: "timeout for each request", value: "20s" }),
        ]),
        ...inGroup("Output:", [
            new Option(
                "--save <file>",
                "create or update this cluster file atomically; an update keeps your keys and comments, and reuses the file's context, logins and load balancers",
            ),
        ]),
        ...inGroup("SSH:", [
            new Option("--ssh-user <user>", "user on every host (default: that of your SSH configuration)"),
            numberOption("--ssh-port <port>", "port on every host (default: that of your SSH configuration)", {
                above: 0,
                upTo: 65535,
                whole: true,
            }),
            new Option(
                "--ssh-address <name=destination>",
                "SSH destination of a node or etcd server; repeatable (default: its name, else its address)",
            ).argParser(addDestinations),
            new Option("--identity <file>", "SSH private key (default: that of your SSH configuration)").env(
                "QUORATE_IDENTITY",
            ),
            ...loginOptions(),
        ]),
    ].forEach((option) => command.addOption(option));
    addExamples(command, [
        ["--save cluster.yaml", "create the file, or update it"],
        ["--balancer lb1 --balancer lb2 --ssh-user admin --save cluster.yaml", "with two HAProxy hosts"],
    ]);
    return command.action(async (options: DiscoverOptions) => {
        const { runDiscover } = require("./runDiscover") as typeof import("./runDiscover");
        await runDiscover(options, io);
    });
}

function addDestinations(text: string, before: Readonly<Record<string, string>> = {}): Record<string, string> {
    const pairs = addNames(text).map((pair): [string, string] => {
        const [, name, destination] = /^([^=]+)=([^=]+)$/.exec(pair) ?? [];
        if (name !== undefined && destination !== undefined) return [name, destination];
        throw new InvalidArgumentError("expected NAME=DESTINATION, as in cp1.example.org=cp1-admin");
    });
    return { ...before, ...Object.fromEntries(pairs) };
}
