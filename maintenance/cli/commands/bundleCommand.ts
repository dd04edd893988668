import { Command, Option } from "commander";
import { type Architecture, ARCHITECTURES } from "../../../steps/artifacts/downloads";
import type { Io } from "../../base/io";
import { addFormatOptions, cwdOption, type FormatOptions } from "../options/commonOptions";
import { addExamples } from "../options/examples";
import { oneOf } from "../options/optionValues";
import type { BundleOptions } from "./runBundle";

/** The architectures as `uname -m` prints them. */
const MACHINE_NAMES = new Map<string, Architecture>([
    ["x86_64", "amd64"],
    ["aarch64", "arm64"],
]);

const implementation = (): typeof import("./runBundle") => require("./runBundle") as typeof import("./runBundle");

/** `quorate bundle`: binaries and images for mirrors and air-gapped sites. */
export function bundleCommand(io: Io): Command {
    const create = withStack(new Command("create"))
        .summary("download a stack's binaries and images into a directory")
        .description(
            "Downloads the binaries and images of the stack's `versions`, and each entry of `artifacts.images`, and " +
                "prints the value for `artifacts.sha256sums`. They come from the upstream projects, or from the " +
                "stack's mirror. Needs curl, tar and skopeo. No host is contacted.",
        )
        .argument("<directory>", "the bundle; must not exist")
        .action((directory: string, options: BundleOptions) => implementation().runCreate(directory, options, io));
    addExamples(create, [["bundle-1.36 --stack prod --arch arm64", "a bundle for arm64 hosts"]]);
    const list = addFormatOptions(withStack(new Command("list")))
        .summary("list the files and images that a mirror must hold")
        .description("Lists each file with its checksum and each image with its digest, and its path on a mirror.")
        .action((options: BundleOptions & FormatOptions) => implementation().runList(options, io));
    addExamples(list, [["--stack prod", "what a mirror for amd64 hosts must hold"]]);
    const verify = new Command("verify")
        .summary("check a bundle's files against its checksums")
        .description(
            "Checks that the bundle has every binary and image that a cluster needs, each with its checksum, and " +
                "prints the value for `artifacts.sha256sums`. Exits with 4 if it is incomplete or damaged, and with 2 without SHA256SUMS.",
        )
        .argument("<directory>", "the bundle")
        .action((directory: string) => implementation().runVerify(directory, io));
    addExamples(verify, [["/media/usb/bundle-1.36", "check a copy"]]);
    return new Command("bundle")
        .summary("build and verify bundles for air-gapped sites")
        .description("Builds and verifies bundles for `artifacts.source: bundle`, and lists what a mirror must hold.")
        .addCommand(create)
        .addCommand(list)
        .addCommand(verify);
}

function withStack(command: Command): Command {
    return command
        .addOption(new Option("--stack <name>", "read this stack's file").env("QUORATE_STACK").makeOptionMandatory())
        .addOption(cwdOption("directory of the Pulumi project that has the stack's file"))
        .addOption(
            new Option("--arch <name>", "the hosts' CPU architecture, by this name or as `uname -m` prints it")
                .choices(ARCHITECTURES)
                .argParser((text) => oneOf(ARCHITECTURES, MACHINE_NAMES.get(text) ?? text))
                .default("amd64"),
        );
}
