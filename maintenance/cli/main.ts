#!/usr/bin/env node
import "../../model/checkPlatform";
import { Command } from "commander";
import { QUORATE_VERSION } from "../../model/quorateVersion";
import { EXIT, exitCodeOf, messageOf } from "../base/exitCodes";
import type { Io } from "../base/io";
import type { Notifier } from "../engine/notifier";
import { admitCommand, describeLimits, openNotifier } from "./admitCommand";
import { checkArguments } from "./checkArguments";
import { bundleCommand } from "./commands/bundleCommand";
import { certsCommand } from "./commands/certsCommand";
import { completionCommand } from "./commands/completionCommand";
import { diffCommand, reconcileCommand } from "./commands/diffCommand";
import { discoverCommand } from "./commands/discoverCommand";
import { doctorCommand } from "./commands/doctorCommand";
import { drainCommand, fenceCommand, repairCommand, undrainCommand } from "./commands/drainCommand";
import { drillCommand } from "./commands/drillCommand";
import { etcdCommand } from "./commands/etcdCommand";
import { exportCommand } from "./commands/exportCommand";
import { importCommand } from "./commands/importCommand";
import { initCommand } from "./commands/initCommand";
import { kubeconfigCommand } from "./commands/kubeconfigCommand";
import { leaveCommand } from "./commands/leaveCommand";
import { notifyCommand } from "./commands/notifyCommand";
import { pauseCommand, unpauseCommand } from "./commands/pauseCommand";
import { probeCommand } from "./commands/probeCommand";
import { rebootCommand } from "./commands/rebootCommand";
import { recoverCommand } from "./commands/recoverCommand";
import { restoreCommand } from "./commands/restoreCommand";
import { abortCommand, resumeCommand, unlockCommand } from "./commands/resumeCommand";
import { rotateCommand } from "./commands/rotateCommand";
import { shutdownCommand, startCommand } from "./commands/shutdownCommand";
import { snapshotCommand } from "./commands/snapshot/snapshotCommand";
import { statusCommand } from "./commands/statusCommand";
import { upgradeCommand } from "./commands/upgradeCommand";
import { usersCommand } from "./commands/usersCommand";
import { versionCommand } from "./commands/versionCommand";
import { versionsCommand } from "./commands/versionsCommand";
import { useDefaultClusterFile } from "./defaultClusterFile";
import { layOutHelp } from "./helpLayout";
import { ClusterNaming } from "./naming/clusterNaming";
import { withClusterNamed } from "./naming/namedOutput";
import { addExamples } from "./options/examples";
import { runProcess } from "./processIo";
import { safeOutput } from "./safeOutput";
import { withUsageHint } from "./usageHints";

const ENVIRONMENT =
    "Environment variables such as QUORATE_STACK and QUORATE_IDENTITY set options; each command's help lists them.";

const FIRST_STEPS = [
    ["doctor", "show what a drain would break; needs only a kubeconfig"],
    ["discover --save cluster.yaml", "describe an existing cluster"],
    ["reboot --cluster cluster.yaml --dry-run", "show the plan for its rolling reboot"],
    ["init --stack prod", "write the stack file for a new cluster"],
] as const;

/** Builds the CLI. Commands load their implementation when they run, so that help is instant. */
export function program(io: Io): Command {
    const quorate = new Command("quorate")
        .description(
            "Maintains highly available Kubernetes clusters that `pulumi up`, kubeadm or Kubespray has created.",
        )
        .version(QUORATE_VERSION)
        .enablePositionalOptions()
        .addCommand(leaveCommand(io), { hidden: true });
    for (const [heading, commands] of [
        ["Create a cluster:", [initCommand(io), versionsCommand(io), bundleCommand(io), kubeconfigCommand(io)]],
        ["Use an existing cluster:", [discoverCommand(io)]],
        ["Give people access:", [usersCommand(io)]],
        ["Inspect a cluster:", [statusCommand(io), doctorCommand(io), diffCommand(io), probeCommand(io)]],
        [
            "Maintain hosts:",
            [
                rebootCommand(io),
                drainCommand(io),
                undrainCommand(io),
                fenceCommand(io),
                repairCommand(io),
                upgradeCommand(io),
                reconcileCommand(io),
                certsCommand(io),
                rotateCommand(io),
                etcdCommand(io),
            ],
        ],
        ["Turn the whole cluster off and on:", [shutdownCommand(io), startCommand(io)]],
        [
            "Back up and restore:",
            [snapshotCommand(io), restoreCommand(io), recoverCommand(io), exportCommand(io), importCommand(io)],
        ],
        ["Unattended runs:", [pauseCommand(io), unpauseCommand(io), notifyCommand(io)]],
        ["Interrupted runs:", [resumeCommand(io), abortCommand(io), unlockCommand(io)]],
        ["Test with real failures:", [drillCommand(io)]],
        ["Other commands:", [completionCommand(io, () => quorate), versionCommand(io, QUORATE_VERSION)]],
    ] as const) {
        for (const command of commands) quorate.addCommand(command.helpGroup(heading));
    }
    quorate.commandsGroup("Other commands:").helpCommand(true);
    addExamples(quorate, FIRST_STEPS);
    const writeOut = (text: string) => void io.stdout.write(text);
    const writeErr = (text: string) => void io.stderr.write(text);
    for (const command of withSubcommands(quorate)) {
        describeLimits(command);
        layOutHelp(command);
        command
            .exitOverride()
            .showHelpAfterError("(run with --help for all options)")
            .configureOutput({
                writeOut,
                writeErr,
                outputError: (text) => writeErr(withUsageHint(command, withoutSecrets(text))),
            });
    }
    return quorate.addHelpText("after", `\n${ENVIRONMENT}`);
}

/** Removes from commander's errors the values that may hold a secret: URLs, an unknown option's value, surplus arguments. */
function withoutSecrets(error: string): string {
    return error
        .replace(/^(error: option '[^']*<url>' argument) '.*'(?= is invalid\.)/s, "$1")
        .replace(/^(error: option '[^']*<url>' value) '.*'(?= from env )/s, "$1")
        .replace(/^(error: unknown option '[^'=\s]*[=\s]).*'/s, "$1...'")
        .replace(/^(error: too many arguments.*? but got \d+): .*/s, "$1.\n");
}

function withSubcommands(command: Command): Command[] {
    return [command, ...command.commands.flatMap(withSubcommands)];
}

/** Runs one command line, and returns its exit status. Every error is caught here. */
export async function run(args: readonly string[], given: Io): Promise<number> {
    const { stdout, stderr, environment } = given;
    const safe = { ...given, stdout: safeOutput(stdout, environment), stderr: safeOutput(stderr, environment) };
    const naming = new ClusterNaming();
    const io = withClusterNamed(safe, naming);
    let code: number = EXIT.ok;
    let notifier: Notifier | undefined;
    try {
        const quorate = program({ ...io, exit: (status) => (code = status) });
        checkArguments(quorate, args);
        quorate.hook("preAction", (_, command) => {
            naming.select(command);
            command.setOptionValue("naming", naming);
            try {
                useDefaultClusterFile(command, io);
            } finally {
                notifier = openNotifier(command, io);
            }
            admitCommand(command);
        });
        await quorate.parseAsync(args, { from: "user" });
    } catch (error) {
        const message = messageOf(error);
        if (message !== undefined) io.stderr.write(`${message}\n`);
        notifier?.add(message?.replace(/^quorate: /, "") ?? "");
        code = exitCodeOf(error);
    }
    await notifier?.finish(code);
    return code;
}

if (require.main === module) void runProcess((io) => run(process.argv.slice(2), io));
