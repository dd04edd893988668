import { Argument, Command, Option } from "commander";
import type { Io } from "../../base/io";
import { addClusterOptions, inGroup } from "../options/commonOptions";
import { addExamples } from "../options/examples";
import { oneOf } from "../options/optionValues";
import type { DoctorOptions } from "./runWorkloadDoctor";

const KINDS = ["pod", "node", "service"];
const SHORT_NAMES = new Map([
    ["po", "pod"],
    ["no", "node"],
    ["svc", "service"],
]);

const workloads = () => require("./runWorkloadDoctor") as typeof import("./runWorkloadDoctor");

/** The first argument: a kind, and a name if it has the form KIND/NAME. */
interface Subject {
    readonly kind: string;
    readonly name: string | undefined;
}

/** `quorate doctor`: from a symptom to its cause. */
export function doctorCommand(io: Io): Command {
    const command = new Command("doctor")
        .summary("show what a drain would break, or find the cause of a problem")
        .description(
            [
                "With only a kubeconfig, on any cluster: lists the workloads that would block `kubectl drain`, lose data, be down or fail requests, each with its fix, and the pods that are failing now. It only reads, and needs no SSH.",
                "With -f: applies the same rules to manifests, and needs no cluster.",
                "With a cluster file or a stack: inspects pods, Services, nodes, events and the hosts themselves, and reports causes before their symptoms, each with its evidence and the next command. Changes nothing.",
                "Exits with 0 if it finds nothing, and 4 otherwise; advice does not count. With only a kubeconfig, a missing permission is 4, too.",
            ].join("\n"),
        )
        .addArgument(
            new Argument(
                "[kind]",
                "what to examine, also as KIND/NAME or by kubectl's short name (default: everything)",
            )
                .choices(KINDS)
                .argParser(parseSubject),
        )
        .argument("[name]", "its name, or NAMESPACE/NAME");
    addClusterOptions(command, { meaning: "timeout of each query", value: "10s" });
    [
        new Option(
            "-n, --namespace <name>",
            "namespace of the pod or Service, or of the workloads to check (default: the only one that has it, or all); with -f, also that of manifests without one",
        ),
        new Option(
            "-f, --filename <path>",
            "check a manifest, a directory (read recursively), or - for standard input (repeatable)",
        )
            .argParser((path, before: readonly string[] = []) => [...before, path])
            .conflicts("bundle"),
        new Option(
            "--policy-config <file>",
            "the policy pack's JSON configuration, with exemptions and levels by rule",
        ),
        ...inGroup("Output:", [
            new Option("--all", "also list all advice, and exempted findings").default(false),
            new Option("--bundle <file>", "also write a support archive, as .tar.gz"),
        ]),
    ].forEach((option) => command.addOption(option));
    addExamples(command, [
        ["--context prod", "what a drain would do to the workloads; needs only a kubeconfig"],
        ["-f manifests/ --policy-config policies.json", "the same for manifests, as a gate in CI"],
        ["pod web-0 -n shop", "why a pod fails; needs only a kubeconfig"],
        ["--stack prod", "the whole cluster, with its hosts"],
        ["service shop/web --cluster cluster.yaml", "why a Service refuses connections"],
        ["--stack prod --bundle support.tar.gz", "collect data for a bug report"],
    ]);
    return command.action(async (subject: Subject | undefined, name: string | undefined, options: DoctorOptions) => {
        if (subject?.name !== undefined && name !== undefined)
            command.error("error: too many arguments for 'doctor'; write KIND NAME or KIND/NAME");
        const { filename, namespace, bundle, cluster, outputs, stack } = options;
        if (filename !== undefined && subject !== undefined) command.error("error: -f takes no KIND or NAME");
        const isDrainCheck = filename !== undefined || (subject ?? bundle ?? cluster ?? outputs ?? stack) === undefined;
        if (isDrainCheck && namespace !== undefined && !/^[a-z0-9-]+$/.test(namespace))
            command.error("error: option '-n, --namespace <name>' expects the name of a namespace");
        if (filename !== undefined) return io.exit(await workloads().runManifestDoctor(filename, options, io));
        if (isDrainCheck) return io.exit(await workloads().runWorkloadDoctor(options, io));
        const { runDoctor } = require("./runDoctor") as typeof import("./runDoctor");
        io.exit(await runDoctor(subject?.kind, subject?.name ?? name, options, io));
    });
}

/** Accepts a kind as kubectl does: singular, plural or short, in any case. @throws InvalidArgumentError */
function parseSubject(text: string): Subject {
    const [written = "", ...name] = text.split("/");
    const kind = written.toLowerCase();
    return {
        kind: oneOf(KINDS, SHORT_NAMES.get(kind) ?? kind.replace(/s$/, "")),
        name: name.length === 0 ? undefined : name.join("/"),
    };
}
