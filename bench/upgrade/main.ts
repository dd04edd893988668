import { writeFile } from "node:fs/promises";
import { Command, Option } from "commander";
import { releaseVersions } from "../../lab/artifacts/labReleases";
import { circumstances } from "../circumstances";
import { roundCount, runComparison } from "../command";
import { recordRounds } from "../rounds";
import { measure } from "./benchmark";
import { measureExisting } from "./existingCluster";
import { type Figures, METHODS, type MethodName, renderReport } from "./report";

interface Options {
    readonly rounds: number;
    readonly methods: readonly MethodName[];
    readonly existing?: boolean;
    readonly json?: string;
}

const DESCRIPTION = `Upgrades the default lab by one minor version, with package updates and reboots, and compares failed requests and wall time.
Every upgrade gets a new lab, so no lab may be up.
${Object.entries(METHODS)
    .map(([name, title]) => `  ${name}: ${title}`)
    .join("\n")}`;

/** Reports what was measured, even after a failure or an interruption. */
async function bench({ rounds, methods, existing, json }: Options): Promise<void> {
    const { stop, measured, done } = recordRounds<MethodName, Figures>(rounds);
    try {
        await (existing ? measureExisting : measure)({ rounds, methods, stop, measured });
    } finally {
        const versions = { from: releaseVersions("older"), to: releaseVersions("current") };
        const record = { ...circumstances(), versions, existing, rounds: done() };
        if (json !== undefined) await writeFile(json, `${JSON.stringify(record, undefined, 4)}\n`);
        if (record.rounds.length > 0) process.stdout.write(`${renderReport(record.rounds)}\n`);
    }
}

const names = Object.keys(METHODS);
const program = new Command("npm run bench:upgrade --")
    .description(DESCRIPTION)
    .option("--rounds <number>", "how often each method is measured", roundCount, 1)
    .addOption(new Option("--methods <name...>", "which methods").choices(names).default(names))
    .option("--existing", "upgrade only Kubernetes, on the kubeadm profile; without the method reboot")
    .option("--json <file>", "also write the results to this file")
    .action(bench);
void runComparison(program).then((status) => process.exit(status));
