import { Command } from "commander";
import { bmc } from "./commands/bmc";
import { followConsole } from "./commands/console";
import { down } from "./commands/down";
import { env } from "./commands/env";
import { power } from "./commands/power";
import { reboot } from "./commands/reboot";
import { type ResetOptions, reset } from "./commands/reset";
import { ssh } from "./commands/ssh";
import { status } from "./commands/status";
import { type UpOptions, up } from "./commands/up";
import { upgrade } from "./commands/upgrade";
import { LabError, exitCode } from "./errors";
import { handleInterrupts } from "./interrupts";

const TRAITS_HELP = "comma-separated traits of a new host; an unknown name lists them all";

/** A command's work; a number is its exit status. */
type Work = () => Promise<number | void>;

function program(run: (work: Work) => Promise<void>): Command {
    const lab = new Command("npm run lab --").enablePositionalOptions().showHelpAfterError();
    lab.description("A highly available cluster on eight hosts, all on this machine.");
    lab.command("up", { isDefault: true })
        .description("create whatever does not exist yet")
        .option("--profile <name>", "the cluster's topology; an unknown name lists them all")
        .option("--release <name>", "the versions to install; an unknown name lists them all")
        .option("--etcd-disk", "give the last etcd member a disk of its own, for the disk-full drill")
        .action((options: UpOptions) => run(() => up(options)));
    lab.command("down")
        .description("remove everything but the cache")
        .action(() => run(down));
    lab.command("status")
        .description("show the hosts (power, SSH, memory, disk) and the cluster")
        .action(() => run(status));
    lab.command("env")
        .description("print shell exports for kubectl and pulumi")
        .action(() => run(env));
    lab.command("ssh")
        .description("open a shell or run a command on a host")
        .argument("<host>")
        .argument("[command...]")
        .passThroughOptions()
        .action((host: string, command: string[]) => run(() => ssh(host, command)));
    lab.command("console")
        .description("follow a host's console")
        .argument("<host>")
        .action((host: string) => run(() => followConsole(host)));
    lab.command("power")
        .description("cut a host's power, or start it; also for spare hosts")
        .argument("<host>", "a host, or several separated by commas to switch them simultaneously")
        .argument("<state>", "on or off")
        .option("--traits <names>", TRAITS_HELP)
        .action((host: string, state: string, options: { traits?: string }) =>
            run(() => power(host, state, options.traits)),
        );
    lab.command("bmc")
        .description("run an IPMI BMC for each host, for quorate fence and quorate repair")
        .action(() => run(bmc));
    forwarding(lab, "reboot", "reboot all hosts under load with quorate reboot").action((options: string[]) =>
        run(() => reboot(options)),
    );
    forwarding(lab, "upgrade", "stage the next release and activate it under load with quorate upgrade").action(
        (options: string[]) => run(() => upgrade(options)),
    );
    lab.command("reset")
        .description("delete hosts with all their data, and start new ones")
        .argument("[host...]", "default: all hosts of the lab's profile")
        .option("--new-keys", "use new SSH host keys, as after a reinstall")
        .option("--traits <names>", TRAITS_HELP)
        .action((hosts: string[], options: ResetOptions) => run(() => reset(hosts, options)));
    return lab;
}

/** Adds a command that forwards all its options to `quorate`. */
function forwarding(lab: Command, name: string, description: string): Command {
    return lab
        .command(name)
        .description(`${description}; further options are passed to it`)
        .argument("[option...]")
        .allowUnknownOption()
        .passThroughOptions()
        .helpOption(false);
}

async function main(): Promise<number> {
    let status: number = exitCode.ok;
    const lab = program(async (work) => {
        status = (await work()) ?? exitCode.ok;
    });
    for (const command of [lab, ...lab.commands]) command.exitOverride();
    const interrupts = handleInterrupts();
    try {
        await lab.parseAsync();
        return interrupts.happened() ? exitCode.interrupted : status;
    } catch (error) {
        return interrupts.happened() ? exitCode.interrupted : report(error);
    }
}

function report(error: unknown): number {
    if (error instanceof LabError) {
        process.stderr.write(`lab: ${error.message}\n`);
        return error.exitStatus;
    }
    const { code, exitCode: status, stack } = error as { code?: string; exitCode?: number; stack?: string };
    if (code?.startsWith("commander.")) return status === 0 ? exitCode.ok : exitCode.usage;
    process.stderr.write(`lab: ${stack ?? String(error)}\n`);
    return exitCode.failed;
}

void main().then((status) => process.exit(status));
