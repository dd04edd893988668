import { InvalidArgumentError, Option } from "commander";
import { ROLES } from "../../../model/cluster/hosts";
import { DISPOSABLE_FORMS, disposableEntry } from "../../../model/disposable";
import { Duration } from "../../../model/duration";
import { type BatchLimit, DEFAULT_BATCH_LIMIT, MAX_FOR_PERCENTAGE } from "../../ports/batchLimit";
import { LONGEST_SIGTERM_DELAY, SIGTERM_DELAY } from "../../ports/kubelets";
import { inGroup } from "./commonOptions";
import { addNames, durationOption, limitOption, listOption, orUsageError } from "./optionValues";
import { HOST_OPTION } from "./runOptions";

const PROOFS: readonly Option[] = [
    new Option(
        "--ingress-path <path>",
        "path that a rebooted host's ingress controller must serve (default: a route of some Ingress or HTTPRoute)",
    ),
    new Option("--ingress-host <name>", "Host header for that path"),
    durationOption("--sessions-timeout <duration>", "timeout for open connections to an ingress controller", "30s"),
    limitOption(
        "--drain-timeout <duration>",
        "timeout for an eviction that makes no progress, after the pod's grace period",
        "5m",
    ),
    limitOption("--volumes-timeout <duration>", "timeout for volumes to detach", "2m"),
    limitOption("--boot-timeout <duration>", "timeout for the host to boot", "10m"),
    readyTimeoutOption("node, pods, network"),
    limitOption(
        "--health-timeout <duration>",
        "timeout between hosts for each health check, and for pods that are bound to their node (default: the check's own, or 30m)",
    ),
];

/** @param checks what has to become ready */
export function readyTimeoutOption(checks: string): Option {
    return limitOption("--ready-timeout <duration>", `timeout for each readiness check: ${checks}`, "5m");
}

export function outOfServiceOption(): Option {
    return listOption(
        "--out-of-service <worker...>",
        "also skip these workers, and count on none of their capacity",
        "none",
    );
}

export const STRICT_OPTION = new Option(
    "--strict",
    "refuse instead of warning if a worker or a pod is already unhealthy, or a pod cannot move now",
).default(false);

export const ACCEPT_DOWNTIME_OPTION = new Option(
    "--accept-downtime",
    "accept downtime of the API, a load balancer or a workload that no other host can take over",
);

/** `--max-parallel-workers` */
export const BATCH_OPTION = new Option(
    "--max-parallel-workers <count>",
    `largest batch after the first worker: a number, or a percentage that gives at most ${MAX_FOR_PERCENTAGE}; PodDisruptionBudgets and capacity may lower it`,
)
    .argParser(batchLimit)
    .default(DEFAULT_BATCH_LIMIT, String(DEFAULT_BATCH_LIMIT));

/** `--host`, `--role` and `--out-of-service` */
export function selectionOptions(): readonly Option[] {
    return [
        HOST_OPTION,
        listOption("--role <role...>", "only hosts of these roles, separated by commas or spaces", "all", ROLES),
        outOfServiceOption(),
    ];
}

export function policyOption(meaning: string, choices: readonly string[]): Option {
    return new Option("--policy <policy>", meaning).choices(choices).default("block");
}

/** The options of a command that drains nodes, in their groups. */
export function drainOptions(policy: Option): readonly Option[] {
    const course = [
        BATCH_OPTION,
        policy,
        STRICT_OPTION,
        ACCEPT_DOWNTIME_OPTION,
        new Option(
            "--disposable <namespace/name>",
            "let this run destroy this local state, as in the key `disposable`; separate entries with commas",
        ).argParser(disposable),
        new Option(
            "--accept-faults <run>",
            "continue although what this earlier run broke has not recovered",
        ).argParser((runs: string, earlier: readonly string[] = []) => [...earlier, ...runs.split(",")]),
        new Option("--no-surge", "evict the pods of Deployments, instead of starting their replacements first").default(
            true,
        ),
        new Option(
            "--surge",
            "start the replacement first even if both pods then write to one volume, or no Service reaches them",
        ).implies({
            surgeShared: true,
        }),
        durationOption(
            "--sigterm-delay <duration>",
            "how long a pod keeps running after it has left its Services; 0s turns the delay off",
            SIGTERM_DELAY.toString(),
        ).argParser(sigtermDelay),
        new Option("--take-address-back", "move the VIP back to the load balancer that had it").default(false),
    ];
    return [...inGroup("The run:", course), ...inGroup("Verification and timeouts:", PROOFS)];
}

function sigtermDelay(text: string): Duration {
    const delay = orUsageError(() => Duration.parse(text === "0" ? "0s" : text));
    if (!delay.isLongerThan(LONGEST_SIGTERM_DELAY)) return delay;
    throw new InvalidArgumentError(
        `expected at most ${LONGEST_SIGTERM_DELAY}, because kubelet is paused for that time; use a preStop sleep for longer delays`,
    );
}

function disposable(text: string, before: readonly string[] = []): string[] {
    const entries = addNames(text, before);
    if (entries.every((entry) => disposableEntry.safeParse(entry).success)) return entries;
    throw new InvalidArgumentError(`expected ${DISPOSABLE_FORMS}`);
}

function batchLimit(text: string): BatchLimit {
    if (/^[1-9]\d{0,3}$/.test(text)) return Number(text);
    if (/^([1-9]\d?|100)%$/.test(text)) return `${Number.parseInt(text)}%`;
    throw new InvalidArgumentError("expected a whole number, 1 or more, or a percentage from 1% to 100%");
}
