import { Argument, Command, InvalidArgumentError, Option } from "commander";
import { Duration } from "../../../model/duration";
import type { Io } from "../../base/io";
import { parseUserName } from "../../base/userName";
import { addClusterOptions, type ClusterOptions, inGroup, takeKubeconfigAlone } from "../options/commonOptions";
import { addExamples } from "../options/examples";
import { durationOption, orUsageError } from "../options/optionValues";
import type { AddUserOptions } from "./runUsers";

/** Kubernetes issues no token for less. */
const SHORTEST = Duration.seconds(600);
/** The lifetime of a cluster's CA. */
const LONGEST = Duration.days(3650);

const implementation = () => require("./runUsers") as typeof import("./runUsers");

/** `quorate users`: personal kubeconfigs. */
export function usersCommand(io: Io): Command {
    return new Command("users")
        .summary("issue, list and revoke personal kubeconfigs")
        .description(
            "Gives each person and pipeline a kubeconfig that has one role, expires, and can be revoked. Needs only an admin kubeconfig, on any Kubernetes cluster.",
        )
        .addCommand(addCommand(io))
        .addCommand(listCommand(io))
        .addCommand(revokeCommand(io));
}

function addCommand(io: Io): Command {
    const command = subcommand("add", "print a personal kubeconfig for a user and a role")
        .description(
            "Creates a ServiceAccount for the user in the namespace quorate-users, binds the role, and prints a kubeconfig with a token that expires. If standard output is a file, it gets mode 0600.\nFor an existing user, it revokes the earlier kubeconfig and replaces the role.",
        )
        .addArgument(userArgument("a name or an e-mail address"));
    inGroup("The user's access:", [
        new Option("--role <name>", "view, edit, admin, cluster-admin, another ClusterRole, or a Role of --namespace")
            .argParser(roleName)
            .makeOptionMandatory(),
        new Option("-n, --namespace <name>", "grant the role only in this namespace (default: cluster-wide)").argParser(
            namespaceName,
        ),
        durationOption("--expires <duration>", "how long the kubeconfig is valid", "30d").argParser(lifetime),
    ]).forEach((option) => command.addOption(option));
    addExamples(command, [
        ["ann@example.org --role view --stack prod > ann.conf", "read workloads in all namespaces, but no Secrets"],
        ["shop-ci --role edit -n shop --expires 90d --cluster cluster.yaml > ci.conf", "deploy to one namespace"],
    ]);
    return command.action((user: string, options: AddUserOptions) => implementation().runAddUser(user, options, io));
}

function listCommand(io: Io): Command {
    const command = subcommand("list", "list the users, their roles, and when their kubeconfigs expire").description(
        "Lists every user of `quorate users add`, with the roles of all bindings that name the user.",
    );
    addExamples(command, [["--cluster cluster.yaml", "sorted by name"]]);
    return command.action((options: ClusterOptions) => implementation().runListUsers(options, io));
}

function revokeCommand(io: Io): Command {
    const command = subcommand("revoke", "revoke a user's kubeconfig")
        .description(
            "Deletes the user's ServiceAccount and role binding. API servers reject the token within ten seconds. Exits with 4 if there is no such user.",
        )
        .addArgument(userArgument("a name from `quorate users list`"));
    addExamples(command, [["ann@example.org --cluster cluster.yaml", "a lost laptop"]]);
    return command.action((user: string, options: ClusterOptions) => implementation().runRevokeUser(user, options, io));
}

function subcommand(name: string, summary: string): Command {
    const command = new Command(name).summary(summary);
    addClusterOptions(command, { meaning: "timeout for each API request", value: "30s" });
    takeKubeconfigAlone(command);
    return command;
}

function userArgument(meaning: string): Argument {
    return new Argument("<user>", meaning).argParser((text) => orUsageError(() => parseUserName(text)));
}

/** A role's name is a segment of a path. */
function roleName(text: string): string {
    if (/^[^/%]+$/.test(text) && !/^[.\s]*$/.test(text)) return text;
    throw new InvalidArgumentError("expected the name of a role, such as view");
}

/** An unset shell variable must not mean "cluster-wide". */
function namespaceName(text: string): string {
    if (/^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/.test(text)) return text;
    throw new InvalidArgumentError("expected the name of one namespace");
}

function lifetime(text: string): Duration {
    const duration = orUsageError(() => Duration.parse(text));
    if (!SHORTEST.isLongerThan(duration) && !duration.isLongerThan(LONGEST)) return duration;
    throw new InvalidArgumentError("expected 10m to 3650d");
}
