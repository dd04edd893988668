import { Command, Option } from "commander";
import type { Io } from "../../base/io";
import { addFormatOptions, cwdOption } from "../options/commonOptions";
import { addExamples } from "../options/examples";
import type { VersionsOptions } from "./runVersions";

/** `quorate versions`: the newest patch releases, and their checksums in the stack file. */
export function versionsCommand(io: Io): Command {
    const command = new Command("versions")
        .summary("show the newest patch releases, and pin them in the stack file")
        .description(
            "Shows the newest patch release of each component. With --pin, writes the versions to the stack file with " +
                "their checksums and image digests; if any lookup fails, nothing is written. Needs curl. No host is contacted.",
        )
        .argument("[component...]", "a key of `versions`, alone or as KEY=VERSION or KEY=MAJOR.MINOR (default: all)")
        .option("--pin", "write the versions to the stack file")
        .addOption(
            new Option("--dry-run", "print the keys that --pin would set, and write nothing").implies({ pin: true }),
        )
        .addOption(
            new Option("--stack <name>", "use this stack's file (default: the versions of a new cluster)").env(
                "QUORATE_STACK",
            ),
        )
        .addOption(cwdOption("directory of the Pulumi project that has the stack's file"))
        .option(
            "--from <source>",
            "`upstream`, a mirror's URL, or `catalogue`, which needs no network (default: the stack's mirror, or upstream)",
        )
        .option("--registry <url>", "look images up in this registry (default: that of the source)");
    addExamples(command, [
        ["--stack prod", "what is newer"],
        ["--stack prod --pin", "pin every newest patch release"],
        ["--stack prod --pin kubernetes=1.37 containerd", "a new minor version, and one patch release"],
    ]);
    return addFormatOptions(command).action((components: string[], options: VersionsOptions) =>
        (require("./runVersions") as typeof import("./runVersions")).runVersions(components, options, io),
    );
}
