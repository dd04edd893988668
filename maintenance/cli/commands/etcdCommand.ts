import { Command, Option } from "commander";
import { Duration } from "../../../model/duration";
import type { Io } from "../../base/io";
import { addClusterOptions, type ClusterOptions } from "../options/commonOptions";
import { addExamples } from "../options/examples";
import { durationOption } from "../options/optionValues";
import { addChangeOptions, addHostArgument, type ChangeOptions, ONE_HOST_SELECTOR_OPTION } from "../options/runOptions";

const session = () => require("../session") as typeof import("../session");
const hosts = () => require("../hostsOfCluster") as typeof import("../hostsOfCluster");

/** `quorate etcd`: its members and their data. */
export function etcdCommand(io: Io): Command {
    const command = new Command("etcd")
        .summary("maintain etcd's members and data")
        .description(
            "These commands need only SSH, unless you pass --selector. Those that change etcd take the cluster lock, and after an interruption are continued by `quorate resume` or by running them again.",
        );
    for (const subcommand of [...memberCommands(io), ...dataCommands(io)]) command.addCommand(subcommand);
    return command;
}

function memberCommands(io: Io): Command[] {
    const members = subcommand("members", "list the members and their health", {
        description: "Queries each member's host; works without quorum.\nExits with 4 if a member is not healthy.",
        example: ["--cluster cluster.yaml -o json", "for scripts"],
    }).action(async (options: ClusterOptions) => {
        const { listMembers } = require("./runEtcdMembers") as typeof import("./runEtcdMembers");
        io.exit(await hosts().withHosts(options, io, (cluster) => listMembers(cluster, options, io)));
    });
    const moveLeader = subcommand("move-leader", "transfer leadership to another member", {
        description: "Transfers leadership, for example away from a member with a slow disk.",
        example: ["cp2 --cluster cluster.yaml", "make the member of cp2 the leader"],
        changes: [],
    })
        .argument("[host]", "host of the new leader (default: any other healthy member)")
        .addOption(ONE_HOST_SELECTOR_OPTION)
        .action(async (named: string | undefined, options: ChangeOptions) => {
            const host = await session().selectedHost(named, options, io);
            await session().runOnHosts(options, io, (cluster, jobs) => jobs.moveLeaderJob(cluster, host));
        });
    const promote = subcommand("promote", "promote a learner to a voting member", {
        description:
            "Waits until the learner has caught up. A join does this by itself; use this command after an interrupted join.",
        example: ["cp3 --cluster cluster.yaml", "promote the learner on cp3"],
        changes: [],
    });
    addHostArgument(promote, "host whose member is a learner").action(async (named: string, options: ChangeOptions) => {
        const host = await session().selectedHost(named, options, io);
        await session().runOnHosts(options, io, (cluster, jobs) => jobs.promoteJob(cluster, host));
    });
    const remove = subcommand("remove", "remove a dead or unknown member", {
        description:
            "Exits with 4 if the other members would have no quorum, and for a healthy member on a configured host: remove that host instead. Without a terminal it needs --yes.",
        example: ["8e9e05c52164694d --cluster cluster.yaml --dry-run", "check that the others have quorum without it"],
        changes: [],
    });
    addHostArgument(remove, "the member's host, or its ID as `quorate etcd members` prints it", "member").action(
        async (named: string, options: ChangeOptions) => {
            const member = await session().selectedHost(named, options, io);
            await session().runOnHosts(options, io, (cluster, jobs) => jobs.removeJob(cluster, member));
        },
    );
    const replace = subcommand("replace", "replace a member whose data is lost or corrupt", {
        description:
            "Stops the member and the API server on its host, sets its data aside, removes it, and adds a new member that gets its data from the others. The others must be healthy. Without a terminal it needs --yes.",
        example: ["cp2 --cluster cluster.yaml", "the etcd disk of cp2 was replaced, and is empty"],
        changes: [
            new Option("--even-healthy", "replace a member that still responds, such as a corrupt one").default(false),
        ],
    });
    addHostArgument(replace, "a reachable host").action(
        async (named: string, options: ChangeOptions & { evenHealthy: boolean }) => {
            const host = await session().selectedHost(named, options, io);
            await session().runOnHosts(options, io, (cluster, jobs) => jobs.replaceJob(cluster, host, options));
        },
    );
    return [members, moveLeader, promote, remove, replace];
}

function dataCommands(io: Io): Command[] {
    const timeout = "1m";
    const check = subcommand("check", "detect data corruption", {
        description:
            "Compares every member's database hash at the same revision, and changes nothing.\nExits with 4 and names the host if one differs.",
        example: ["--cluster cluster.yaml", "after a disk failure, for example"],
        timeout,
    }).action(async (options: ClusterOptions) => {
        const { checkEtcd } = require("./runEtcdCheck") as typeof import("./runEtcdCheck");
        io.exit(await hosts().withHosts(options, io, (cluster) => checkEtcd(cluster, options, io)));
    });
    const defrag = subcommand("defrag", "return free space in the databases to the file system", {
        description:
            "Defragments one member at a time, the leader last, while all members are healthy. A member is unresponsive meanwhile, so leadership and API requests are moved away from it first. Skips databases of which more than half is in use, or less than 100 MiB is free.",
        example: ["--cluster cluster.yaml --dry-run", "show which databases need it"],
        changes: [new Option("--force", "defragment every database, however little that frees").default(false)],
        timeout,
    }).action((options: ChangeOptions & { force: boolean }) =>
        session().runOnHosts(options, io, (cluster, jobs) => jobs.defragJob(cluster, options)),
    );
    const compact = subcommand("compact", "discard old revisions (compaction)", {
        description:
            "API servers compact etcd every 5 minutes; use this command after a burst of writes. The freed space stays inside the databases until `quorate etcd defrag`.",
        example: ["--cluster cluster.yaml", "keep only the last two minutes"],
        changes: [durationOption("--keep <duration>", "history to keep for watches and lists in progress", "2m")],
        timeout,
    }).action((options: ChangeOptions & { keep: Duration }) =>
        session().runOnHosts(options, io, (cluster, jobs) => jobs.compactJob(cluster, options)),
    );
    const repair = subcommand("repair", "make etcd accept writes again after it has reached its quota", {
        description:
            "Compacts, defragments one member at a time, clears the alarm NOSPACE, and checks that each member accepts a write. Do not restart members meanwhile.\nExits with 4 if that would not help, and reports what fills the databases or which member is corrupt, and what to do.",
        example: ["--cluster cluster.yaml", "`quorate status` reports the alarm NOSPACE"],
        changes: [],
        timeout,
    }).action((options: ChangeOptions) =>
        session().runOnHosts(options, io, (cluster, jobs) => jobs.repairJob(cluster)),
    );
    return [check, defrag, compact, repair];
}

interface Subcommand {
    readonly description: string;
    readonly example: readonly [options: string, purpose: string];
    /** The subcommand's own options. Set only if it changes etcd. */
    readonly changes?: readonly Option[];
    readonly timeout?: string;
}

function subcommand(
    name: string,
    summary: string,
    { description, example, changes, timeout = "10s" }: Subcommand,
): Command {
    const command = new Command(name).summary(summary).description(description);
    addExamples(command, [example]);
    addClusterOptions(command, { meaning: "timeout for each short request", value: timeout });
    if (changes !== undefined) addChangeOptions(command, changes);
    return command;
}
