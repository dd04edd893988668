import { InvalidArgumentError, Option, type Command } from "commander";
import { Duration } from "../../../model/duration";
import { shellQuote } from "../../../steps/shellQuote";
import { parseNewWindow } from "../../base/window";
import type { Notifier } from "../../engine/notifier";
import type { Supervisor } from "../../engine/unattended/supervisor";
import type { Repeatable } from "../../probe/applications";
import type { Method } from "../../probe/ingressRequests";
import { servedStatuses, SUCCESS } from "../../probe/servedStatuses";
import { type BudgetOptions, budgetOptions } from "./budgetOptions";
import { type ClusterOptions, inGroup } from "./commonOptions";
import { addNames, durationOption, limitOption, listOption, orUsageError, rateOption } from "./optionValues";
import { applicationOptions, PROBER_DEFAULTS, requestOptions } from "./requestOptions";

/** Options of every command that changes a cluster. */
export interface ChangeOptions extends ClusterOptions {
    readonly dryRun?: boolean;
    readonly yes?: boolean;
    readonly takeOver?: boolean;
}

/** The options from which a session is built. */
export type SessionOptions = ChangeOptions & Partial<RunOptions>;

/** Options of rolling runs. */
export interface RunOptions extends ChangeOptions, Partial<BudgetOptions> {
    readonly pool?: readonly string[];
    readonly selector?: string;
    readonly notify?: string;
    /** Set by `openNotifier` before the command runs. */
    readonly notifier?: Notifier;
    readonly unattended?: boolean;
    /** Set by `runRolling` for an unattended run. */
    readonly supervisor?: Supervisor;
    readonly verbose?: boolean;
    readonly probe: boolean;
    readonly probeIngress?: Repeatable;
    readonly probeIngressHost?: Repeatable;
    readonly probeCaFile?: string;
    readonly probeMethod?: readonly Method[];
    readonly probeBodyFile?: string;
    readonly probeContentType?: string;
    readonly probeExpectStatus?: string;
    readonly probeTimeout?: Duration;
    readonly probeRate?: number;
}

/** Options of `quorate resume` and `quorate abort`. */
export interface ContinueOptions extends RunOptions {
    readonly run?: string;
    readonly key?: string;
}

export const DRY_RUN_OPTION = new Option("--dry-run", "print the plan, and change nothing").default(false);

export const NOTIFY_OPTION = webhookOption(
    "--notify <url>",
    "Slack, Discord, Teams or plain webhook to notify of the start and the outcome",
);

/** An option whose value is a webhook's URL. */
export function webhookOption(flags: `${string} <url>`, description: string): Option {
    return new Option(flags, description).argParser(webAddress).env("QUORATE_NOTIFY");
}

export const YES_OPTION = new Option(
    "-y, --yes",
    "do not ask for confirmation; implied without a terminal, except for what cannot be undone",
).default(false);

export const TAKE_OVER_OPTION = new Option(
    "--take-over",
    "take the host lock from a process on another machine that is no longer running",
).default(false);

/** `--key`, the file with the secret key that decrypts a snapshot. */
export function keyOption(purpose: string): Option {
    return new Option("--key <file>", `${purpose} (default: the keys in ~/.local/share/quorate/keys)`);
}

/** Adds the options of a command that takes the host lock. @param own the command's specific options */
export function addChangeOptions(command: Command, own: readonly Option[]): void {
    inGroup("The run:", [...own, DRY_RUN_OPTION, YES_OPTION, TAKE_OVER_OPTION]).forEach((option) =>
        command.addOption(option),
    );
}

/** The application that a run's prober measures. */
export function ingressOptions(): Option[] {
    return [
        ...applicationOptions("--probe-ingress", "--probe-ingress-host"),
        ...requestOptions("--probe-"),
        new Option(
            "--probe-expect-status <list>",
            `HTTP statuses that count as success (default: ${SUCCESS.text})`,
        ).argParser((text) => orUsageError(() => servedStatuses(text).text)),
        rateOption("--probe-rate <number>", `ingress requests a second (default: ${PROBER_DEFAULTS.rate})`),
    ];
}

/** The prober's options. Each conflicts with `--no-probe`, which would make it ineffective. */
const PROBER_OPTIONS: readonly Option[] = [
    ...ingressOptions(),
    limitOption("--probe-timeout <duration>", `timeout for each of its requests (default: ${PROBER_DEFAULTS.timeout})`),
    ...budgetOptions(),
].map((option) => option.conflicts("probe"));

/** The prober's options that differ from their defaults, as a shell takes them. A URL that may hold a secret is replaced by `URL`. */
export function proberOptionsOf(options: Partial<RunOptions>): string[] {
    // The methods are one comma-separated value. Every other list is written as a repeated option.
    const values: Readonly<Record<string, unknown>> = { ...options, probeMethod: options.probeMethod?.join(",") };
    return PROBER_OPTIONS.flatMap((option) =>
        [values[option.attributeName()] ?? []]
            .flat()
            .map(String)
            .filter((value) => value !== String(option.defaultValue))
            .map((value) => `--${option.name()} ${/:\/\/.*[@?]/.test(value) ? "URL" : shellQuote(value)}`),
    );
}

/** The options that `resume` and `abort` also take. */
export const RUN_OPTIONS: readonly Option[] = [
    ...inGroup("The run:", [
        NOTIFY_OPTION,
        new Option("--verbose", "list the phases in the plan, and each probed target in the result"),
    ]),
    ...inGroup("Measurement:", [
        new Option("--no-probe", "do not measure availability during the run").default(true),
        ...PROBER_OPTIONS,
    ]),
];

/** The options that only a new run takes, including its hooks. */
export const NEW_RUN_OPTIONS: readonly Option[] = inGroup("The run:", [
    DRY_RUN_OPTION,
    YES_OPTION,
    new Option(
        "--window <window>",
        'maintenance window in which hosts may start, e.g. "Mon-Fri 22:00-05:00 Europe/Berlin"; the zone is UTC or an IANA name, not an ambiguous abbreviation such as BST or EST',
    )
        .argParser((text) => orUsageError(() => parseNewWindow(text).text))
        .env("QUORATE_WINDOW"),
    new Option("--ignore-gate <name>", "do not evaluate these gates of healthChecks, separated by commas").argParser(
        addNames,
    ),
    new Option("--hook-before <command>", "run on this machine before each host, with HOST, ROLE and QUORATE_RUN set"),
    new Option("--hook-after <command>", "run on this machine after each host"),
]);

/** `--unattended` and `--host-delay`. @param selects what an unattended run of this command maintains */
export function unattendedOptions(selects: string, implied: Readonly<Record<string, unknown>> = {}): readonly Option[] {
    return inGroup("The run:", [
        new Option(
            "--unattended",
            `for a timer: roll back a killed run, obey \`quorate pause\`, and stay stopped after a fault; ${selects}`,
        ).implies(implied),
        durationOption("--host-delay <duration>", "time to wait between hosts, e.g. 10m (default: none)"),
    ]);
}

/** `--host`, for rolling commands. */
export const HOST_OPTION = listOption("--host <name...>", "only these hosts, separated by commas or spaces", "all");

/** `--pool`, for a command with {@link HOST_OPTION}. */
export const POOL_OPTION = listOption(
    "--pool <name...>",
    "only workers of these pools, separated by commas or spaces",
    "all",
);

/** `--selector`. Repeating it narrows the selection. An empty one, as from an unset shell variable, must not mean "all". */
export function selectorOption(meaning = "only nodes that match this label selector, as in kubectl"): Option {
    return new Option("-l, --selector <labels>", meaning).argParser((text: string, before: string | undefined) => {
        if (text.trim() === "") throw new InvalidArgumentError("expected a label selector, such as disk=ssd");
        return before === undefined ? text : `${before},${text}`;
    });
}

/** `--selector`, for a command that takes one host. */
export const ONE_HOST_SELECTOR_OPTION = selectorOption(
    "select the host by a label selector that matches exactly one node",
).helpGroup("Which hosts:");

/** Adds the argument of a command that needs one host, and `--selector`, which can replace it. */
export function addHostArgument(command: Command, meaning: string, name = "host"): Command {
    return command
        .argument(`[${name}]`, `${meaning}; required without --selector`)
        .addOption(ONE_HOST_SELECTOR_OPTION)
        .hook("preAction", () => {
            if (command.args.length === 0 && command.getOptionValue("selector") === undefined)
                command.error(`error: missing required argument '${name}'`, { code: "commander.missingArgument" });
        });
}

/** Lets a command with {@link HOST_OPTION} take hosts as arguments, too: `quorate reboot w1`. */
export function addHostArguments(command: Command): void {
    command.argument("[host...]", "only these hosts; same as --host", addNames).hook("preAction", () => {
        const [hosts = []] = command.processedArgs as [string[]?];
        command.setOptionValue("host", [...(command.getOptionValue("host") as string[]), ...hosts]);
    });
}

/**
 * Validates a webhook's URL up front, because a failed notification does not stop a run. @throws InvalidArgumentError
 */
function webAddress(text: string): string {
    if (URL.canParse(text) && /^https?:$/.test(new URL(text).protocol)) return text;
    throw new InvalidArgumentError("expected a URL that starts with https:// or http://");
}
