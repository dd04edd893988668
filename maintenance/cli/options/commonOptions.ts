import { InvalidArgumentError, Option, type Command } from "commander";
import { Duration } from "../../../model/duration";
import type { StackOutputs } from "../../adapters/pulumi/stackOutputs";
import type { DataFormat } from "../../report/dataText";
import type { ClusterNaming } from "../naming/clusterNaming";
import { limitOption, oneOf } from "./optionValues";

/** Options that every command about a cluster has. */
export interface ClusterOptions {
    readonly cluster?: string;
    /** The content of `--cluster`, which `admitCommand` reads before the command runs. */
    readonly clusterFile?: StackOutputs;
    /** For refusals, as in `snapshot create`; set together with `clusterFile`. */
    readonly commandName?: string;
    readonly outputs?: string;
    readonly stack?: string;
    readonly cwd: string;
    readonly identity?: string;
    readonly ssh?: "builtin" | "openssh";
    readonly sshConfig?: string;
    readonly askSudoPassword?: boolean;
    readonly sudoPasswordFile?: string;
    readonly kubeconfig?: string;
    readonly context?: string;
    /** Is told which kubeconfig is used, for the commands in messages. */
    readonly naming?: ClusterNaming;
    readonly json: boolean;
    readonly format?: DataFormat;
    readonly timeout: Duration;
    /** `--timeout`, unless it is the command's default. */
    readonly explicitTimeout?: Duration;
}

/** The options that select the output format. */
export type FormatOptions = Pick<ClusterOptions, "format" | "json">;

/** The machine-readable output format; undefined for text. `--json` is short for `-o json`. */
export function dataFormat({ format, json }: FormatOptions): DataFormat | undefined {
    return format ?? (json ? "json" : undefined);
}

/** Adds the {@link ClusterOptions}. @param timeout the description and default of this command's `--timeout` */
export function addClusterOptions(
    command: Command,
    timeout = { meaning: "timeout for each request", value: "10s" },
    moreFormats: readonly string[] = [],
): Command {
    addSourceOptions(command);
    inGroup("The cluster:", [
        new Option("--identity <file>", "SSH private key, at most 1 MiB (default: the SSH agent)").env(
            "QUORATE_IDENTITY",
        ),
        new Option(
            "--kubeconfig <file>",
            "kubeconfig, at most 16 MiB (default: the stack's output when it shows secrets, else $KUBECONFIG; with --cluster, as kubectl finds it)",
        ).env("QUORATE_KUBECONFIG"),
        new Option(
            "--context <name>",
            "kubeconfig context; without --kubeconfig it is looked up in the stack's kubeconfig, then in $KUBECONFIG or ~/.kube/config (default: that of the cluster file, else the current context)",
        ).argParser(notBlank("the name of a context")),
        timeoutOption(timeout),
    ]).forEach((option) => command.addOption(option));
    inGroup("SSH:", [
        new Option("--ssh <client>", "SSH client (default: openssh with --cluster or --ssh-config, else builtin)")
            .choices(["builtin", "openssh"])
            .env("QUORATE_SSH"),
        ...loginOptions(),
    ]).forEach((option) => command.addOption(option));
    command.on("option:timeout", () => command.setOptionValue("explicitTimeout", command.getOptionValue("timeout")));
    return addFormatOptions(command, moreFormats);
}

const SOURCES = ["stack", "outputs", "cluster"];

/** Adds the options that select the cluster. */
export function addSourceOptions(command: Command): void {
    inGroup("The cluster:", [
        new Option("--stack <name>", "read the cluster from this Pulumi stack")
            .argParser(notBlank("a name: without one Pulumi takes whichever stack is selected"))
            .env("QUORATE_STACK"),
        cwdOption(),
        new Option(
            "--outputs <file>",
            "read the cluster from the output of `pulumi stack output --json`: UTF-8 or UTF-16, at most 64 MiB; `-` is standard input",
        )
            .conflicts("stack")
            .env("QUORATE_OUTPUTS"),
        new Option(
            "--cluster <file>",
            "read a kubeadm or Kubespray cluster from the file that `quorate discover` printed: UTF-8 or UTF-16, at most 4 MiB; `-` is standard input (default: ./cluster.yaml, without --stack and --outputs)",
        )
            .conflicts(["stack", "outputs"])
            .env("QUORATE_CLUSTER"),
    ]).forEach((option) => command.addOption(option));
    for (const source of SOURCES) {
        for (const other of SOURCES.filter((each) => each !== source)) preferCommandLine(command, source, other);
    }
}

/** The options about OpenSSH's configuration and sudo. */
export function loginOptions(): Option[] {
    return [
        new Option("--ssh-config <file>", "configuration file for --ssh openssh (default: ~/.ssh/config)").env(
            "QUORATE_SSH_CONFIG",
        ),
        new Option("--ask-sudo-password", "ask for the hosts' sudo password on the terminal"),
        new Option(
            "--sudo-password-file <file>",
            "read that password from the first line of a file; `-` is standard input",
        ).env("QUORATE_SUDO_PASSWORD_FILE"),
    ];
}

/** Adds `-o` and its other spellings. */
export function addFormatOptions(command: Command, more: readonly string[] = []): Command {
    const formats = ["json", "yaml", ...more];
    inGroup("Output:", [
        new Option("-o, --format <format>", "machine-readable output")
            .choices(formats)
            // kubectl accepts -o=json.
            .argParser((text) => oneOf(formats, text.replace(/^=/, "")))
            .conflicts("json"),
        new Option("--output <format>", "same as -o").choices(formats).conflicts("json"),
        new Option("--json", "short for -o json").default(false),
    ]).forEach((option) => command.addOption(option));
    return command.on("option:output", (format: string) => command.setOptionValueWithSource("format", format, "cli"));
}

/** For commands that need only a kubeconfig: `--kubeconfig` or `--context` overrides a stack from the environment. */
export function takeKubeconfigAlone(command: Command): void {
    for (const written of ["kubeconfig", "context"]) {
        for (const source of SOURCES) preferCommandLine(command, source, written);
    }
}

/** Puts the options under their own heading in the help. */
export function inGroup(heading: string, options: readonly Option[]): readonly Option[] {
    return options.map((option) => option.helpGroup(heading));
}

/** Lets an option on the command line override a conflicting one from the environment. */
function preferCommandLine(command: Command, name: string, to: string): void {
    command.on(`optionEnv:${name}`, () => {
        if (command.getOptionValueSource(to) === "cli") command.setOptionValueWithSource(name, undefined, "default");
    });
}

/** `--timeout` with a duration such as `10s` or `1m30s`. */
export function timeoutOption({ meaning, value }: { readonly meaning: string; readonly value: string }): Option {
    return limitOption("--timeout <duration>", meaning, value);
}

/** `--cwd`, the directory of a Pulumi project. */
export function cwdOption(meaning = "directory of the Pulumi project"): Option {
    return new Option("--cwd <dir>", meaning).default(process.cwd(), "the current directory").env("QUORATE_CWD");
}

/** Rejects an empty name, so that a script with an unset variable does not reboot another cluster. */
function notBlank(expected: string): (text: string) => string {
    return (text) => {
        if (text.trim() !== "") return text;
        throw new InvalidArgumentError(`expected ${expected}`);
    };
}
