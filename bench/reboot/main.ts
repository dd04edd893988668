import { writeFile } from "node:fs/promises";
import { Command, InvalidArgumentError, Option } from "commander";
import { artifactVersions } from "../../lab/artifacts/versions";
import { LabError, exitCode } from "../../lab/errors";
import { type Profile, labProfile } from "../../lab/profiles";
import { findHost } from "../../lab/topology";
import { Duration } from "../../model/duration";
import { circumstances } from "../circumstances";
import { roundCount, runComparison } from "../command";
import { recordRounds } from "../rounds";
import { compareBatches } from "./batches";
import { measure } from "./benchmark";
import type { Figures } from "./figures";
import { compareFullNode } from "./fullNode";
import { compareManyReplicas } from "./manyReplicas";
import { renderReport } from "./report";
import { WAYS, type WayName, wayNames } from "./ways";

interface Options {
    readonly rounds: number;
    readonly ways?: readonly WayName[];
    readonly workers?: boolean;
    readonly slow?: boolean;
    readonly batches?: number | true;
    readonly manyReplicas?: boolean;
    readonly fullNode?: boolean;
    readonly pause: Duration;
    readonly json?: string;
}

/** The default pause between hosts. The published loop that way (a) follows waits 300 s. */
const PAUSE = Duration.seconds(10);

const DESCRIPTION = `Reboots the lab's hosts in several ways under the same load, and compares what users notice and how long it takes.
${wayNames.map((way) => `(${way}) ${WAYS[way].title}`).join("\n")}
In the profile stateful, all ways reboot the same nodes under writes, and the loops wait for the database after each node.`;

/** Reports what was measured, even if a later method fails or is interrupted. */
async function bench({ rounds, pause, json, ...options }: Options): Promise<void> {
    if (options.batches !== undefined) {
        process.stdout.write(
            `${await compareBatches(options.batches === true ? undefined : options.batches, rounds)}\n`,
        );
        return;
    }
    if (options.fullNode) {
        process.stdout.write(`${await compareFullNode(rounds)}\n`);
        return;
    }
    if (options.manyReplicas) {
        process.stdout.write(`${await compareManyReplicas(rounds)}\n`);
        return;
    }
    const profile = await labProfile();
    const ways = options.ways ?? (profile.stateful ? (["c", "d"] as const) : wayNames);
    const hosts = commonHosts(profile, options.workers ?? false);
    const { stop, measured, done } = recordRounds<WayName, Figures>(rounds);
    try {
        await measure({ rounds, ways, hosts, withSlow: options.slow ?? false, pause, stop, measured });
    } finally {
        const found = done();
        if (json !== undefined) await writeFile(json, renderJson(found, pause, hosts));
        if (found.length > 0) process.stdout.write(`${renderReport(found, { pause, hosts })}\n`);
    }
}

/** The hosts that every compared method reboots; undefined if quorate also reboots the load balancers. */
function commonHosts({ hosts, stateful }: Profile, workersOnly: boolean): string[] | undefined {
    const withRole = (role: string): string[] => hosts.filter((name) => findHost(name).role === role);
    if (!workersOnly) return stateful ? [...withRole("worker"), ...withRole("controlPlane")] : undefined;
    if (withRole("worker").length === 0) throw new LabError("the lab has no workers; omit --workers", exitCode.usage);
    return withRole("worker");
}

function renderJson(rounds: readonly object[], pause: Duration, hosts: readonly string[] | undefined): string {
    const unit = "seconds";
    const record = {
        ...circumstances(),
        versions: artifactVersions,
        unit,
        pause: `${pause}`,
        hosts,
        rounds,
    };
    return `${JSON.stringify(record, toMilliseconds, 4)}\n`;
}

function toMilliseconds(_key: string, value: unknown): unknown {
    return typeof value === "number" ? Math.round(value * 1000) / 1000 : value;
}

function chosenWays(text: string): WayName[] {
    const names = text.split(",").map((name) => name.trim());
    const unknown = names.filter((name) => !wayNames.some((way) => way === name));
    if (unknown.length > 0) throw new InvalidArgumentError(`expected some of ${wayNames.join(",")}.`);
    return wayNames.filter((way) => names.includes(way));
}

function duration(text: string): Duration {
    try {
        return Duration.parse(text);
    } catch (error) {
        throw new InvalidArgumentError((error as Error).message);
    }
}

function main(): Promise<number> {
    const program = new Command("npm run bench:reboot --").description(DESCRIPTION);
    program
        .option("--rounds <number>", "how often each way is measured", roundCount, 1)
        .option("--ways <list>", "which ways (default: all, or c,d in the profile stateful)", chosenWays)
        .option("--workers", "reboot only the workers")
        .option("--slow", "add an application that needs 15 s to start, send fewer requests, and probe no API")
        .addOption(
            new Option(
                "--full-node",
                "instead, drain a node with 30 pods, with and without the SIGTERM delay",
            ).conflicts(["ways", "json", "batches"]),
        )
        .addOption(
            new Option(
                "--batches [size]",
                "instead, compare quorate's reboot of the workers in batches (default: its own) with one at a time",
            )
                .argParser(roundCount)
                .conflicts(["ways", "json"]),
        )
        .addOption(
            new Option(
                "--many-replicas",
                "instead, drain a node with many replicas and a PDB of one, with kubectl and with quorate",
            ).conflicts(["ways", "json", "batches", "fullNode"]),
        )
        .addOption(
            new Option("--pause <duration>", "between two hosts in (a) and (b); the article's is 300s")
                .argParser(duration)
                .default(PAUSE, `${PAUSE}`),
        )
        .option("--json <file>", "also write the results to this file")
        .action(bench);
    return runComparison(program);
}

void main().then((status) => process.exit(status));
