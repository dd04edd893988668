import { InvalidArgumentError, Option, type Command } from "commander";
import type { Duration } from "../../model/duration";
import { servedStatuses } from "../probe/servedStatuses";
import { parseNewWindow } from "../base/window";
import { budgetOptions, type BudgetOptions } from "./budgetOptions";
import { inGroup, type ClusterOptions } from "./commonOptions";
import { addNames, limitOption, listOption, orUsageError, rateOption } from "./optionValues";

/** Options of everything that goes on with a run. */
export interface RunOptions extends ClusterOptions, Partial<BudgetOptions> {
    readonly notify?: string;
    readonly probe: boolean;
    readonly probeIngress?: string;
    readonly probeIngressHost?: string;
    readonly probeExpectStatus?: string;
    readonly probeTimeout?: Duration;
    readonly probeRate?: number;
}

/** Options of `quorate resume` and `quorate abort`. */
export interface ContinueOptions extends RunOptions {
    readonly run?: string;
}

/** Options of everything that begins a run. */
export interface NewRunOptions extends RunOptions {
    readonly dryRun: boolean;
    /** Begins without asking. */
    readonly yes?: boolean;
    readonly window?: string;
    readonly hookBefore?: string;
    readonly hookAfter?: string;
}

/** What the prober is told. Beside `--no-probe` it would be without effect, and is a usage error that names both. */
const PROBER_OPTIONS: readonly Option[] = [
    new Option("--probe-ingress <url>", "application behind the ingress that is measured, e.g. http://10.89.0.10/"),
    new Option("--probe-ingress-host <name>", "its name, where the address is not it"),
    new Option("--probe-expect-status <list>", "its answers that count as served (default: the prober's)").argParser(
        (text) => orUsageError(() => servedStatuses(text).text),
    ),
    limitOption("--probe-timeout <duration>", "longest wait for one answer to it (default: the prober's)"),
    rateOption("--probe-rate <number>", "ingress requests a second (default: the prober's)"),
    ...budgetOptions(),
].map((option) => option.conflicts("probe"));

/** What resumed and aborted runs take as well. */
export const RUN_OPTIONS: readonly Option[] = [
    ...inGroup("The run:", [
        new Option("--notify <url>", "webhook that is told of start and end, POSTed as JSON")
            .argParser(webAddress)
            .env("QUORATE_NOTIFY"),
    ]),
    ...inGroup("The measurement beside it:", [
        new Option("--no-probe", "do not measure availability meanwhile"),
        ...PROBER_OPTIONS,
    ]),
];

/** How a new run begins, and what goes on around each of its hosts. */
export const NEW_RUN_OPTIONS: readonly Option[] = inGroup("The run:", [
    new Option("--dry-run", "print the plan, change nothing").default(false),
    new Option("--yes", "begin without asking, as where input or output is no terminal").default(false),
    new Option(
        "--window <window>",
        'maintenance window in which hosts may start, e.g. "Mon-Fri 22:00-05:00 Europe/Berlin"; the zone is UTC or an IANA name, not an ambiguous abbreviation such as BST or EST',
    )
        .argParser((text) => orUsageError(() => parseNewWindow(text).text))
        .env("QUORATE_WINDOW"),
    new Option("--hook-before <command>", "run here before each host, with HOST, ROLE and QUORATE_RUN set"),
    new Option("--hook-after <command>", "run here after each host"),
]);

/** `--host`, for everything that goes from host to host. */
export function hostOption(): Option {
    return listOption("--host <name...>", "only these hosts, separated by commas or spaces", "all");
}

/** Lets a command with {@link hostOption} take hosts as arguments, too: `quorate reboot w1`. */
export function addHostArguments(command: Command): void {
    command.argument("[host...]", "only these hosts; same as --host", addNames).hook("preAction", () => {
        const [hosts = []] = command.processedArgs as [string[]?];
        command.setOptionValue("host", [...(command.getOptionValue("host") as string[]), ...hosts]);
    });
}

/** `--run ID`; the newest run when left out, which is refused when it has ended. */
export const RUN_ID_OPTION = new Option("--run <id>", "the run that is meant (default: the newest)");

/** A webhook that cannot be reached stops no run, so whoever waits for its notice would wait in vain. @throws InvalidArgumentError */
function webAddress(text: string): string {
    if (URL.canParse(text) && /^https?:$/.test(new URL(text).protocol)) return text;
    throw new InvalidArgumentError("expected an address, for example https://hooks.example.org/quorate");
}
