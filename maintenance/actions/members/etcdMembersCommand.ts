import { Command, Option } from "commander";
import { addClusterOptions, howItBegins, inGroup, takeOver, type ClusterOptions } from "../../command/commonOptions";
import { examples } from "../../command/examples";
import type { Io } from "../../base/io";

/** Of everything that changes members. */
export interface MemberOptions extends ClusterOptions {
    readonly dryRun: boolean;
    readonly yes: boolean;
}

export interface ReplaceOptions extends MemberOptions {
    readonly evenHealthy: boolean;
    readonly takeOver: boolean;
}

/** `quorate etcd members` */
export function membersCommand(io: Io): Command {
    return subcommand(
        "members",
        "every member, and how it is",
        "Asks the hosts of all members, also without quorum.\nExits with 4 when a member is not healthy.",
        ["--stack prod -o json", "for programs"],
    ).action(async (options: ClusterOptions) => {
        const { runEtcdMembers } = require("./runEtcdMembers") as typeof import("./runEtcdMembers");
        io.exit(await runEtcdMembers(options, io));
    });
}

/** `quorate etcd move-leader` */
export function moveLeaderCommand(io: Io): Command {
    return changing(
        "move-leader",
        "hand leadership to another member",
        "For example away from a slow disk. Costs no request.",
        ["cp2 --stack prod", "the member of cp2 is to lead"],
    )
        .argument("[host]", "host whose member is to lead; another healthy one when left out")
        .action(async (host: string | undefined, options: MemberOptions) => {
            const { runMoveLeader } = require("./runMemberChanges") as typeof import("./runMemberChanges");
            io.exit(await runMoveLeader(host, options, io));
        });
}

/** `quorate etcd promote` */
export function promoteCommand(io: Io): Command {
    return changing(
        "promote",
        "give a learner its vote",
        "Waits until it has what the others have. A join does this by itself; this is for one that broke off.",
        ["cp3 --stack prod", "the learner on cp3"],
    )
        .argument("<host>", "host whose member is a learner")
        .action(async (host: string, options: MemberOptions) => {
            const { runPromote } = require("./runMemberChanges") as typeof import("./runMemberChanges");
            io.exit(await runPromote(host, options, io));
        });
}

/** `quorate etcd remove` */
export function removeCommand(io: Io): Command {
    return changing(
        "remove",
        "take a dead or unknown member out",
        "Exits with 4 when the others would be no quorum, and for a member that answers and whose host is configured: take that host out of `hosts` and run `pulumi up`.",
        ["8e9e05c52164694d --stack prod --dry-run", "would the others be a quorum without it?"],
    )
        .argument("<member>", "its host, or its id as `quorate etcd members` prints it")
        .action(async (member: string, options: MemberOptions) => {
            const { runRemove } = require("./runMemberChanges") as typeof import("./runMemberChanges");
            io.exit(await runRemove(member, options, io));
        });
}

/** `quorate etcd replace` */
export function replaceCommand(io: Io): Command {
    const command = changing(
        "replace",
        "begin a member anew that has lost or damaged its data",
        "Its etcd member ends, with an API server beside it, its data is kept aside, its old member goes, and a new one gets everything from the others. The others must be healthy.\nAfter an interruption the same command goes on where it was.",
        ["cp2 --stack prod", "the disk of cp2 was lost, and is empty now"],
    ).argument("<host>", "host that lives");
    inGroup("Which member:", [
        new Option("--even-healthy", "also one that answers: its data differs from that of the others").default(false),
        takeOver(),
    ]).forEach((option) => command.addOption(option));
    return command.action(async (host: string, options: ReplaceOptions) => {
        const { runReplace } = require("./runReplace") as typeof import("./runReplace");
        io.exit(await runReplace(host, options, io));
    });
}

type Example = readonly [options: string, purpose: string];

function subcommand(name: string, summary: string, description: string, example: Example): Command {
    const command = new Command(name).summary(summary).description(description);
    command.addHelpText("after", examples(command, [example]));
    return addClusterOptions(command, { meaning: "longest wait for one answer", value: "10s" });
}

function changing(name: string, summary: string, description: string, example: Example): Command {
    const command = subcommand(name, summary, description, example);
    howItBegins().forEach((option) => command.addOption(option));
    return command;
}
